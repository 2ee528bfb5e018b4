/** @module Reads and describes the result of an Ansible playbook or role. */

import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import type { CommandResponse } from "./operation.ts";

/** Returns the result in the response to an Ansible operation or probe. */
export const parseAnsibleResult = ({ stdout }: CommandResponse): AnsibleResult =>
  JSON.parse(stdout.toString("utf8"));

/** Describes a failure in complete sentences, with its task and file if it has them. */
export const describeAnsibleFailure = ({
  task,
  file,
  message,
}: NonNullable<AnsibleResult["failure"]>): string =>
  task === undefined ? message : `The task "${task}"${file ? ` in ${file}` : ""} failed:\n${message}`;

/** @module Reads and describes the result of an Ansible playbook or role. */

import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import type { CommandResponse } from "./operation.ts";

/** The response to an Ansible operation or probe. Only an operation that has run Ansible returns the other inputs. */
export interface AnsibleOutcome extends Pick<AnsibleResult, "changed" | "failure"> {
  readonly otherInputs?: readonly string[];
  readonly otherInputsHash?: string;
}

export const parseAnsibleResult = ({ stdout }: CommandResponse): AnsibleOutcome =>
  JSON.parse(stdout.toString("utf8"));

/** Describes a failure in complete sentences, with its task and file if it has them. */
export const describeAnsibleFailure = ({
  task,
  file,
  message,
}: NonNullable<AnsibleResult["failure"]>): string =>
  task === undefined ? message : `The task "${task}"${file ? ` in ${file}` : ""} failed:\n${message}`;

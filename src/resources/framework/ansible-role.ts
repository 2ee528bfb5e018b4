/** @module Reads and describes the result of an Ansible role. */

import type { RoleResult } from "../../host/shell/role-request.ts";
import type { CommandResponse } from "./operation.ts";

/** Returns the result in the response to a role's operation or probe. */
export const parseRoleResult = ({ stdout }: CommandResponse): RoleResult =>
  JSON.parse(stdout.toString("utf8"));

/** Describes a failure in complete sentences, with its task and file if it has them. */
export const describeRoleFailure = ({ task, file, message }: NonNullable<RoleResult["failure"]>): string =>
  task === undefined ? message : `The task "${task}"${file ? ` in ${file}` : ""} failed:\n${message}`;

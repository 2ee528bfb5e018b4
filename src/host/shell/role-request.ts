/** @module The request to run an Ansible role for a host, and its result. */

import type { PlainObject } from "../../values/plain-data.ts";

/** A request to run a role for the host of a session. */
export interface RoleRequest {
  /** The path of the role, or the name of an installed role. */
  readonly role: string;
  readonly inventory: string | null;
  /** The name of the host in Ansible's inventory. Defaults to the name in the login. */
  readonly host: string | null;
  readonly groups: readonly string[];
  readonly hostVars: PlainObject;
  readonly vars: PlainObject;
  /** Further variables, whose values are masked in the result. */
  readonly secretVars: Readonly<Record<string, string>>;
  readonly forcesHandlers: boolean;
  readonly isCheck: boolean;
}

/** The outcome of a role. */
export interface RoleResult {
  /** The names of the tasks that have reported a change, in order. */
  readonly changed: readonly string[];
  /** Set if the run has failed. `task` and `file` are missing if the failure is not that of a task. */
  readonly failure?: { readonly task?: string; readonly file?: string; readonly message: string };
}

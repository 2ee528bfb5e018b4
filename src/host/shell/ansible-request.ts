/** @module The request to run an Ansible playbook or role for a host, and its result. */

import type { PlainObject } from "../../values/plain-data.ts";
import type { ReportEntry } from "../../values/report-entry.ts";

/** The files that Ansible runs. Either `playbook` or `role` is set. Relative paths start in the current directory. */
export interface AnsibleSources {
  readonly playbook: string | null;
  /** The path of the role, or the name of an installed role. */
  readonly role: string | null;
  readonly inventory: string | null;
  /** The working directory of Ansible. Defaults to that of the playbook, or else to the current one. */
  readonly directory: string | null;
}

/** A request to run a playbook or role for the host of a session. */
export interface AnsibleRequest extends AnsibleSources {
  /** The name of the host in Ansible's inventory. Defaults to the name in the login. */
  readonly host: string | null;
  readonly groups: readonly string[];
  readonly hostVars: PlainObject;
  readonly vars: PlainObject;
  /** Further variables, whose values are masked in the result. */
  readonly secretVars: Readonly<Record<string, string>>;
  readonly tags: readonly string[];
  readonly skippedTags: readonly string[];
  /** The pattern of the other hosts whose facts are gathered first. */
  readonly factHosts: string | null;
  readonly forcesHandlers: boolean;
  /** Whether the run has only this host, and not even the plays for localhost. */
  readonly isIndependent: boolean;
  readonly isCheck: boolean;
}

/** The outcome of a playbook or role on one host. */
export interface AnsibleResult {
  /** The names of the tasks that have reported a change, in order. */
  readonly changed: readonly string[];
  /** The changed tasks, `debug` messages, warnings and ignored failures, in order. */
  readonly report: readonly ReportEntry[];
  /** The absolute paths and, with the prefix `$`, the environment variables that the whole run has read. */
  readonly inputs: readonly string[];
  /** Whether the failure is only that of other hosts, so that no task was interrupted on this one. */
  readonly isStopped?: true;
  /** Set if the run has failed. `task` and `file` are missing if the failure is not that of a task. */
  readonly failure?: { readonly task?: string; readonly file?: string; readonly message: string };
}

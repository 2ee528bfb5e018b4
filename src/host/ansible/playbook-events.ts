/** @module Derives the result of each host from the events of `plugin.py`. */

import { formatNameList } from "../../diagnostics/name-list.ts";
import type { AnsibleResult } from "../shell/ansible-request.ts";

/** The paths and hosts that Ansible has found for a playbook or role. */
export interface AnsibleProject {
  /** The directories of the roles in `roles` sections, and of their dependencies. */
  readonly roles: readonly string[];
  readonly inventories: readonly string[];
  /** The log, the fact cache and the Vault password file, which may be in the project without being part of it. */
  readonly privateFiles: readonly string[];
  readonly hosts: readonly string[];
  /** The hosts that a play matches, or may match because its pattern is a template. */
  readonly matchedHosts: readonly string[];
}

interface TaskEvent {
  readonly event: "changed" | "debug" | "warning" | "ignored failure" | "failed";
  readonly host: string;
  readonly task: string;
  readonly file?: string;
  readonly message?: string;
}

/** The reasons why a host has not completed the playbook. A `stopped` host has no failure of its own. */
type HostOutcome = keyof typeof exclusions | "failed" | "stopped";

export type PlaybookEvent =
  | TaskEvent
  | { readonly event: "project"; readonly project: AnsibleProject }
  | { readonly event: "task"; readonly task: string }
  | { readonly event: "end"; readonly outcomes: [string, HostOutcome][]; readonly inputs: readonly string[] };

export interface PlaybookResult extends AnsibleResult {
  readonly project?: AnsibleProject | undefined;
}

/** The messages for a host on which a playbook would do nothing. */
export const exclusions = {
  missing: (host: string) =>
    `The inventory of the playbook has no host "${host}". Check the settings inventory and directory, or set host_name to the name of the host in the inventory.`,
  unmatched: (host: string) =>
    `No play of the playbook matches the host "${host}". Add the host to a group of a play, or exclude it from the step with when.`,
};

/**
 * Returns the results in the order of the hosts. The first one also reports the tasks of other hosts, such as localhost.
 *
 * @param error the message with which all hosts fail if Ansible has not reached the end of the playbook
 */
export function toHostResults(
  hosts: readonly string[],
  events: readonly PlaybookEvent[],
  error: string | undefined,
): readonly PlaybookResult[] {
  const end = events.find((one) => one.event === "end");
  const project = events.findLast((one) => one.event === "project")?.project;
  const [outcomes, members] = [new Map(end?.outcomes), new Set(hosts)];
  const tasks = events.filter((one) => "host" in one);
  const byHost = Map.groupBy(tasks, ({ host }) => (members.has(host) ? host : hosts[0]));
  const lastFailures = new Map(tasks.filter(({ event }) => event === "failed").map((one) => [one.host, one]));
  const failed = [...outcomes.keys()].filter((host) => outcomes.get(host) === "failed");
  // No other result would show the failure of localhost or of a host from `add_host`.
  const outsider = failed.find((host) => !members.has(host));
  const getFailure = (host: string): Pick<AnsibleResult, "failure" | "isStopped"> => {
    if (end === undefined) return error === undefined ? {} : { failure: { message: error } };
    const outcome = outcomes.get(host);
    if (outcome === "missing" || outcome === "unmatched")
      return { failure: { message: exclusions[outcome](host) } };
    const cause = lastFailures.get((outcome === "failed" ? host : outsider)!);
    if (cause) return { failure: { message: "", ...cause } };
    const message = `Ansible did not finish this host, because ${formatNameList(failed) || "a play"} failed.`;
    return outcome === undefined ? {} : { failure: { message }, isStopped: true };
  };
  return hosts.map((host) => {
    const own = (byHost.get(host) ?? []).filter(({ event }) => event !== "failed");
    return {
      project,
      changed: own.filter((one) => one.event === "changed" && one.host === host).map(({ task }) => task),
      report: own.map((one) => ({
        title: `${one.event}${one.host === host ? "" : ` on ${one.host}`}: ${one.task}`,
        ...(one.message && { output: one.message }),
      })),
      inputs: end?.inputs ?? [],
      ...getFailure(host),
    };
  });
}

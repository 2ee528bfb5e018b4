/** @module Combines the requests of several hosts into one run of Ansible. Ansible's code is loaded only if a step needs it. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { AnsibleTarget } from "../../host/ansible/run-ansible.ts";
import { getRoute } from "../../host/login/index.ts";
import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import { kinds } from "../../resources/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { KeyedMutex, Rendezvous } from "../concurrency.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Returns the result of a kind's `execution.sharedRun` for an enabled instance. */
export function findSharedRun(
  type: string,
  object: Value,
): { readonly run: unknown; readonly host: unknown } | undefined {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.execution?.sharedRun === undefined || isNull(object)) return undefined;
  return isSkippedByCondition(getFields(object)!)
    ? undefined
    : kind.execution.sharedRun(withDefaults(kind, plainObject(object)));
}

/** Returns the error of an engine that cannot give several hosts one run. */
export const separateRunsError = (cause: string, alternative: string): Diagnostic =>
  errorDiagnostic(
    "playbook-needs-one-run",
    "Unsupported playbook on several hosts",
    `${cause}, so the hosts would not share one run of the playbook. They would not wait for each other, and run_once, serial and hostvars would not work. Apply this change with "conn3x apply" and ${alternative}. If no task depends on another host, set independent_hosts = true in the step.`,
  );

export interface RunMember extends AnsibleTarget {
  readonly stopping: AbortSignal | undefined;
  readonly onTask?: ((name: string) => void) | undefined;
  /** Whether the host has sensitive variables. The tasks of all other hosts can read them too. */
  readonly hidesOutput?: boolean | undefined;
  /** Keeps two runs on one host from competing for its package manager and its files. */
  readonly locks?: KeyedMutex;
}

type MemberResult = AnsibleResult & { readonly hidesOutput: boolean };

/** Waits for the other members, and returns the result of this one. Without a rendezvous, it runs alone. */
export async function runTogether(
  member: RunMember,
  rendezvous: Rendezvous<RunMember> | undefined,
): Promise<MemberResult> {
  const members = await rendezvous?.arrive(member.request.host, member);
  return startRuns(members ?? [member]).get(member)!;
}

/** Starts one run for each command line. Two steps may have the same one, so a host can also need a second run. */
const startRuns = memoize((members: readonly RunMember[]) => {
  const toCommand = ({ request }: RunMember) =>
    JSON.stringify({ ...request, host: 0, vars: 0, secretVars: 0 });
  const byHost = Map.groupBy(members, (member) => `${member.request.host} ${toCommand(member)}`);
  const keys = new Map(
    [...byHost.values()].flatMap((same) => same.map((one, i) => [one, i + toCommand(one)])),
  );
  return new Map(
    [...Map.groupBy(members, (member) => keys.get(member)).values()].flatMap((group) => {
      const running = run(group);
      return group.map((member, i) => [member, running.then((results) => results[i]!)] as const);
    }),
  );
});

async function run(members: readonly RunMember[]): Promise<readonly MemberResult[]> {
  const { runAnsible } = await import("../../host/ansible/run-ansible.ts");
  const [{ stopping, onTask, locks }] = members as [RunMember];
  const hidesOutput = members.some((member) => member.hidesOutput === true);
  const start = () => runAnsible(members, { stopping, onTask: hidesOutput ? undefined : onTask });
  const keys = members.map(({ session }) => `${getRoute(session)} ansible`);
  const results = await (locks === undefined ? start() : locks.withLock(keys, start));
  return results.map((result) => ({ ...result, hidesOutput }));
}

export const toResponse = (result: object): CommandResponse => ({
  status: 0,
  stdout: Buffer.from(JSON.stringify(result)),
  stderr: Buffer.alloc(0),
});

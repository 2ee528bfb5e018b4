/** @module Runs the check mode of an Ansible playbook or role as a query. */

import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { AnsibleProbe, CommandResponse } from "../../resources/framework/operation.ts";
import { memoize } from "../../values/memoize.ts";
import type { Value } from "../../values/value.ts";
import { Rendezvous } from "../concurrency.ts";
import { findSharedRun, type RunMember, runTogether, toResponse } from "../operations/shared-run.ts";

/** The checks of each session's last refresh, by request. The plan that follows would otherwise repeat them. */
const getRefreshedChecks = memoize((_: ReadOnlySession) => new Map<string, AnsibleResult>());

/** The rendezvous of each playbook, for the provider that has the given signal. */
const getRendezvous = memoize((_: AbortSignal) => new Map<unknown, Rendezvous<RunMember>>());

/** Runs the refresh or plan of an instance, and lets the checks of the playbook's other hosts wait for its check. */
export function expectCheck<T>(
  stopping: AbortSignal,
  type: string,
  object: Value,
  work: () => Promise<T>,
): Promise<T> {
  const shared = findSharedRun(type, object);
  if (shared === undefined) return work();
  const all = getRendezvous(stopping);
  return all.getOrInsertComputed(shared.run, () => new Rendezvous()).expect(shared.host, work);
}

/** Runs Ansible in check mode. The response is its `AnsibleResult` as JSON, even if a task fails. */
export async function queryAnsible(
  session: ReadOnlySession,
  { request, isPreview }: AnsibleProbe,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse> {
  const checks = getRefreshedChecks(session);
  const key = JSON.stringify(request);
  const isShared = !request.isIndependent && stopping !== undefined;
  const rendezvous = isShared ? getRendezvous(stopping).get(request.playbook) : undefined;
  const known = isPreview ? checks.get(key) : undefined;
  const result = known ?? (await runTogether({ session, request, stopping }, rendezvous));
  checks.set(key, result);
  return toResponse({ ...result, report: [], inputs: [] });
}

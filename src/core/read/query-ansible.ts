/** @module Runs the check mode of an Ansible playbook or role as a query. Ansible's code is loaded only if a step needs it. */

import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { AnsibleProbe, CommandResponse } from "../../resources/framework/operation.ts";

export const toResponse = (result: AnsibleResult): CommandResponse => ({
  status: 0,
  stdout: Buffer.from(JSON.stringify(result)),
  stderr: Buffer.alloc(0),
});

export const loadRunner = () => import("../../host/ansible/run-ansible.ts");

/** The checks of each session's last refresh, by request. The plan that follows would otherwise repeat them. */
const refreshedChecks = new WeakMap<ReadOnlySession, Map<string, AnsibleResult>>();

/** Runs Ansible in check mode. The response is its `AnsibleResult` as JSON, even if a task fails. */
export async function queryAnsible(
  session: ReadOnlySession,
  { request, isPreview }: AnsibleProbe,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse> {
  const checks = refreshedChecks.get(session) ?? new Map<string, AnsibleResult>();
  refreshedChecks.set(session, checks);
  const key = JSON.stringify(request);
  const known = isPreview ? checks.get(key) : undefined;
  const result = known ?? (await (await loadRunner()).runAnsible(session, request, { stopping }));
  checks.set(key, result);
  return toResponse(result);
}

/** @module Runs the check mode of an Ansible role as a query. Ansible's code is loaded only if a step needs it. */

import type { RoleResult } from "../../host/shell/role-request.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { CommandResponse, RoleProbe } from "../../resources/framework/operation.ts";

export const toResponse = (result: RoleResult): CommandResponse => ({
  status: 0,
  stdout: Buffer.from(JSON.stringify(result)),
  stderr: Buffer.alloc(0),
});

export const loadRunner = () => import("../../host/ansible/run-role.ts");

/** The checks of each session's last refresh, by request. The plan that follows would otherwise repeat them. */
const refreshedChecks = new WeakMap<ReadOnlySession, Map<string, RoleResult>>();

/** Runs a role in check mode. The response is its `RoleResult` as JSON, even if the role fails. */
export async function queryRole(
  session: ReadOnlySession,
  { request, isPreview }: RoleProbe,
  stopping: AbortSignal | undefined,
): Promise<CommandResponse> {
  const checks = refreshedChecks.get(session) ?? new Map<string, RoleResult>();
  refreshedChecks.set(session, checks);
  const key = JSON.stringify(request);
  const known = isPreview ? checks.get(key) : undefined;
  const result = known ?? (await (await loadRunner()).runRole(session, request, { stopping }));
  checks.set(key, result);
  return toResponse(result);
}

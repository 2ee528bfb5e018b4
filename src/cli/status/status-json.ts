/** @module Renders the status of a workspace as JSON. `docs/reference/formats.md#status` describes the fields. */
import { countHosts } from "../../engine/history/index.ts";
import type { CheckResult, Schedule } from "../../fleet/index.ts";
import { listSelectionArguments } from "./status-text.ts";
import type { WorkspaceStatus } from "./workspace-status.ts";

export const scheduleJson = ({
  timing,
  selection,
  surveysHosts = false,
  user,
  signed,
  procedure,
}: Schedule) => ({
  procedure: procedure?.name ?? null,
  every_seconds: "every" in timing ? timing.every / 1000 : null,
  cron: "cron" in timing ? timing.cron : null,
  selection: listSelectionArguments(selection),
  unmanaged: surveysHosts,
  signed_by: user,
  signed,
});

export const statusJson = (status: WorkspaceStatus): string =>
  JSON.stringify({
    format_version: "1.0",
    workspace: status.workspace,
    hosts: status.hosts.map(({ lastApply = null, lastCheck = null, ...host }) => ({
      ...host,
      last_apply: lastApply,
      last_check: lastCheck,
    })),
    recent_checks: status.recentChecks,
    diagnostics: status.diagnostics,
    checks: status.schedules.map(
      ({ name, schedule, result, progress, isOutdated, isOlderThanApply, diagnostics }) => ({
        name,
        schedule: scheduleJson(schedule),
        outdated: isOutdated,
        older_than_apply: isOlderThanApply,
        last_run: progress.lastRun ? { ...progress.lastRun, trigger: undefined } : null,
        last_success: progress.lastSuccess ?? null,
        result: result === undefined ? null : resultJson(result),
        diagnostics,
      }),
    ),
  });

function resultJson(result: CheckResult) {
  const { id, started, finished, circuits, findings } = result;
  return {
    ...{ id, started, finished, counts: countHosts(result) },
    circuits: circuits.map(({ circuit }) => ({ name: circuit || null, ...countHosts(result, circuit) })),
    findings: findings.map(({ state, circuit, step = null, reason, hosts }) => ({
      ...{ state, circuit: circuit || null },
      ...{ step, reason, hosts },
    })),
  };
}

/** @module Renders the status of a fleet as JSON. `docs/guides/scheduled-drift.md` describes the fields. */
import type { CheckResult } from "../../fleet/index.ts";
import { type CheckStatus, countHosts, type Schedule } from "../../fleet/index.ts";
import { listSelectionArguments } from "./status-text.ts";

export const scheduleJson = ({ timing, selection, user, signed }: Schedule) => ({
  every_seconds: "every" in timing ? timing.every / 1000 : null,
  cron: "cron" in timing ? timing.cron : null,
  selection: listSelectionArguments(selection),
  signed_by: user,
  signed,
});

export const statusJson = (workspace: string, checks: readonly CheckStatus[]): string =>
  JSON.stringify({
    format_version: "1.0",
    workspace,
    checks: checks.map(({ name, schedule, result, progress, isOutdated, isOlderThanApply, diagnostics }) => ({
      name,
      schedule: schedule === undefined ? null : scheduleJson(schedule),
      outdated: isOutdated,
      older_than_apply: isOlderThanApply,
      last_success: progress.lastSuccess ?? null,
      result: result === undefined ? null : resultJson(result, schedule === undefined),
      diagnostics,
    })),
  });

function resultJson(result: CheckResult, isManual: boolean) {
  const { id, started, finished, circuits, findings } = result;
  return {
    ...{ id, started, finished, manual: isManual, counts: countHosts(result) },
    circuits: circuits.map(({ circuit }) => ({ name: circuit || null, ...countHosts(result, circuit) })),
    findings: findings.map(({ state, circuit, step = null, reason, hosts }) => ({
      ...{ state, circuit: circuit || null },
      ...{ step, reason, hosts },
    })),
  };
}

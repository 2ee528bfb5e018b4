/** @module Formats the status of a workspace in Prometheus' text format. */
import { hostStates } from "../../engine/history/index.ts";
import { formatFleetMetrics } from "../../fleet/index.ts";
import { formatGauge, toTimestamp } from "../../values/metrics-text.ts";
import type { WorkspaceStatus } from "./workspace-status.ts";

export function statusMetrics(
  { workspace, hosts, schedules, diagnostics }: WorkspaceStatus,
  now: Date,
): string {
  return [
    ...formatGauge("conn3x_status_complete", "Whether all records of the history could be read.", [
      [{ workspace }, diagnostics.length === 0],
    ]),
    ...formatGauge(
      "conn3x_status_state",
      "Whether the host is in the state.",
      hosts.flatMap((host) =>
        hostStates.map((state) => [{ workspace, host: host.name, state }, host.state === state] as const),
      ),
    ),
    ...formatGauge(
      "conn3x_status_last_apply_timestamp_seconds",
      "The start of the last apply that had a change for the host.",
      hosts.map(({ name: host, lastApply }) => [{ workspace, host }, toTimestamp(lastApply?.started)]),
    ),
    ...formatGauge(
      "conn3x_status_last_check_timestamp_seconds",
      "The start of the last drift check of the host.",
      hosts.map(({ name: host, lastCheck }) => [{ workspace, host }, toTimestamp(lastCheck?.started)]),
    ),
    ...(schedules.length > 0 ? formatFleetMetrics(new Map([[workspace, schedules]]), now.getTime()) : []),
    "",
  ].join("\n");
}

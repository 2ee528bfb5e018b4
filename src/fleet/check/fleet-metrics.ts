/** @module Formats the status of the scheduled checks as OpenMetrics. Every worker reads the same values from the backend. */

import { countHosts, findingStates } from "../../engine/history/index.ts";
import { formatFamily, formatLabels } from "../../values/metrics-text.ts";
import type { CheckStatus } from "./fleet-status.ts";

/** The status of each workspace by name. It is undefined for a workspace, or for the whole backend, that could not be read. */
export type WorkspaceStatuses = ReadonlyMap<string, readonly CheckStatus[] | undefined> | undefined;

/** Returns the lines of the metric families. Ages are relative to `now`, in milliseconds since the epoch. */
export function formatFleetMetrics(workspaces: WorkspaceStatuses, now: number): readonly string[] {
  const checks = [...(workspaces ?? [])].flatMap(([workspace, statuses = []]) =>
    statuses
      .filter(({ schedule }) => schedule.procedure === undefined)
      .map((status) => ({ ...status, labels: { workspace, schedule: status.name } })),
  );
  const circuits = checks.flatMap(({ labels, result }) =>
    (result?.circuits ?? []).map(({ circuit }) => ({
      labels: formatLabels({ ...labels, circuit }),
      counts: countHosts(result!, circuit),
    })),
  );
  const formatCheckFamily = (
    name: string,
    help: string,
    read: (check: (typeof checks)[number]) => number | boolean,
  ) =>
    formatFamily(
      `conn3x_drift_${name}`,
      "gauge",
      help,
      checks.map((check) => [formatLabels(check.labels), Number(read(check))]),
    );
  return [
    ...formatFamily(
      "conn3x_drift_backend_up",
      "gauge",
      "Whether the results of all workspaces could be read from the backend.",
      [["", Number(workspaces !== undefined && ![...workspaces.values()].includes(undefined))]],
    ),
    ...(["hosts", ...findingStates] as const).flatMap((state) =>
      formatFamily(
        state === "hosts" ? "conn3x_drift_hosts" : `conn3x_drift_${state}_hosts`,
        "gauge",
        `The number of ${state === "hosts" ? "" : `${state} `}hosts in the last check.`,
        circuits.map(({ labels, counts }) => [labels, counts[state]]),
      ),
    ),
    ...formatCheckFamily(
      "last_success_age_seconds",
      "The time since the last scheduled check of all shards, or since the schedule was set if there was none.",
      ({ progress, schedule }) =>
        Math.max(0, Math.round((now - Date.parse(progress.lastSuccess ?? schedule.created)) / 1000)),
    ),
    ...formatCheckFamily(
      "schedule_outdated",
      "Whether the schedule must be set again.",
      (check) => check.isOutdated,
    ),
    ...formatCheckFamily(
      "older_than_apply",
      "Whether an apply has made changes since the last check started.",
      (check) => check.isOlderThanApply,
    ),
    ...formatCheckFamily(
      "webhook_failed",
      "Whether the last change could not be sent to the webhook.",
      ({ progress }) => progress.webhookFailure !== undefined,
    ),
  ];
}

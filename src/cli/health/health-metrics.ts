/** @module Formats the report of `conn3x health` in Prometheus' text format. */
import { type HealthCheck, healthChecks } from "../../survey/index.ts";
import { formatGauge, toTimestamp } from "../../values/metrics-text.ts";
import type { WithHosts } from "../render/host-rows.ts";
import type { HealthSummary } from "./health-report.ts";

/** @param hasFailed whether an error that concerns no single host has made the report unreliable */
export function healthMetrics(summary: HealthSummary, workspace: string, hasFailed: boolean): string {
  const countFindings = createCounter(summary.findings);
  const countGaps = createCounter(summary.unchecked);
  const unread = new Set(summary.unread_hosts);
  const performed = healthChecks.filter((check) => !summary.skipped_checks.includes(check));
  const checks = [...summary.read_hosts, ...unread].flatMap((host) =>
    performed.map((check) => ({
      labels: { workspace, host, check },
      count: countFindings(host, check),
      isComplete: !unread.has(host) && countGaps(host, check) === 0,
    })),
  );
  return [
    ...formatGauge("conn3x_health_success", "Whether the configuration and the state could be read.", [
      [{ workspace }, !hasFailed],
    ]),
    ...formatGauge(
      "conn3x_health_complete",
      "Whether a check could read the host and all of its sources.",
      checks.map(({ labels, isComplete }) => [labels, isComplete]),
    ),
    ...formatGauge(
      "conn3x_health_findings",
      "The number of findings. It is absent if an incomplete check has found nothing.",
      checks.map(({ labels, count, isComplete }) => [labels, isComplete || count > 0 ? count : undefined]),
    ),
    ...formatGauge(
      "conn3x_health_package_lists_age_seconds",
      "The age of the package lists, rounded down to whole days.",
      summary.package_lists.flatMap(({ age_days, hosts }) =>
        hosts.map((host) => [{ workspace, host }, age_days * 86_400] as const),
      ),
    ),
    ...formatGauge(
      "conn3x_health_certificate_expiry_timestamp_seconds",
      "The expiry of a certificate that expires soon.",
      summary.findings.flatMap(({ name: path = "", expires, hosts }) =>
        hosts.map((host) => [{ workspace, host, path }, toTimestamp(expires)] as const),
      ),
    ),
    "",
  ].join("\n");
}

/** Returns a function that counts the rows of a check that include a host. */
function createCounter(rows: readonly WithHosts<{ readonly check: HealthCheck }>[]) {
  const counts = new Map<string, number>();
  for (const key of rows.values().flatMap(({ check, hosts }) => hosts.map((host) => `${check} ${host}`)))
    counts.set(key, (counts.get(key) ?? 0) + 1);
  return (host: string, check: HealthCheck): number => counts.get(`${check} ${host}`) ?? 0;
}

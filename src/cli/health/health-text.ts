/** @module Formats the report of `conn3x health` for the terminal. */
import { labelInvisibleCharacters } from "../../diagnostics/terminal-text.ts";
import type { HealthCheck, HealthFinding } from "../../survey/index.ts";
import { compareText } from "../../values/set-order.ts";
import { renderTable } from "../history/record-text.ts";
import { formatCount } from "../render/format-count.ts";
import { formatCoverage, formatRowHosts, joinReport } from "../render/host-rows.ts";
import type { HealthSummary } from "./health-report.ts";

/** A host can have hundreds of these findings, which one action resolves together. */
const listedChecks: readonly HealthCheck[] = ["security_update", "outdated_service"];

const formatCheck = (check: HealthCheck): string => check.replaceAll("_", " ");

/** Formats the findings as a table, followed by the gaps and a summary. A host's free text is in the last column. */
export function healthText(summary: HealthSummary): string {
  const formatHosts = (hosts: readonly string[]) => formatRowHosts(hosts, summary);
  const groups = Map.groupBy(mergeEqualRows(summary.findings), ({ check, hosts, remedy }, index) =>
    listedChecks.includes(check) ? JSON.stringify([check, hosts, remedy]) : index,
  );
  const rows = [...groups.values()].map((group) => {
    const { check, hosts, remedy } = group[0]!;
    const detail = group.length === 1 ? describe(group[0]!) : group.map(({ name }) => name).join(", ");
    return [formatCheck(check), formatHosts(hosts), remedy, detail].map(labelInvisibleCharacters);
  });
  const ages = summary.package_lists.map(({ age_days: days, hosts }) => {
    const age = days === 0 ? "less than a day" : formatCount(days, "day");
    return `${labelInvisibleCharacters(`The package lists are ${age} old on ${formatHosts(hosts)}.`)}\n`;
  });
  const notes = summary.skipped_checks.map(
    (check) =>
      `The ${formatCheck(check)} check needs a state, and was skipped. To include it, add -state=FILE.\n`,
  );
  const gaps = summary.unchecked.map(
    ({ check, reason, hosts }) => `Not checked on ${formatHosts(hosts)}: ${formatCheck(check)}: ${reason}`,
  );
  const affected = new Set(summary.findings.flatMap(({ hosts }) => hosts)).size;
  const result = affected === 0 ? "found nothing" : `found problems on ${formatCount(affected, "host")}`;
  const table = rows.length > 0 ? renderTable([["CHECK", "HOSTS", "REMEDY", "DETAIL"], ...rows]) : "";
  return joinReport(
    [table, [...ages, ...notes].join("")],
    gaps,
    `Checked ${formatCoverage(summary)}, and ${result}.`,
    summary,
  );
}

/** Merges the findings that differ only in data that the table omits, such as the second at which a certificate expires. */
function mergeEqualRows(findings: HealthSummary["findings"]): HealthSummary["findings"] {
  const groups = Map.groupBy(findings, (one) => JSON.stringify([one.check, one.remedy, describe(one)]));
  return [...groups.values()].map((group) => ({
    ...group[0]!,
    hosts: group.flatMap(({ hosts }) => hosts).sort(compareText),
  }));
}

const describe = ({ name, step, detail }: HealthFinding): string =>
  [name, step && `[${step}]`, detail].filter(Boolean).join(" ");

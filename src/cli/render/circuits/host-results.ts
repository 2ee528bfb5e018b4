/**
 * @module Renders a table with the apply result for each host. It is shown if the hosts were updated in batches, or if
 * the apply did not finish on every host.
 */

import { formatNameList } from "../../../diagnostics/name-list.ts";
import { displayWidth, sanitizeText, wrap } from "../../../diagnostics/terminal-text.ts";
import type { Plan } from "../../../engine/index.ts";
import type { AppliedChangeResult } from "../../../engine/json/index.ts";
import { compareText } from "../../../values/set-order.ts";
import { formatCompletedCounts } from "./summary-counts.ts";

export interface HostApplyResults {
  /**
   * The rendered table, in which hosts with the same result share a row. It is empty if there is only one host, or if
   * all hosts finished and batches were not used.
   */
  readonly table: string;
  /** The hosts in the table on which the apply never started. */
  readonly notStarted: ReadonlySet<string | undefined>;
}

const notStartedText = "not started";

/** Builds the table of results per host, for a terminal that is `width` columns wide. */
export function summarizeHostResults(
  { rollouts = [] }: Plan,
  results: readonly AppliedChangeResult[],
  width: number,
): HostApplyResults {
  const empty = { table: "", notStarted: new Set<string>() };
  if (rollouts.length === 0 && !results.some(isUnfinished)) return empty;
  const work = results.filter(({ change }) => change.host !== undefined && change.decision.action !== "none");
  const byHost = Map.groupBy(work, ({ change }) => change.host!);
  if (byHost.size < 2 || (rollouts.length === 0 && !work.some(isUnfinished))) return empty;
  const hosts = new Set([
    ...rollouts.flatMap(({ batches }) => batches.flat()),
    ...[...byHost.keys()].sort(compareText),
  ]);
  const byText = Map.groupBy(
    [...hosts].filter((host) => byHost.has(host)),
    (host) => describeHostResult(byHost.get(host)!),
  );
  const rows = [
    { hosts: "HOSTS", text: "RESULT" },
    ...[...byText].map(([text, names]) => ({ hosts: sanitizeText(formatNameList(names)), text })),
  ];
  const column = Math.max(...rows.map((row) => displayWidth(row.hosts)));
  const fits = rows.every(({ text }) => 2 + column + 2 + text.length <= width);
  const lines = fits
    ? rows.map((row) => `${row.hosts}${" ".repeat(column - displayWidth(row.hosts))}  ${row.text}`)
    : rows.slice(1).flatMap((row) => wrap(`${row.hosts}: ${row.text}`, width - 2));
  return {
    table: `\n${lines.map((line) => `  ${line}\n`).join("")}`,
    notStarted: new Set(byText.get(notStartedText)),
  };
}

const isUnfinished = ({ status }: AppliedChangeResult): boolean =>
  status === "failed" || status === "not_done";

function describeHostResult(results: readonly AppliedChangeResult[]): string {
  if (results.every(({ status, effect }) => status === "not_done" && effect === "none"))
    return notStartedText;
  const done = formatCompletedCounts(results);
  if (!results.some(isUnfinished)) return done || "no changes needed";
  const end = results.some(({ status }) => status === "failed") ? "failed" : "stopped";
  return done === "" ? end : `${done}; then ${end}`;
}

/** @module Formats a snapshot comparison as text or as a JSON line. Sensitive values are redacted in both formats. */

import type { Colors } from "picocolors/types";
import { getInstanceSubject } from "../../engine/index.ts";
import { plainJson } from "../../engine/json/index.ts";
import { formatResourceAddress, parseAddress, withKey } from "../../values/address.ts";
import { formatMemberPath } from "../../values/step-name.ts";
import { createLineFormatter } from "../json/ui-line.ts";
import { toRedactedJson } from "../json/value-json.ts";
import { formatLine, line } from "../render/plan-line.ts";
import { entryDiffLines } from "../render/value-diff.ts";
import { defaultFormatter } from "../render/value-lines.ts";
import type { SnapshotComparison, SnapshotDifference } from "./compare.ts";

const marks = { added: "+", changed: "~", removed: "-" } as const;
const style = { ...defaultFormatter, requiresReplace: [], drifted: [] };
const maxListedHosts = 10;

/** Formats a comparison as text. Hosts that have identical differences in a step are grouped together. */
export function formatComparison(comparison: SnapshotComparison, colors: Colors): string {
  const entries = comparison.differences.map(({ address, status, sides }) => ({
    ...getDisplayName(address),
    mark: marks[status],
    body: sides === undefined ? [] : entryDiffLines(sides.before, sides.after, [], 1, style),
  }));
  const groups = Map.groupBy(entries, ({ name, mark, body }) => JSON.stringify([name, mark, body]));
  const lines = [...groups.values()].flatMap((group) => {
    const { name, mark, body } = group[0]!;
    const hosts = group.flatMap(({ host }) => host ?? []);
    const more = hosts.length > maxListedHosts ? ` and ${hosts.length - maxListedHosts} more` : "";
    return [
      line(
        0,
        mark,
        hosts.length === 0 ? name : `${name} on ${hosts.slice(0, maxListedHosts).join(", ")}${more}`,
      ),
      ...body,
    ];
  });
  return [
    "",
    colors.bold(formatSummary(comparison)),
    ...lines.map((one) => formatLine(one, colors)),
    "",
  ].join("\n");
}

export function formatComparisonJson(comparison: SnapshotComparison): string {
  const { file, differences, unchanged, isPartial } = comparison;
  const shown = differences.map(({ sides, ...rest }) => ({
    ...rest,
    ...(sides && { before: toRedactedJson(sides.before), after: toRedactedJson(sides.after) }),
  }));
  return createLineFormatter(() => new Date())("info", formatSummary(comparison), "snapshot_diff", {
    snapshot_diff: plainJson({ file, complete: !isPartial, unchanged, differences: shown }),
  });
}

function formatSummary({ file, differences, unchanged, isPartial }: SnapshotComparison): string {
  const count = (wanted: SnapshotDifference["status"]) =>
    `${differences.filter(({ status }) => status === wanted).length} ${wanted}`;
  const counts =
    differences.length === 0
      ? "no differences"
      : `${count("added")}, ${count("changed")}, ${count("removed")}, ${unchanged} unchanged`;
  return `Compared with ${file}${isPartial ? " (selected instances only)" : ""}: ${counts}.`;
}

function getDisplayName(address: string): { readonly name: string; readonly host?: string | undefined } {
  const parsed = parseAddress(address);
  if (parsed === undefined) return { name: address };
  const { circuit, member, host, ownKey } = getInstanceSubject(
    undefined,
    formatResourceAddress(parsed),
    parsed.key,
  );
  return member === undefined
    ? { name: address }
    : { name: `${circuit} / ${withKey(formatMemberPath(member), ownKey)}`, host };
}

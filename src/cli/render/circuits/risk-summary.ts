/** @module Renders the end of a long plan, which repeats its deletions, reboots, restarts and changes of access. */
import { describeDataLoss } from "../../../core/index.ts";
import { displayWidth, sanitizeLine } from "../../../diagnostics/terminal-text.ts";
import { describeCreationDoubt } from "../creation-doubt.ts";
import { collectHosts, formatHostCount } from "../unrefreshed-hosts.ts";
import { classifyRisk, isDestructive, type Risk } from "./classify-risk.ts";
import type { PlanSectionRenderOptions } from "./plan-sections.ts";
import { describeRunConditions, getKindPhrase } from "./planned-action-text.ts";
import { type DescribedInstanceList, groupIntoSections, type PlanStepRow } from "./row-grouping.ts";
import { stateAppearances } from "./status-labels.ts";
import { objectTitle } from "./step-title.ts";
import { wrapPlanLine } from "./wrap-plan-line.ts";

/** The gravest risks come last, next to the approval prompt. */
const headings: readonly (readonly [Risk, string])[] = [
  ["command", "Commands"],
  ["restart", "Restarts and stops"],
  ["remaining_access", "Access that stays in effect but is no longer managed"],
  ["access", "Changes of access"],
  ["reboot", "Reboots"],
  ["deletion", "Deletions"],
];

const uncertainHeading = "May change, depending on values that are known only after apply";

const maxNamedHosts = 4;
const maxDetails = 6;
/** The number of characters up to which the settings and content of a new object are repeated. */
const maxRepeatedLength = 100;

/** Lists the rows that have a {@link Risk}, under a heading for each risk. Returns an empty string if there are none. */
export function renderRiskSummary(listing: DescribedInstanceList, options: PlanSectionRenderOptions): string {
  const byRisk = Map.groupBy(listing.changes, classifyRisk);
  const entries = headings.flatMap(([risk, heading]) =>
    groupIntoSections({ ...listing, changes: byRisk.get(risk) ?? [] }, false)
      .flatMap(({ rows }) => rows)
      .map((row) => ({
        row,
        risk,
        heading: row.isUncertain && risk !== "deletion" ? uncertainHeading : heading,
      })),
  );
  const byHeading = Map.groupBy(entries, ({ heading }) => heading);
  const lines = [uncertainHeading, ...headings.map(([, heading]) => heading)].flatMap((heading) => {
    const listed = (byHeading.get(heading) ?? []).flatMap(({ row, risk }) => renderEntry(row, risk, options));
    return listed.length === 0 ? [] : [options.colors.bold(`${heading}:`), ...listed];
  });
  return lines.length === 0 ? "" : `${lines.join("\n")}\n\n`;
}

function renderEntry(
  row: PlanStepRow,
  risk: Risk,
  { colors, width }: PlanSectionRenderOptions,
): readonly string[] {
  const { mark, color } = stateAppearances[row.state];
  const hosts = [...collectHosts(row.changes)];
  const where = hosts.length > maxNamedHosts ? formatHostCount(hosts.length) : hosts.join(" ");
  // The first line of a script rarely explains its purpose.
  const object = risk === "deletion" ? nameDeletedObject(row) : row.subject;
  const subject = risk === "command" && where !== "" ? `${row.name}  ${object}` : object;
  const title = sanitizeLine(`${subject}  ${where === "" ? `(${row.name})` : `on ${where}`}`);
  const doubts = row.changes.map((change) => describeCreationDoubt(change).trim());
  const condition = row.state === "removed" && !doubts.includes("") ? doubts : [];
  const all = [...new Set([...condition, ...listDetails(row, risk)])].map(sanitizeLine);
  const details =
    all.length > maxDetails + 1 ? [...all.slice(0, maxDetails), `and ${all.length - maxDetails} more`] : all;
  const joined = `  ${mark} ${title}: ${details[0]}`;
  const lines =
    details.length === 1 && displayWidth(joined) <= width
      ? [joined]
      : [
          ...wrapPlanLine(`  ${mark} `, title, "      ", width).map((line) =>
            line.replace(/^ {7}/, "      "),
          ),
          ...details.flatMap((text) => wrapPlanLine("      ", text, "          ", width)),
        ];
  return color === "plain" ? lines : lines.map((line) => colors[color](line));
}

/** Returns the title of the object that a row deletes. For a replacement, that is the old object unless it is kept. */
function nameDeletedObject({ state, subject, changes }: PlanStepRow): string {
  if (state !== "replaced") return subject;
  const [first, ...others] = new Set(
    changes.map((one) => objectTitle(one.decision.keeps === undefined ? { ...one, after: one.before } : one)),
  );
  return others.length === 0 ? first! : `${first} (and similar)`;
}

/** Returns the parts of a row that its symbol and title do not convey. */
function listDetails({ name, state, changes, variants }: PlanStepRow, risk: Risk): readonly string[] {
  const sideEffects = variants.flatMap((variant) => variant.sideEffects);
  const listChangedLines = (marks: string) =>
    variants.flatMap(({ body }) =>
      body
        .filter(({ mark, text }) => marks.includes(mark) && !(mark === "~" && text.endsWith(" {")))
        .map(
          ({ mark, text, note }) =>
            `${state === "new" ? "" : `${mark} `}${abbreviateKeys(text) || (note?.text ?? "")}`,
        ),
    );
  switch (risk) {
    case "deletion":
      return [
        ...changes.flatMap((change) => describeDataLoss(change) ?? []),
        ...sideEffects.filter(isDestructive),
        ...(state === "removed"
          ? changes.flatMap(
              ({ type, before, decision }) =>
                (decision.action === "delete" && getKindPhrase(type, "removal", before)) || [],
            )
          : listChangedLines(state === "replaced" ? "~" : "-")),
      ];
    case "command":
      return changes.every(describeRunConditions) ? ["unless its condition skips it"] : [];
    case "reboot":
      return changes.flatMap((change) => describeRunConditions(change) || []);
    case "access":
    case "restart": {
      const lines = listChangedLines("+-~");
      const isLong = state === "new" && lines.join("").length > maxRepeatedLength;
      return [...sideEffects, ...(isLong ? [`review the details of ${name}`] : lines)];
    }
    default:
      return [];
  }
}

/** Shortens each SSH public key to its end, because readers identify a key by its comment. */
const abbreviateKeys = (text: string): string =>
  text.replace(/\bAAAA[\w+/=]{40,}/g, (key) => `…${key.slice(-8)}`);

/**
 * @module The summary line of a plan or an apply, such as `Plan: 3 of 12 hosts will change. 1 to create, 2 to update; 3
 * handlers to run.`
 */

import type { Colors } from "picocolors/types";
import { formatNameList } from "../../../diagnostics/name-list.ts";
import { wrap } from "../../../diagnostics/terminal-text.ts";
import type { Plan, PlannedChange } from "../../../engine/index.ts";
import type { AppliedChangeResult } from "../../../engine/json/index.ts";
import { type ChangeEffect, classifyEffect } from "../../../engine/json/index.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { findUncertainChanges, formatUncertainHosts } from "../uncertain-changes.ts";
import { collectHosts, formatHostCount, nameUnreadHosts } from "../unrefreshed-hosts.ts";
import { plannedLabel, stateAppearances } from "./status-labels.ts";
import { describeCoverage } from "./targeting-and-rollout-lines.ts";

type CertainEffect = ChangeEffect | "restored";
type CountedEffect = CertainEffect | "uncertain";

/** The change types that are counted separately in the summary line, in display order. */
const countedEffects: readonly CertainEffect[] = [
  "new",
  "taken_over",
  "adopted",
  "updated",
  "replaced",
  "removed",
  "kept",
  "forgotten",
  "recorded",
  "restored",
];

interface SummaryLineOptions {
  readonly colors: Colors;
  readonly width: number;
}

const heading = "Plan:";

/** Renders the `Plan: ...` summary at the end of a plan, wrapped to the terminal width. */
export const renderPlanSummary = (plan: Plan, { colors, width }: SummaryLineOptions): string =>
  wrap(`${heading} ${formatPlanCounts(plan)}`, width)
    .join("\n")
    .replace(heading, colors.bold);

/** Returns the text of the plan summary line, without the `Plan:` prefix. */
export const formatPlanCounts = (plan: Plan): string =>
  `${nameUnreadHosts(plan)}${formatChangeCounts(plan.changes)}${describeCoverage(plan)}`;

function formatChangeCounts(changes: readonly PlannedChange[]): string {
  const uncertain = findUncertainChanges(changes);
  const effects = changes.map(
    (change): ChangeWithApplyEffect => ({
      change,
      effect: uncertain.has(change) ? "uncertain" : classifyEffect(change),
    }),
  );
  const imported = changes.filter(({ importing }) => importing !== undefined).length;
  return formatSummary(effects, imported, planWording) || "no changes on any host.";
}

/**
 * Returns the counts of an apply, such as `3 of 12 hosts changed. 1 created, 2 updated; 3 handlers ran; 1 not needed.`
 */
export function formatResultCounts(results: readonly AppliedChangeResult[], imported: number): string {
  const unneeded = results.filter(({ status }) => status === "unneeded").length;
  return (
    formatSummary(results.map(toLastingEffect), imported, applyWording, unneeded) || "Nothing was changed."
  );
}

/** Returns the counts of completed changes, such as `1 created; 1 handler ran`, or an empty string. */
export const formatCompletedCounts = (results: readonly AppliedChangeResult[]): string =>
  formatEffectCounts(results.map(toLastingEffect), 0, applyWording);

interface ChangeWithApplyEffect {
  readonly change: PlannedChange;
  readonly effect: CountedEffect;
}

const toLastingEffect = ({ change, status, effect }: AppliedChangeResult): ChangeWithApplyEffect => ({
  change,
  effect: status === "restored" ? status : effect,
});

/** The wording of the summary line, which differs between a plan ("to import") and an apply ("imported"). */
interface SummaryWording {
  readonly change: string;
  readonly import: string;
  readonly run: string;
  readonly label: (effect: CertainEffect) => string;
}

const planWording: SummaryWording = {
  change: "will change",
  import: "to import",
  run: "to run",
  label: plannedLabel,
};
const applyWording: SummaryWording = {
  change: "changed",
  import: "imported",
  run: "ran",
  label: (effect) => stateAppearances[effect].label,
};

const filterByEffect = (
  all: readonly ChangeWithApplyEffect[],
  test: (effect: CountedEffect) => boolean,
): readonly PlannedChange[] => all.filter(({ effect }) => test(effect)).map(({ change }) => change);

function formatEffectCounts(
  all: readonly ChangeWithApplyEffect[],
  imported: number,
  wording: SummaryWording,
): string {
  const counts = new Map<CountedEffect, number>();
  for (const { effect } of all) counts.set(effect, (counts.get(effect) ?? 0) + 1);
  const steps = countedEffects.map((one) => formatNonZeroCount(counts.get(one) ?? 0, wording.label(one)));
  const running = filterByEffect(all, (effect) => effect === "runs");
  return joinNonEmpty(
    [
      joinNonEmpty([formatNonZeroCount(imported, wording.import), ...steps], ", "),
      formatRunCounts(running, wording),
      formatNonZeroCount(counts.get("uncertain") ?? 0, "may change"),
    ],
    "; ",
  );
}

function formatSummary(
  all: readonly ChangeWithApplyEffect[],
  imported: number,
  wording: SummaryWording,
  unneeded = 0,
): string {
  const hosts = collectHosts(all.map(({ change }) => change)).size;
  const changing = collectHosts(
    filterByEffect(all, (effect) => effect !== "uncertain" && stateAppearances[effect].counts),
  );
  const uncertain = collectHosts(filterByEffect(all, (effect) => effect === "uncertain")).difference(
    changing,
  );
  const effectCounts = joinNonEmpty(
    [formatEffectCounts(all, imported, wording), formatNonZeroCount(unneeded, "not needed")],
    "; ",
  );
  const hostSentence = `${changing.size} of ${formatHostCount(hosts)} ${wording.change}${formatUncertainHosts(uncertain.size)}.`;
  return joinNonEmpty([hosts === 0 ? "" : hostSentence, effectCounts && `${effectCounts}.`], " ");
}

/** Counts commands and handlers: `1 command and 3 handlers to run`. */
function formatRunCounts(running: readonly PlannedChange[], wording: SummaryWording): string {
  const actions = running.filter((change) => getActionPhase(change) !== undefined).length;
  const handlers = running.filter(({ role }) => role === "handler").length - actions;
  const commands = running.length - handlers - actions;
  const words = [
    formatNonZeroCount(commands, commands === 1 ? "command" : "commands"),
    formatNonZeroCount(handlers, handlers === 1 ? "handler" : "handlers"),
    formatNonZeroCount(actions, actions === 1 ? "maintenance action" : "maintenance actions"),
  ];
  return running.length === 0 ? "" : `${formatNameList(words.filter((word) => word !== ""))} ${wording.run}`;
}

const formatNonZeroCount = (count: number, words: string): string => (count === 0 ? "" : `${count} ${words}`);

const joinNonEmpty = (parts: readonly string[], separator: string): string =>
  parts.filter((part) => part !== "").join(separator);

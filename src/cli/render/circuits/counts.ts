/**
 * @module The summary line of a plan or an apply, such as `Plan: 3 of 12 hosts will change. 1 to create, 2 to update; 3
 * handlers to run.`
 */

import type { Colors } from "picocolors/types";
import { wrap } from "../../../diagnostics/terminal-text.ts";
import type { Plan, PlannedChange } from "../../../engine/index.ts";
import { classifyEffect, type Effect } from "../../../engine/json/index.ts";
import { hostCount, hostsOf, unreadHosts, unreadText } from "../unread-hosts.ts";
import { appearances, plannedLabel } from "./marks.ts";
import type { Result } from "./results.ts";
import { coverageText } from "./scope.ts";

/** The effects that have their own count in the summary line, in display order. */
const counted: readonly Effect[] = [
  "new",
  "taken_over",
  "adopted",
  "updated",
  "replaced",
  "removed",
  "kept",
  "forgotten",
  "recorded",
];

interface CountsOptions {
  readonly colors: Colors;
  readonly width: number;
}

const heading = "Plan:";

/** Returns the last paragraph of a plan, with its heading. */
export const countsText = (plan: Plan, { colors, width }: CountsOptions): string =>
  wrap(`${heading} ${countSentences(plan)}`, width)
    .join("\n")
    .replace(heading, colors.bold);

/** Returns the counts of a plan in one line, without the heading. */
export const countSentences = (plan: Plan): string => `${sentences(plan.changes)}${coverageText(plan)}`;

function sentences(changes: readonly PlannedChange[]): string {
  const effects = changes.map((change) => ({ change, effect: classifyEffect(change) }));
  const imported = changes.filter(({ importing }) => importing !== undefined).length;
  const text = counts(effects, imported, planned);
  return `${text || "no changes on any host."}${unreadText(unreadHosts(changes), hostsOf(changes).size)}`;
}

/**
 * Returns the counts of an apply, such as `3 of 12 hosts changed. 1 created, 2 updated; 3 handlers ran; 1 not needed.`
 */
export function resultCounts(results: readonly Result[], imported: number): string {
  const unneeded = results.filter(({ status }) => status === "unneeded").length;
  return counts(results, imported, applied, unneeded) || "Nothing was changed.";
}

/** Returns the counts of completed changes, such as `1 created; 1 handler ran`, or an empty string. */
export const doneText = (results: readonly Result[]): string => thingsText(results, 0, applied);

type Counted = Pick<Result, "change" | "effect">;

/** The words that differ between the counts of a plan and those of an apply. */
interface Wording {
  readonly change: string;
  readonly import: string;
  readonly run: string;
  readonly label: (effect: Effect) => string;
}

const planned: Wording = { change: "will change", import: "to import", run: "to run", label: plannedLabel };
const applied: Wording = {
  change: "changed",
  import: "imported",
  run: "ran",
  label: (effect) => appearances[effect].label,
};

const having = (all: readonly Counted[], test: (effect: Effect) => boolean): readonly PlannedChange[] =>
  all.filter(({ effect }) => test(effect)).map(({ change }) => change);

function thingsText(all: readonly Counted[], imported: number, wording: Wording): string {
  const steps = counted.map((one) =>
    amount(having(all, (effect) => effect === one).length, wording.label(one)),
  );
  const running = having(all, (effect) => effect === "runs");
  return joined(
    [joined([amount(imported, wording.import), ...steps], ", "), runsText(running, wording)],
    "; ",
  );
}

function counts(all: readonly Counted[], imported: number, wording: Wording, unneeded = 0): string {
  const hosts = hostsOf(having(all, () => true)).size;
  const changing = hostsOf(having(all, (effect) => appearances[effect].counts)).size;
  const things = joined([thingsText(all, imported, wording), amount(unneeded, "not needed")], "; ");
  const where = `${changing} of ${hostCount(hosts)} ${wording.change}.`;
  return joined([hosts === 0 ? "" : where, things && `${things}.`], " ");
}

/** Counts commands and handlers: `1 command and 3 handlers to run`. */
function runsText(running: readonly PlannedChange[], wording: Wording): string {
  const handlers = running.filter(({ role }) => role === "handler").length;
  const commands = running.length - handlers;
  const words = [
    amount(commands, commands === 1 ? "command" : "commands"),
    amount(handlers, handlers === 1 ? "handler" : "handlers"),
  ];
  return running.length === 0 ? "" : `${joined(words, " and ")} ${wording.run}`;
}

const amount = (count: number, words: string): string => (count === 0 ? "" : `${count} ${words}`);

const joined = (parts: readonly string[], separator: string): string =>
  parts.filter((part) => part !== "").join(separator);

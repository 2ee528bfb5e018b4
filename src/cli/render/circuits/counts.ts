/**
 * @module The counts that end a plan of circuits and its apply, in the same words: `Plan: 3 of 12 hosts change. 1 new, 1 taken over, 2 updated; 1 command
 * and 3 handlers run.`
 */

import type { Colors } from "picocolors/types";
import { wrap } from "../../../diagnostics/visible.ts";
import type { Plan, PlannedChange } from "../../../engine/index.ts";
import { type Effect, effectOf } from "../../../engine/json/index.ts";
import { hostCount, hostsOf, unreadHosts, unreadText } from "../unread-hosts.ts";
import { appearances } from "./marks.ts";
import type { Result } from "./results.ts";
import { coverageText } from "./scope.ts";

/** Effects that are counted by their names. */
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
  const effects = changes.map((change) => ({ change, effect: effectOf(change) }));
  const imported = changes.filter(({ importing }) => importing !== undefined).length;
  const text = counts(effects, imported, planned);
  return `${text || "nothing on any host."}${unreadText(unreadHosts(changes), hostsOf(changes).size)}`;
}

/** `3 of 12 hosts changed. 1 new, 2 updated; 3 handlers ran; 1 not needed.` */
export function resultCounts(results: readonly Result[], imported: number): string {
  const unneeded = results.filter(({ status }) => status === "unneeded").length;
  return counts(results, imported, applied, unneeded) || "Nothing was changed.";
}

/** `1 new, 2 updated; 1 handler ran`; empty where nothing was done. */
export const doneText = (results: readonly Result[]): string => thingsText(results, 0, applied);

type Counted = Pick<Result, "change" | "effect">;

/** Verbs, for one and for several. */
type Tense = Readonly<Record<"change" | "run", readonly [string, string]>>;
const planned: Tense = { change: ["changes", "change"], run: ["runs", "run"] };
const applied: Tense = { change: ["changed", "changed"], run: ["ran", "ran"] };

const having = (all: readonly Counted[], test: (effect: Effect) => boolean): readonly PlannedChange[] =>
  all.filter(({ effect }) => test(effect)).map(({ change }) => change);

function thingsText(all: readonly Counted[], imported: number, tense: Tense): string {
  const steps = counted.map((one) =>
    amount(having(all, (effect) => effect === one).length, appearances[one].label),
  );
  const running = having(all, (effect) => effect === "runs");
  return joined([joined([amount(imported, "imported"), ...steps], ", "), runsText(running, tense)], "; ");
}

function counts(all: readonly Counted[], imported: number, tense: Tense, unneeded = 0): string {
  const hosts = hostsOf(having(all, () => true)).size;
  const changing = hostsOf(having(all, (effect) => appearances[effect].counts)).size;
  const things = joined([thingsText(all, imported, tense), amount(unneeded, "not needed")], "; ");
  const where = `${changing} of ${hostCount(hosts)} ${tense.change[changing === 1 ? 0 : 1]}.`;
  return joined([hosts === 0 ? "" : where, things && `${things}.`], " ");
}

/** `1 command and 3 handlers run` */
function runsText(running: readonly PlannedChange[], tense: Tense): string {
  const handlers = running.filter(({ role }) => role === "handler").length;
  const commands = running.length - handlers;
  const words = [
    amount(commands, commands === 1 ? "command" : "commands"),
    amount(handlers, handlers === 1 ? "handler" : "handlers"),
  ];
  return running.length === 0 ? "" : `${joined(words, " and ")} ${tense.run[running.length === 1 ? 0 : 1]}`;
}

const amount = (count: number, words: string): string => (count === 0 ? "" : `${count} ${words}`);

const joined = (parts: readonly string[], separator: string): string =>
  parts.filter((part) => part !== "").join(separator);

/**
 * @module Renders a kind's own descriptions of drift, such as "The file has an extra key", as lines of a plan or drift
 * report.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { type Difference, describeDifferences } from "../../../resources/framework/differences.ts";
import { kinds } from "../../../resources/index.ts";
import { getRootName } from "../../../revision/object-comparison.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import type { Value } from "../../../values/value.ts";
import { type Line, line } from "../line.ts";
import { valuesDiffer } from "../value-diff.ts";
import { getEntries } from "../value-lines.ts";
import { toRedactedObject } from "./object-title.ts";

/** The maximum number of differences that are shown without `-expand`. */
const maxDifferenceLines = 20;

/**
 * Returns the kind's description of the drift in one attribute, or undefined if the kind provides none and the raw
 * values should be shown.
 */
export function describeHostDifferences(
  { type, differences }: Pick<PlannedChange, "type" | "differences">,
  name: string,
  expected: Value,
  found: Value,
): readonly Difference[] | undefined {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.differences?.[name] === undefined) return undefined;
  // A secret that is read back from the host is not marked as sensitive, so a setting that is sensitive on either side
  // is hidden on both.
  const sensitive = [expected, found].flatMap((object) =>
    [...getEntries(object)].flatMap(([key, value]) => (key !== "ssh" && containsAnyMark(value) ? [key] : [])),
  );
  // The provider cannot detect which values are sensitive, so its description might quote one.
  if (sensitive.length === 0 && differences?.[name] !== undefined) return differences[name];
  const placeholders = Object.fromEntries(sensitive.map((key) => [key, "(sensitive)"]));
  const shown = (object: Value) => ({ ...toRedactedObject(object), ...placeholders });
  return describeDifferences(kind.differences, name, { expected: shown(expected), found: shown(found) });
}

/**
 * Returns the differences that a plan reverts, keyed by attribute name. Settings that the user edited are excluded.
 *
 * @param found the refreshed object, or the object that is adopted
 */
export function findRevertedDifferences(
  change: PlannedChange,
  found: Value,
): ReadonlyMap<string, readonly Difference[]> {
  const { decision, after } = change;
  const isAdopted = found === decision.existing;
  const edited = new Set(decision.edits.map(({ path }) => getRootName(path)));
  const drifted = new Set(decision.drift.map(({ path }) => getRootName(path)));
  const names = isAdopted ? [...getEntries(found).keys()] : [...drifted].filter((name) => !edited.has(name));
  return new Map(
    names.flatMap((name) => {
      if (!valuesDiffer(getEntries(found).get(name), getEntries(after).get(name))) return [];
      const all =
        describeHostDifferences(isAdopted ? { type: change.type } : change, name, after, found) ?? [];
      return all.some(({ remedy }) => remedy !== undefined) ? [[name, all] as const] : [];
    }),
  );
}

/** Returns the side effects of a change, except those that its differences already report. */
export function remainingSideEffects(change: PlannedChange, expand: boolean): readonly string[] {
  const { besides = [], action } = change.decision;
  if (besides.length === 0 || action !== "update") return besides;
  const reverted = [...findRevertedDifferences(change, change.before).values()].flat();
  const reported = new Set(
    reverted.slice(0, expand ? undefined : maxDifferenceLines).map((one) => one.sideEffect),
  );
  return besides.filter((text) => !reported.has(text));
}

/** Returns one line for each distinct sentence. The list is truncated unless `expand` is true. */
export function differenceLines(sentences: readonly string[], expand: boolean): readonly Line[] {
  const distinct = [...new Set(sentences)];
  const shown = distinct.slice(0, expand ? undefined : maxDifferenceLines).map((text) => line(0, "~", text));
  const more = distinct.length - shown.length;
  return more === 0 ? shown : [...shown, line(0, " ", `(and ${more} more)`)];
}

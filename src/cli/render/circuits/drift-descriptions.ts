/**
 * @module Renders the readable drift descriptions that some resource types provide, such as "The file has an extra
 * key". They appear in plans and drift reports.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { describeDifferences } from "../../../resources/framework/describe-differences.ts";
import type { Difference } from "../../../resources/framework/drift-descriptions.ts";
import { kinds } from "../../../resources/index.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import type { Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { valuesDiffer } from "../value-diff.ts";
import { getEntries } from "../value-lines.ts";
import { toRedactedObject } from "./step-title.ts";

/** The maximum number of differences that are shown without `-expand`. */
const maxDifferenceLines = 20;

/**
 * Returns readable descriptions of the drift in one attribute. Returns undefined if the resource type has no such
 * descriptions, in which case the caller shows the raw values.
 */
export function describeHostDifferences(
  { type, differences }: Pick<PlannedChange, "type" | "differences">,
  name: string,
  expected: Value,
  found: Value,
): readonly Difference[] | undefined {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.read.differences?.[name] === undefined) return undefined;
  // Hide a setting if either its expected or its actual value is sensitive, because secrets that are read back from the
  // host are not marked as sensitive.
  const sensitive = [expected, found].flatMap((object) =>
    [...getEntries(object)].flatMap(([key, value]) => (key !== "ssh" && containsAnyMark(value) ? [key] : [])),
  );
  // Use the provider's drift description only if none of the settings are sensitive. The provider does not know which
  // values are sensitive, so its description could leak a secret.
  if (sensitive.length === 0 && differences?.[name] !== undefined) return differences[name];
  const placeholders = Object.fromEntries(sensitive.map((key) => [key, "(sensitive)"]));
  const shown = (object: Value) => ({ ...toRedactedObject(object), ...placeholders });
  return describeDifferences(kind, name, { expected: shown(expected), found: shown(found) });
}

/**
 * Returns the descriptions of the drift that the plan will revert, keyed by attribute name. Settings that were also
 * changed in the configuration are excluded.
 *
 * @param found the current values on the host, from a refresh or from an existing object that will be adopted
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

/** Returns the side effects of a change, omitting any that the drift descriptions already mention. */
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
export function differenceLines(sentences: readonly string[], expand: boolean): readonly PlanOutputLine[] {
  const distinct = [...new Set(sentences)];
  const shown = distinct.slice(0, expand ? undefined : maxDifferenceLines).map((text) => line(0, "~", text));
  const more = distinct.length - shown.length;
  return more === 0 ? shown : [...shown, line(0, " ", `(and ${more} more)`)];
}

/** @module Renders the expected and actual values of a drifted resource in a drift report. */
import type { PlannedChange } from "../../../engine/index.ts";
import { displayName } from "../../../resources/framework/drift-descriptions.ts";
import { kinds } from "../../../resources/index.ts";
import { isContentPlaceholder } from "../../../revision/content-placeholder.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import type { PropertyChange } from "../../../revision/plan-decision.ts";
import { groupBy } from "../../../values/group-by.ts";
import { formatPath } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import { type AttributeSchema, isConfigurable } from "../../../values/schema/schema.ts";
import type { Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { formatSingleLine } from "../value-lines.ts";
import { describeHostDifferences, differenceLines } from "./drift-descriptions.ts";
import { describeHiding, formatContentSize } from "./hidden-content-summary.ts";
import { asString, hasHiddenValue, isMultiLineText, settingLines } from "./setting-lines.ts";
import { isHash, renderSecretDrift } from "./write-only-and-file-diffs.ts";

type AttributeSchemasByName = Readonly<Record<string, AttributeSchema>>;

/**
 * Renders the details of a drifted resource. Readable descriptions such as "The file has an extra key" come first,
 * followed by the expected and actual values of the remaining attributes.
 *
 * @param expand whether to show long lists in full
 */
export function renderDriftBody(change: PlannedChange, expand: boolean): readonly PlanOutputLine[] {
  const { type, before, after, decision } = change;
  const names = new Set(decision.drift.map(({ path }) => getRootName(path)));
  const described = new Map(
    [...names].map((name) => [name, describeHostDifferences(change, name, before, after)]),
  );
  const sentences = [...described.values()].flatMap((differences = []) =>
    differences.map(({ text }) => text),
  );
  const others = omitDerivedChanges(kinds.get(type)?.schema.attributes ?? {}, decision.drift).filter(
    ({ path }) => described.get(getRootName(path)) === undefined,
  );
  return [...differenceLines(sentences, expand), ...driftLines(type, others)];
}

/**
 * Returns the lines for drifted attributes. In each change, `before` is the expected value and `after` is the actual
 * value.
 */
function driftLines(type: string, changes: readonly PropertyChange[]): readonly PlanOutputLine[] {
  const attributes = kinds.get(type)?.schema.attributes ?? {};
  const settings = groupBy(omitDerivedChanges(attributes, changes), ({ path }) => getRootName(path));
  return [...settings].flatMap(([name, changesToSetting]) => {
    const secret = Object.keys(attributes).find((other) => attributes[other]!.writeOnly === name);
    if (secret !== undefined) return [renderSecretDrift(secret)];
    return (
      renderListDifference(name, changesToSetting) ??
      changesToSetting.flatMap((change) => changeLines(type, change))
    );
  });
}

/** Filters out changes that are derived from another change, such as the hash of changed content. */
function omitDerivedChanges(
  attributes: AttributeSchemasByName,
  changes: readonly PropertyChange[],
): readonly PropertyChange[] {
  const names = new Set(changes.map(({ path }) => getRootName(path)));
  return changes.filter(({ path, before, after }) => {
    const attribute = attributes[getRootName(path)];
    const isScalar = path.length === 1 && typeof (after ?? before)?.data !== "object";
    if (attribute === undefined || isConfigurable(attribute) || !isScalar) return true;
    return !attribute.follows?.some((name) => names.has(name));
  });
}

/**
 * Describes drift in a list whose length has changed by naming the missing and extra elements. Comparing by index would
 * be misleading, because one missing element shifts all later elements.
 *
 * @returns undefined if the drift is not a change in the length of a list
 */
function renderListDifference(name: string, changes: readonly PropertyChange[]): PlanOutputLine | undefined {
  if (!changes.every(({ path }) => /^\w+\[\d+\]$/.test(formatPath(path)))) return undefined;
  const texts = (side: "before" | "after") =>
    changes.flatMap(({ [side]: value }) => (value === undefined ? [] : [formatSingleLine(value)]));
  const [expected, found] = [texts("before"), texts("after")];
  if (expected.length === found.length || [...expected, ...found].includes(undefined)) return undefined;
  const missing: typeof expected = [];
  for (const text of expected) {
    const at = found.indexOf(text);
    if (at === -1) missing.push(text);
    else found.splice(at, 1);
  }
  return expectedLine(name, missing.join(" and ") || absentValueText, found.join(" and ") || absentValueText);
}

const absentValueText = "nothing";

const expectedLine = (name: string, expected: string, found: string): PlanOutputLine =>
  line(0, "~", `${name}: expected ${expected}, found ${found}`);

function changeLines(type: string, { path, before, after }: PropertyChange): readonly PlanOutputLine[] {
  const name = displayName(kinds.get(type)?.schema, formatPath(path));
  if (formatPath(path) === "sha256" && (isHash(before) || isHash(after)))
    return [line(0, "~", "content differs from the last apply")];
  if (isContentPlaceholder(after) && !hasHiddenValue(before) && !hasHiddenValue(after))
    return [
      expectedLine(
        name,
        (!isContentPlaceholder(before) && formatInlineValue(before)) ||
          formatContentSize(asString(before) ?? JSON.stringify(toPlain(before!))),
        `${formatContentSize(asString(after)!)} (${describeHiding(asString(after)!)})`,
      ),
    ];
  const [expected, found] = [before, after].map(formatInlineValue);
  if (expected !== undefined && found !== undefined) return [expectedLine(name, expected, found)];
  const [first, ...rest] = settingLines(name, before, after, false, type);
  // Add a legend, because `+` lines here show the value found on the host, whereas in a plan they show the desired
  // value.
  return first === undefined
    ? []
    : [first.text === name ? { ...first, note: { text: "(- expected, + found)" } } : first, ...rest];
}

/**
 * Formats a value on one line. Returns undefined for multi-line strings, including sensitive ones, which the caller
 * shows as a diff or a line count instead.
 */
function formatInlineValue(value: Value | undefined): string | undefined {
  if (value === undefined) return absentValueText;
  return hasHiddenValue(value) && isMultiLineText(asString(value)) ? undefined : formatSingleLine(value);
}

/** @module Renders the expected and actual values of a drifted resource in a drift report. */
import type { PlannedChange } from "../../../engine/index.ts";
import { displayName } from "../../../resources/framework/drift-descriptions.ts";
import { kinds } from "../../../resources/index.ts";
import { isContentPlaceholder, parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import type { PropertyChange } from "../../../revision/plan-decision.ts";
import { withMark } from "../../../values/marks.ts";
import { getPath, isElements } from "../../../values/nested-values.ts";
import { at, formatPath } from "../../../values/path.ts";
import { toPlain } from "../../../values/plain-data.ts";
import { type AttributeSchema, isConfigurable } from "../../../values/schema/schema.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { formatSingleLine, isHidden } from "../value-lines.ts";
import { getFileText } from "./content-diff.ts";
import { describeHostDifferences, differenceLines } from "./drift-descriptions.ts";
import { describeHiding, formatContentSize } from "./hidden-content-summary.ts";
import {
  asString,
  formatCompactValue,
  hasHiddenValue,
  isMultiLineText,
  maxInlineCollectionLength,
  settingLines,
} from "./setting-lines.ts";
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
  const drift = decision.drift.map((one) => toContentDrift(change, one) ?? toListDrift(change, one) ?? one);
  const distinct = [...new Map(drift.map((one) => [formatPath(one.path), one])).values()];
  const others = omitDerivedChanges(kinds.get(type)?.schema.attributes ?? {}, distinct).filter(
    ({ path }) => described.get(getRootName(path)) === undefined,
  );
  return [...differenceLines(sentences, expand), ...others.flatMap((one) => changeLines(type, one))];
}

/** Converts the drift of a file's encoded content, or of the hash of a copied file, to drift of its text. */
function toContentDrift(change: PlannedChange, one: PropertyChange): PropertyChange | undefined {
  const { contents, drift } = change.decision;
  const name = drift.some(({ path }) => formatPath(path) === "content") ? "" : formatPath(one.path);
  if (change.type !== "conn3x_file" || (name !== "content_base64" && name !== "sha256")) return undefined;
  const expected = getFileText(change.before, contents?.after);
  const data = getFileText(change.after, contents?.before);
  if (expected === undefined || data === undefined || expected === data) return undefined;
  if (parsePlaceholderSize(expected) && !parsePlaceholderSize(data)) return undefined;
  return { path: at("content"), before: { ...one.before!, data: expected }, after: { ...one.after!, data } };
}

/** Converts the drift of a list element to drift of the whole list, because one missing element shifts all later ones. */
function toListDrift({ before, after }: PlannedChange, one: PropertyChange): PropertyChange | undefined {
  const end = one.path.findIndex((step) => "index" in step);
  if (end === -1) return undefined;
  const path = one.path.slice(0, end);
  const sides = [getPath(before, path)!, getPath(after, path)!];
  // A secret may have moved to an index that is not marked.
  const isSecret = [...sides, one.before, one.after].some(hasHiddenValue);
  const [expected, found] = sides.map((list) => (isSecret ? withMark(list, "sensitive") : list));
  return { path, before: expected, after: found };
}

/** Filters out internal attributes, and changes that are derived from another change, such as the hash of changed content. */
function omitDerivedChanges(
  attributes: AttributeSchemasByName,
  changes: readonly PropertyChange[],
): readonly PropertyChange[] {
  const names = new Set(changes.map(({ path }) => getRootName(path)));
  return changes.filter(({ path, before, after }) => {
    const attribute = attributes[getRootName(path)];
    if (attribute?.internal) return false;
    const isScalar = path.length === 1 && typeof (after ?? before)?.data !== "object";
    if (attribute === undefined || isConfigurable(attribute) || !isScalar) return true;
    return !attribute.follows?.some((name) => names.has(name));
  });
}

const expectedLine = (name: string, expected: string, found: string): PlanOutputLine =>
  line(0, "~", `${name}: expected ${expected}, found ${found}`);

/** Returns the lines for a drifted value. `before` is the expected value and `after` is the actual value. */
function changeLines(type: string, { path, before, after }: PropertyChange): readonly PlanOutputLine[] {
  const attributes = kinds.get(type)?.schema.attributes ?? {};
  const secret = Object.keys(attributes).find((other) => attributes[other]!.writeOnly === getRootName(path));
  if (secret !== undefined) return [renderSecretDrift(secret)];
  const name = displayName(kinds.get(type)?.schema, formatPath(path));
  if (formatPath(path) === "sha256" && (isHash(before) || isHash(after)))
    return [line(0, "~", "content differs from the last apply")];
  if (isContentPlaceholder(after) && !hasHiddenValue(before) && !hasHiddenValue(after))
    return [
      expectedLine(
        name,
        (!isContentPlaceholder(before) && formatInlineValue(before)) ||
          formatContentSize(asString(before) ?? JSON.stringify(toPlain(before!))),
        formatInlineValue(after)!,
      ),
    ];
  const [expected, found] = [before, after].map(formatInlineValue);
  if (expected !== undefined && found !== undefined) return [expectedLine(name, expected, found)];
  const [first, ...rest] = settingLines(name, toLines(before), toLines(after), false, type);
  // Add a legend, because `+` lines here show the value found on the host, whereas in a plan they show the desired
  // value.
  const legend = rest.length > 0 ? "(- expected, + found)" : "(expected -> found)";
  if (first === undefined) return [];
  const isSummary = rest.length === 0 && [before, after].some(hasHiddenValue);
  return [isSummary ? first : { ...first, note: { text: legend } }, ...rest];
}

/** Converts a list to a text with a line per element, so that a diff names only the missing and extra elements. */
const toLines = (value: Value | undefined): Value | undefined =>
  value && isElements(value.data) && !hasHiddenValue(value)
    ? stringValue(value.data.map((element) => `${formatCompactValue(element)}\n`).join(""))
    : value;

/**
 * Formats a value on one line. Returns undefined for long lists and multi-line strings, including sensitive ones, which
 * the caller shows as a diff or a summary instead.
 */
function formatInlineValue(value: Value | undefined): string | undefined {
  if (value === undefined) return "nothing";
  if (isElements(value.data) && !isHidden(value)) {
    const elements = value.data.map(formatInlineValue);
    const text = `[${elements.join(", ")}]`;
    return elements.includes(undefined) || text.length > maxInlineCollectionLength ? undefined : text;
  }
  if (isContentPlaceholder(value) && !isHidden(value))
    return `${formatContentSize(asString(value)!)} (${describeHiding(asString(value)!)})`;
  return hasHiddenValue(value) && isMultiLineText(asString(value)) ? undefined : formatSingleLine(value);
}

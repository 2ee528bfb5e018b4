/**
 * @module Renders the lines below a step's row in a plan. They show the settings and file contents that change, and
 * omit derived attributes such as hashes.
 */

import type { PlannedChange } from "../../../engine/index.ts";
import type { Effect } from "../../../engine/json/index.ts";
import { displayName } from "../../../resources/framework/differences.ts";
import { kinds } from "../../../resources/index.ts";
import { jsonText, tryParseJson } from "../../../values/json/json-text.ts";
import { containsHidden } from "../../../values/marks.ts";
import { fromPlain } from "../../../values/plain.ts";
import type { AttributeSchema } from "../../../values/schema/schema.ts";
import { isNull, isUnknown, type Value } from "../../../values/value.ts";
import { isElements } from "../../../values/walk.ts";
import { type Line, line } from "../line.ts";
import { differs } from "../value-diff.ts";
import { entriesOf } from "../value-lines.ts";
import { copyLines } from "./copy-lines.ts";
import { differenceLines, revertedDifferences } from "./host-differences.ts";
import {
  isHidden,
  isLong,
  notShownLine,
  settingLines,
  textIn,
  textLines,
  unlessNull,
  wordsOf,
} from "./setting-lines.ts";
import { shownObject } from "./subject.ts";
import { isWithheld, unseenLines } from "./unseen.ts";

/** The settings that configure the connection or the engine instead of describing the managed object. */
const notOfTheObject: ReadonlySet<string> = new Set(["ssh", "id", "drift", "triggers"]);

/**
 * Returns the lines that appear below the row of a planned change.
 * @param expand whether to show new file contents, scripts and details in full
 */
export function bodyOf(change: PlannedChange, effect: Effect, whole: boolean): readonly Line[] {
  const { before, after, decision } = change;
  switch (effect) {
    case "updated":
      return [...changedLines(change, before, after, whole), ...detailLines(change, before, whole)];
    case "replaced":
      return [...bodyOf(change, "updated", whole), ...overwrittenLines(change)];
    case "taken_over":
      if (change.importing !== undefined) return bodyOf(change, "updated", whole);
      return decision.existing === undefined
        ? []
        : [
            ...changedLines(change, decision.existing, after, whole),
            ...detailLines(change, decision.existing, whole),
          ];
    case "new":
      return [...newLines(change, whole), ...detailLines(change, before, whole)];
    case "runs":
      return textsOf(change, whole);
    case "recorded":
      return decision.action === "none" ? [] : changedLines(change, before, after, whole);
    default:
      return [];
  }
}

/** The maximum number of kind-specific detail lines that are shown without `-expand`. */
const shownDetails = 20;

function detailLines({ type, after }: PlannedChange, before: Value, whole: boolean): readonly Line[] {
  const details = kinds.get(type)?.shown?.details?.(shownObject(before), shownObject(after)) ?? [];
  const shown = details.slice(0, whole ? undefined : shownDetails).map(([sign, text]) => line(0, sign, text));
  return shown.length === details.length
    ? shown
    : [...shown, line(0, " ", `(and ${details.length - shown.length} more)`)];
}

/** Returns the lines that show how a replacement changes an object that already exists on the host. */
function overwrittenLines(change: PlannedChange): readonly Line[] {
  if (change.decision.found !== "different") return [];
  const lines = bodyOf(change, "taken_over", false).map((each) => ({ ...each, depth: each.depth + 1 }));
  return [line(0, "~", "the replacement adopts an object that already exists"), ...lines];
}

/** Returns the names of the user-facing settings of a resource, in schema order. */
function settingsOf({ type, after, before }: PlannedChange): readonly string[] {
  const kind = kinds.get(type);
  const object = isNull(after) ? before : after;
  if (kind === undefined) return [...entriesOf(object).keys()].filter((name) => !notOfTheObject.has(name));
  const { attributes, blocks } = kind.schema;
  return [
    ...Object.entries(attributes).flatMap(([name, attribute]) => (isWritten(attribute) ? [name] : [])),
    ...Object.keys(blocks),
  ].filter((name) => !notOfTheObject.has(name) && !kind.shown?.hidden?.includes(name));
}

const isWritten = ({ required, optional, writeOnly }: AttributeSchema): boolean =>
  (required ?? false) || (optional ?? false) || writeOnly !== undefined;

function changedLines(change: PlannedChange, before: Value, after: Value, whole: boolean): readonly Line[] {
  const [old, now] = [entriesOf(before), entriesOf(after)];
  const kind = kinds.get(change.type);
  const edited = editedIn(change);
  // A computed setting that the user did not edit only becomes unknown because the apply reads it again.
  const isFound = (name: string): boolean =>
    !edited.has(name) &&
    kind?.schema.attributes[name]?.computed === true &&
    isUnknown(now.get(name) ?? before);
  const settings = settingsOf(change);
  const differing = settings.filter((name) => differs(old.get(name), now.get(name)) && !isFound(name));
  // Drift in a file that is generated from the settings appears only in the `rendered` attribute.
  if (differing.length === 0 && differs(old.get("rendered"), now.get("rendered"))) differing.push("rendered");
  // The content that a replacement overwrites is shown separately, below the line about the adopted object.
  const copied =
    change.decision.action === "replace" && before === change.before ? undefined : copyLines(change);
  const reverted = revertedDifferences(change, before);
  const sentences = [...reverted.values()]
    .flat()
    .map(({ text, remedy }) => (remedy === undefined ? text : `${text} ${remedy}`));
  const onlyOne = differing.length === 1 && reverted.size === 0;
  const withheld = settings.filter((name) => isWithheld(change, name));
  return [
    ...(copied === undefined ? withheld.map(() => withheldLine(change)) : []),
    ...differenceLines(sentences, whole),
    ...differing.flatMap((name) => {
      if (reverted.has(name)) return [];
      if (name === "content" && copied !== undefined) return [];
      const names = namesIn(old.get(kind?.shown?.names?.[name] ?? ""));
      const layOut = (value: Value | undefined) =>
        kind?.shown?.json?.includes(name) ? indented(value) : value;
      const next = orDefault(kind?.schema.attributes[name], old.get(name), now.get(name));
      return names.length > 0
        ? [line(0, "~", `${name}:`), ...names.map((each) => line(1, "~", each))]
        : settingLines(displayName(kind?.schema, name), layOut(old.get(name)), layOut(next), onlyOne);
    }),
    ...(copied ?? (kind === undefined ? [] : unseenLines(kind.schema, before, after, differing))),
    // Write-only values are never stored, so the plan can only report that they were edited.
    ...settings.flatMap((name) =>
      kind?.schema.attributes[name]?.writeOnly !== undefined &&
      edited.has(name) &&
      ![...differing, ...withheld].includes(name)
        ? [line(0, "~", `${name} (sensitive) changes`)]
        : [],
    ),
  ];
}

/**
 * Returns the line for file content that an import did not fetch. The size is omitted if the host was not read or the
 * new content is not known yet.
 */
const withheldLine = ({ decision: { contents } }: PlannedChange): Line =>
  contents === undefined
    ? line(0, "-", "(current content not shown because only the file's owner can read it)")
    : notShownLine(contents.before);

/** Returns the default value for a setting that is being unset, so that the plan shows the default instead of null. */
function orDefault(
  attribute: AttributeSchema | undefined,
  old: Value | undefined,
  now: Value | undefined,
): Value | undefined {
  if (!attribute?.observed || attribute.default === undefined || unlessNull(now) !== undefined) return now;
  const standard = fromPlain(attribute.default, attribute.type);
  return differs(old, standard) ? standard : now;
}

/** Pretty-prints a string value that contains JSON. Any other value is returned unchanged. */
function indented(value: Value | undefined): Value | undefined {
  if (typeof value?.data !== "string") return value;
  const json = tryParseJson(value.data);
  return json === undefined ? value : { ...value, data: jsonText(json, { indent: 2 }) };
}

/** Returns the names of the top-level settings that the reasons for a change refer to. */
const editedIn = ({ decision }: PlannedChange): ReadonlySet<string> =>
  new Set(
    decision.reasons.flatMap(({ paths = [] }) =>
      paths.flatMap(([first]) => (first !== undefined && "attribute" in first ? [first.attribute] : [])),
    ),
  );

const namesIn = (list: Value | undefined): readonly string[] =>
  list !== undefined && !containsHidden(list) && isElements(list.data)
    ? list.data.map((each) => String(each.data))
    : [];

/**
 * Returns the lines for a new object: its short settings on one line, followed by a preview of each multi-line setting.
 */
function newLines(change: PlannedChange, whole: boolean): readonly Line[] {
  const kind = kinds.get(change.type);
  // Computed settings are only read from the host when the object is created, so there is no value to show.
  const isFound = (name: string, value: Value): boolean =>
    isUnknown(value) && kind?.schema.attributes[name]?.computed === true;
  const named = new Set<string>(
    Object.entries(kind?.schema.attributes ?? {}).flatMap(([name, { identity }]) => (identity ? [name] : [])),
  );
  const values = settingsOf(change).flatMap((name): [string, Value][] => {
    const value = unlessNull(entriesOf(change.after).get(name));
    // Otherwise "when true" would be repeated for every step of a module that has a `when` condition.
    if (name === "when" && value?.data === true) return [];
    return value === undefined || named.has(name) || isFound(name, value) ? [] : [[name, value]];
  });
  const short: string[] = [];
  const long: Line[] = [];
  for (const [name, value] of values) {
    const text = textIn(value);
    if (isHidden(value)) short.push(`${name} (sensitive)`);
    else if (isLong(text)) long.push(...beginning(name, text!, whole));
    else short.push(`${name} ${wordsOf(value)}`);
  }
  return [...(short.length === 0 ? [] : [line(0, "+", short.join(", "))]), ...long];
}

/** Returns the lines of a multi-line command or script, which does not fit into its row. */
function textsOf(change: PlannedChange, whole: boolean): readonly Line[] {
  return ["run", "script"].flatMap((name) => {
    const value = entriesOf(change.after).get(name);
    const text = isHidden(value) ? undefined : textIn(value);
    return isLong(text?.trimEnd()) ? textLines(text!, " ", whole) : [];
  });
}

function beginning(name: string, text: string, whole: boolean): Line[] {
  const label = name === "content" ? [] : [line(0, "+", name)];
  return [...label, ...textLines(text, "+", whole).map((each) => ({ ...each, depth: label.length }))];
}

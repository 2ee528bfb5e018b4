/**
 * @module Renders a planned change as a `resource` block with its attribute diffs, in the style of an OpenTofu plan.
 */
import { listUserEdits, type PlannedChange } from "../../engine/index.ts";
import { getDriftCause } from "../../engine/json/index.ts";
import { kinds } from "../../resources/index.ts";
import type { Decision, InstancePlanAction } from "../../revision/plan-decision.ts";
import { rebuild } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { type ChangeSymbol, hiddenLine, line, type PlanOutputLine } from "./plan-line.ts";
import { type DiffStyle, diffLines, entryDiffLines, valuesDiffer } from "./value-diff.ts";
import { createLabelFormatter, getEntries, type ValueFormatter, valueLines } from "./value-lines.ts";

/** The attributes that are shown even if they are unchanged, because they identify the object. */
const identifyingAttributes: ReadonlySet<string> = new Set(["path", "name"]);

export const getActionMark = ({
  action,
  createFirst,
}: Pick<Decision, "action" | "createFirst">): ChangeSymbol => (createFirst === true ? "+/-" : marks[action]);

const marks: Record<InstancePlanAction, ChangeSymbol> = {
  none: " ",
  create: "+",
  update: "~",
  replace: "-/+",
  delete: "-",
};

/**
 * Returns the lines of the block for a change, from `~ resource "conn3x_file" "web__config" {` to the closing brace.
 */
export function renderResourceBlock(planned: PlannedChange, formatter: ValueFormatter): PlanOutputLine[] {
  const change = withoutInternalAttributes(planned);
  const { decision, before, after } = change;
  const style: DiffStyle = {
    ...formatter,
    requiresReplace: decision.requiresReplace,
    // Annotate drifted attributes only if the configuration also changed. Otherwise, the comment above the block
    // already attributes the whole change to drift.
    drifted:
      listUserEdits(change).length === 0 || decision.isRestored
        ? []
        : decision.drift.map(({ path }) => path).filter((path) => getDriftCause(change, path) === undefined),
  };
  // An instance that has only moved has no differences to show.
  if (decision.action === "none" && change.importing === undefined) return [];
  const inner =
    isNull(before) || isNull(after) || decision.action === "none"
      ? renderWholeObject(change, style)
      : changedLines(before, after, style);
  return [
    line(0, getActionMark(decision), `resource "${change.type}" "${change.name}" {`),
    ...inner,
    line(0, " ", "}"),
  ];
}

/** Removes the internal attributes of a step or handler. The author of a plain resource has written all of its settings. */
function withoutInternalAttributes(change: PlannedChange): PlannedChange {
  const schema = kinds.get(change.type)?.schema;
  if (schema === undefined || change.role === undefined) return change;
  const strip = (object: Value, own: BlockSchema): Value =>
    rebuild(object, (value, step) => {
      if (!("attribute" in step)) return strip(value, own);
      if (own.attributes[step.attribute]?.internal) return nullValue(value.type);
      const block = own.blocks[step.attribute];
      return block === undefined ? value : strip(value, block);
    });
  return { ...change, before: strip(change.before, schema), after: strip(change.after, schema) };
}

/**
 * Renders every non-null attribute of a resource that is created, imported or deleted. The `ssh` block is omitted,
 * because the same connection settings would be repeated for every resource.
 */
function renderWholeObject({ before, after, decision }: PlannedChange, style: DiffStyle): PlanOutputLine[] {
  const [object, mark] =
    decision.action === "none"
      ? ([after, " "] as const)
      : isNull(before)
        ? ([after, "+"] as const)
        : ([before, "-"] as const);
  return objectLines(object, mark, style, (name) => name !== "ssh");
}

/** Returns the lines for the non-null attributes of an object, followed by its nested blocks. */
export function objectLines(
  object: Value,
  mark: "+" | "-" | " ",
  formatter: ValueFormatter,
  shown: (name: string) => boolean = () => true,
): PlanOutputLine[] {
  const set = [...getEntries(object)]
    .filter(([name, value]) => !isNull(value) && shown(name))
    .sort(compareByName);
  const attributes = set.filter(([, value]) => !isBlock(value));
  const label = createLabelFormatter(
    attributes.map(([name]) => name),
    false,
    formatter,
  );
  const after = mark === "-" ? " -> null" : "";
  const renderAttribute = (name: string, value: Value, before: string): PlanOutputLine[] =>
    valueLines(value, { path: [{ attribute: name }], depth: 1, mark, before, after }, formatter);
  return [
    ...attributes.flatMap(([name, value]) => renderAttribute(name, value, label(name))),
    ...set
      .filter(([, value]) => isBlock(value))
      .flatMap(([name, value]) => [line(1, " ", ""), ...renderAttribute(name, value, `${name} `)]),
  ];
}

function changedLines(before: Value, after: Value, style: DiffStyle): PlanOutputLine[] {
  const [old, now] = [getEntries(before), getEntries(after)];
  const all = [...new Set([...old.keys(), ...now.keys()])].sort();
  const present = all.filter((name) => !isUnset(old.get(name)) || !isUnset(now.get(name)));
  const blocks = present.filter((name) => isBlock(now.get(name) ?? old.get(name)!));
  const attributes = present.filter((name) => !blocks.includes(name));
  const shown = attributes.filter(
    (name) => identifyingAttributes.has(name) || valuesDiffer(old.get(name), now.get(name)),
  );
  const label = createLabelFormatter(shown, false, style);
  const hidden = attributes.length - shown.length;
  return [
    ...shown.flatMap((name) => attributeLines(old.get(name), now.get(name), name, label(name), style)),
    ...(hidden === 0 ? [] : [hiddenLine(1, hidden, "attribute")]),
    ...blockDiffs(old, now, blocks, style),
  ];
}

function attributeLines(
  old: Value | undefined,
  now: Value | undefined,
  name: string,
  label: string,
  style: DiffStyle,
): PlanOutputLine[] {
  const path: Path = [{ attribute: name }];
  if (valuesDiffer(old, now)) return diffLines(old, now, { path, depth: 1, label, end: "" }, style);
  return valueLines(now!, { path, depth: 1, mark: " ", before: label, after: "" }, style);
}

function blockDiffs(
  old: ReadonlyMap<string, Value>,
  now: ReadonlyMap<string, Value>,
  blocks: readonly string[],
  style: DiffStyle,
): PlanOutputLine[] {
  const changed = blocks.filter((name) => valuesDiffer(old.get(name), now.get(name)));
  const hidden = blocks.length - changed.length;
  const lines = changed.flatMap((name) => [
    line(1, " ", ""),
    ...blockDiff(old.get(name), now.get(name), name, style),
  ]);
  return hidden === 0
    ? lines
    : [...lines, ...(lines.length === 0 ? [] : [line(1, " ", "")]), hiddenLine(1, hidden, "block")];
}

function blockDiff(
  old: Value | undefined,
  now: Value | undefined,
  name: string,
  style: DiffStyle,
): PlanOutputLine[] {
  const path: Path = [{ attribute: name }];
  if (isUnset(old) || isUnset(now))
    return diffLines(old, now, { path, depth: 1, label: `${name} `, end: "" }, style);
  return [line(1, "~", `${name} {`), ...entryDiffLines(old!, now!, path, 2, style), line(1, " ", "}")];
}

/**
 * Checks whether a value is a nested block. Conn3x schemas never use object-typed attributes, so any object value is a
 * block.
 */
const isBlock = ({ type }: Value): boolean => type.kind === "object";
const isUnset = (value: Value | undefined): boolean => value === undefined || isNull(value);
const compareByName = ([a]: readonly [string, Value], [b]: readonly [string, Value]): number =>
  a < b ? -1 : a > b ? 1 : 0;

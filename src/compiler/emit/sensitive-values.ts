/**
 * @module Passes the sensitive parts of a step's settings to the provider, which OpenTofu and Terraform do not do:
 *
 *     sensitive_values = {
 *       content = [for value in [var.pw] : nonsensitive(jsonencode(value)) if issensitive(jsonencode(value))]
 *     }
 *
 * The argument is write-only, so it is never shown or stored. `issensitive` ignores the elements of a collection, which is
 * why each value is encoded first. `nonsensitive` keeps the engine from recording the argument as sensitive in the state.
 */
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { sensitiveValuesName } from "../../values/schema/attribute-flags.ts";
import { findKind } from "../check/find-resource.ts";
import type { SensitivityTest } from "../check/may-be-sensitive.ts";
import { collectBodyExpressions } from "../lower/expressions.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { isGuardedStep, type Resource } from "../model.ts";

/** The settings that the compiler derives from other steps, and that no output can repeat. */
const derivedSettings = [
  "triggers",
  "managed",
  "loop_lock",
  "migration_scope",
  "step_address",
  "credentials",
  "drift",
];

/** The functions whose result is sensitive exactly if a part of an argument is. */
const transparentFunctions = [
  "jsonencode",
  "yamlencode",
  "templatefile",
  "format",
  "join",
  "chomp",
  "trimspace",
];

/** Builds the argument for a step or handler. Returns undefined if none of its settings can be sensitive. */
export function buildSensitiveValues(
  resource: Resource,
  mayBeSensitive: SensitivityTest,
): Attribute | undefined {
  const { address, body, forEach, range } = resource;
  const kind = findKind(address);
  // With the start of the step's own range, the argument would receive the step's comments.
  const build = buildAt({ ...range, start: range.end });
  const parts = new Map<string, Expression[]>();
  for (const item of body.items) {
    const name = item.kind === "attribute" ? item.name : (item.labels[0]?.value ?? item.type);
    const isOwn = kind?.settings[name] ?? (name === "ssh" ? undefined : kind?.schema.blocks[name]);
    // The provider already knows the settings that are always sensitive.
    if (isOwn === undefined || derivedSettings.includes(name) || kind?.settings[name]?.sensitive) continue;
    const found = listValues(item)
      .flatMap(splitValue)
      .filter((part) => mayBeSensitive(part, forEach));
    if (found.length > 0) parts.getOrInsert(name, []).push(...found);
  }
  const encoded = build.call("jsonencode", build.path("value"));
  const select = (values: readonly Expression[]) =>
    build.forTuple({
      valueName: "value",
      collection: build.tuple(values),
      value: build.call("nonsensitive", encoded),
      condition: build.call("issensitive", encoded),
    });
  if (parts.size === 0) return undefined;
  const value = build.object(Object.fromEntries([...parts].map(([name, values]) => [name, select(values)])));
  // The settings of a skipped step may be invalid. Otherwise, the setting itself reports the error.
  return build.attribute(
    sensitiveValuesName,
    isGuardedStep(resource) ? build.call("try", value, build.nullValue()) : value,
  );
}

/** The content of a `dynamic` block refers to its iterator, so only its collection can be repeated. */
const listValues = (item: Attribute | Block): readonly Expression[] =>
  item.kind === "attribute"
    ? [item.expression]
    : item.type === "dynamic"
      ? [findAttribute(item.body, "for_each")!.expression]
      : collectBodyExpressions(item.body);

/** Splits an expression into parts, of which one is sensitive exactly if the whole value is. */
function splitValue(node: Expression): readonly Expression[] {
  if (node.kind === "tuple") return node.items.flatMap(splitValue);
  if (node.kind === "object")
    return node.items.flatMap(({ key, value }) =>
      [...(key.kind === "variable" ? [] : [key]), value].flatMap(splitValue),
    );
  if (node.kind === "call" && transparentFunctions.includes(node.name)) return node.args.flatMap(splitValue);
  if (
    node.kind === "template" &&
    node.parts.every(({ kind }) => kind === "literal" || kind === "interpolation")
  )
    return node.parts.flatMap((part) => (part.kind === "interpolation" ? splitValue(part.expression) : []));
  return [node];
}

/**
 * @module A setting that a step's `ignore_changes` names is also put into its `drift { ignore }`. An engine hands the provider
 * the host's value as if it were configured: without this, a change by hand would look like an edit, and handlers would run.
 */
import type { Attribute, Block, Expression } from "../../lang/hcl/tree.ts";
import { ownableSettings } from "../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { buildAt } from "./build.ts";

/** @returns the step's `drift` block with these settings; `drift` itself where there are none */
export function withIgnoredSettings(
  drift: Block | undefined,
  lifecycle: Block | undefined,
  schema: BlockSchema,
): Block | undefined {
  const ignoreChanges = findAttribute(lifecycle, "ignore_changes")?.expression;
  if (ignoreChanges === undefined || schema.blocks.drift === undefined) return drift;
  // To an engine a write-only setting never has a change that could be ignored.
  const names = ownableSettings(schema).filter(
    (name) => isIgnored(name, ignoreChanges) && schema.attributes[name]!.writeOnly === undefined,
  );
  if (names.length === 0) return drift;
  const own = findAttribute(drift, "ignore");
  const build = buildAt(own?.expression ?? ignoreChanges);
  const added = build.tuple(names.map(build.string));
  const ignore =
    own === undefined
      ? added
      : build.call("setunion", build.call("coalesce", own.expression, build.tuple([])), added);
  const others = drift?.body.items.filter((item) => item !== own) ?? [];
  return build.block("drift", [...others, build.attribute("ignore", ignore)]);
}

const findAttribute = (block: Block | undefined, name: string): Attribute | undefined =>
  block?.body.items.find((item): item is Attribute => item.kind === "attribute" && item.name === name);

const isBareName = (expression: Expression, word: string): boolean =>
  expression.kind === "variable" && expression.name === word;

/** Whether the whole setting is ignored, and not just an element of it. */
const isIgnored = (name: string, ignoreChanges: Expression): boolean =>
  ignoreChanges.kind === "tuple"
    ? ignoreChanges.items.some((item) => isBareName(item, name))
    : isBareName(ignoreChanges, "all");

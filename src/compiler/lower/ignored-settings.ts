/**
 * @module Adds the settings in a step's `ignore_changes` to its `drift { ignore }` list. For an ignored setting, the
 * engine passes the host's value to the provider as if it were configured. A manual change on the host would otherwise
 * be mistaken for a configuration change and trigger handlers.
 */
import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { ignorableSettings } from "../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { buildAt } from "./syntax-builder.ts";

/**
 * Adds the settings in a step's `lifecycle.ignore_changes` to the `ignore` list of its `drift` block, and returns that
 * block.
 */
export function withIgnoredSettings(
  drift: Block | undefined,
  lifecycle: Block | undefined,
  schema: BlockSchema,
): Block | undefined {
  const ignoreChanges = findAttribute(lifecycle?.body, "ignore_changes")?.expression;
  if (ignoreChanges === undefined || schema.blocks.drift === undefined) return drift;
  // Skip write-only settings. The engine does not compare their values, so `ignore_changes` does not affect them.
  const names = ignorableSettings(schema).filter(
    (name) => isIgnored(name, ignoreChanges) && schema.attributes[name]!.writeOnly === undefined,
  );
  if (names.length === 0) return drift;
  const own = findAttribute(drift?.body, "ignore");
  const build = buildAt(own?.expression ?? ignoreChanges);
  const added = build.tuple(names.map(build.string));
  const ignore =
    own === undefined
      ? added
      : build.call("setunion", build.call("coalesce", own.expression, build.tuple([])), added);
  const others = drift?.body.items.filter((item) => item !== own) ?? [];
  return build.block("drift", [...others, build.attribute("ignore", ignore)]);
}

const isBareName = (expression: Expression, word: string): boolean =>
  expression.kind === "variable" && expression.name === word;

/** Checks whether `ignore_changes` covers a whole setting rather than only one of its elements. */
const isIgnored = (name: string, ignoreChanges: Expression): boolean =>
  ignoreChanges.kind === "tuple"
    ? ignoreChanges.items.some((item) => isBareName(item, name))
    : isBareName(ignoreChanges, "all");

/** @module Rejects random values that the shards of a fleet would have to share. */

import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { forEachSubexpression, noBoundNames } from "../../../lang/hcl/subexpressions.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../../values/memoize.ts";

/**
 * Returns an error for each call of `uuid()` in a local value, a module argument or a module output, if the configuration
 * has a `fleet` block. One process evaluates such a value once, but a sharded run does so in every shard and stage.
 */
export const checkRandomValues = memoize((root: Configuration): readonly Diagnostic[] => {
  if (root.fleet === undefined) return [];
  const calls = new Map<string, Expression>();
  const visit = (expression: Expression): void => {
    if (expression.kind === "call" && /^(core::)?uuid$/.test(expression.name))
      calls.set(`${expression.file.name}:${expression.start}`, expression);
    forEachSubexpression(expression, noBoundNames, visit);
  };
  const configurations = new Set([root]);
  for (const configuration of configurations) {
    const { locals, outputs, modules } = configuration;
    for (const { expression } of locals.values()) visit(expression);
    if (configuration !== root) for (const { expression } of outputs.values()) visit(expression);
    for (const call of modules.values()) {
      for (const input of call.inputs.values()) visit(input);
      if (call.configuration !== undefined) configurations.add(call.configuration);
    }
  }
  return [...calls.values()].map((range) =>
    errorDiagnostic(
      "unsupported-in-fleet",
      "Unsupported in a sharded configuration",
      "With a fleet block, uuid() cannot be used in a local value, a module argument or a module output, because each shard and stage would get a different result. Pass the value in an input variable, or call uuid() directly in the step that needs it.",
      { range },
    ),
  );
});

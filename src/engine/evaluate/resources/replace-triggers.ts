/**
 * @module Parses `replace_triggered_by`, which lists the resources, instances and attributes whose changes force a
 * replacement.
 */

import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { Path } from "../../../values/path.ts";
import { literalSteps, type TraversalStep, toTraversal } from "../names/traversal.ts";

/** One element of a `replace_triggered_by` list. */
export interface ReplaceTrigger {
  /** The address of the referenced resource. */
  readonly resource: string;
  /** The instance key expression, or undefined if the reference covers the whole resource. */
  readonly key: Expression | undefined;
  /**
   * The path of the referenced attribute. If it is empty, any update or replacement of the referenced instance triggers
   * the replacement.
   */
  readonly path: Path;
  readonly expression: Expression;
}

/**
 * Parses a `replace_triggered_by` list and reports its invalid elements.
 *
 * @param addresses the addresses of all resources in the module
 */
export function readTriggers(
  expression: Expression,
  addresses: ReadonlySet<string>,
  report: DiagnosticCallback,
): readonly ReplaceTrigger[] {
  if (expression.kind !== "tuple") {
    report(
      invalidTriggerError(
        expression,
        "The value must be a list of references, such as [step.config.revision] or [conn3x_file.a].",
      ),
    );
    return [];
  }
  return expression.items.flatMap((item) => {
    const trigger = readTrigger(item, addresses);
    if (typeof trigger !== "string") return [trigger];
    report(invalidTriggerError(item, trigger));
    return [];
  });
}

/** Parses one element of `replace_triggered_by`, or returns an error message if the element is invalid. */
function readTrigger(expression: Expression, addresses: ReadonlySet<string>): ReplaceTrigger | string {
  const traversal = toTraversal(expression);
  const [first, ...rest] = traversal?.steps ?? [];
  if (traversal === undefined || first === undefined || !("name" in first)) return triggerSyntaxHint;
  if (nonResourceRoots.has(traversal.root)) return triggerSyntaxHint;
  const resource = `${traversal.root}.${first.name}`;
  if (!addresses.has(resource)) return `The resource ${resource} is not declared. ${triggerSyntaxHint}`;
  const { key, steps } = splitInstanceKey(rest);
  const path = literalSteps(steps);
  return path === undefined
    ? "An index that follows an attribute name must be a literal number or string."
    : { resource, key, path, expression };
}

/** The reference prefixes that never refer to a managed resource, such as `var` in `var.region`. */
const nonResourceRoots = new Set([
  "each",
  "count",
  "var",
  "local",
  "module",
  "data",
  "path",
  "self",
  "terraform",
]);

const triggerSyntaxHint =
  "Each element must refer to a resource in this configuration, or to one of its instances or attributes. Variables, local values and function calls are not allowed.";

function splitInstanceKey(steps: readonly TraversalStep[]) {
  const [first, ...rest] = steps;
  return first !== undefined && "key" in first ? { key: first.key, steps: rest } : { key: undefined, steps };
}

const invalidTriggerError = (range: Expression, detail: string): Diagnostic =>
  errorDiagnostic("invalid-replace-trigger", 'Invalid "replace_triggered_by" argument', detail, { range });

/**
 * @module Parses traversals, which are expressions that only select a value by path, such as `network[0].name` or
 * `conn3x_file.web__a[each.key].revision`.
 */

import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { InstanceKey } from "../../../values/address.ts";
import type { Path, PathStep } from "../../../values/path.ts";

/** One segment of a reference such as `network[0].name`: either an attribute name or an index expression. */
export type TraversalStep = { readonly name: string } | { readonly key: Expression };

export interface Traversal {
  readonly root: string;
  readonly steps: readonly TraversalStep[];
}

/**
 * Splits a reference such as `network[0].name` into its root name and segments. Returns undefined for other
 * expressions.
 */
export function toTraversal(expression: Expression): Traversal | undefined {
  const steps: TraversalStep[] = [];
  let at = expression;
  for (;;) {
    switch (at.kind) {
      case "variable":
        return { root: at.name, steps: steps.reverse() };
      case "attributeAccess":
        steps.push({ name: at.name });
        at = at.object;
        break;
      case "index":
        steps.push({ key: at.key });
        at = at.collection;
        break;
      default:
        return undefined;
    }
  }
}

/**
 * Converts a reference such as `network[0].name` to an attribute path. Returns undefined for other expressions, or if
 * an index is not a literal.
 */
export function literalPath(expression: Expression): Path | undefined {
  const traversal = toTraversal(expression);
  if (traversal === undefined) return undefined;
  const steps = literalSteps(traversal.steps);
  return steps && [{ attribute: traversal.root }, ...steps];
}

/**
 * Converts the segments of a reference, such as `[0].name`, to an attribute path. Returns undefined if an index is not
 * a literal.
 */
export function literalSteps(steps: readonly TraversalStep[]): Path | undefined {
  const path = steps.map(literalStep);
  return path.every((step) => step !== undefined) ? path : undefined;
}

function literalStep(step: TraversalStep): PathStep | undefined {
  if ("name" in step) return { attribute: step.name };
  const { key } = step;
  if (key.kind === "number" && /^\d+$/.test(key.text)) return { index: Number(key.text) };
  if (key.kind !== "template") return undefined;
  const [part, ...more] = key.parts;
  if (part === undefined) return { key: "" };
  return part.kind === "literal" && more.length === 0 ? { key: part.value } : undefined;
}

/**
 * Converts the index in a reference such as `a.b[0]` or `a.b["x"]` to an instance key. Returns undefined if it is not a
 * valid key for the block's `count` or `for_each`.
 */
export function instanceKeyFromStep(shape: "count" | "each", step: PathStep | undefined): InstanceKey {
  if (step === undefined) return undefined;
  if (shape === "count") return "index" in step ? step.index : undefined;
  if ("index" in step) return String(step.index);
  return "key" in step ? step.key : step.attribute;
}

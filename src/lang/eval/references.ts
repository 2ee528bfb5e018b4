/** @module Finds the references in an expression without evaluating it. */
import type { SourceRange } from "../../diagnostics/source.ts";
import type { PathStep } from "../../values/path.ts";
import { forEachSubexpression, type LoopVariableNames, noBoundNames } from "../hcl/subexpressions.ts";
import type { Expression } from "../hcl/syntax-tree.ts";

/**
 * A reference to a name that is defined outside the expression, together with the attributes and keys that follow it,
 * as in `var.a["b"][0]`.
 */
export interface ExpressionReference {
  readonly root: string;
  /**
   * The attribute names and literal keys up to the first computed key. For `module.a[each.key].b`, this is only `a`.
   */
  readonly steps: readonly PathStep[];
  /**
   * The rest of the reference, starting at the first key that is not a literal. Such keys are stored as undefined, so
   * `module.a[each.key].b` gives `[undefined, b]`.
   */
  readonly remainingSteps?: readonly (PathStep | undefined)[];
  /** The source location of the reference, up to its first computed key. */
  readonly range: SourceRange;
}

/**
 * Returns all references in an expression in source order. References inside index keys are included, but the variables
 * of a `for` are not.
 */
export function findReferences(expression: Expression): readonly ExpressionReference[] {
  const found: ExpressionReference[] = [];
  visit(expression, noBoundNames, found);
  return found.sort((a, b) => a.range.start - b.range.start);
}

function visit(expression: Expression, bound: LoopVariableNames, found: ExpressionReference[]): void {
  if (expression.kind === "variable" || expression.kind === "attributeAccess" || expression.kind === "index")
    visitTraversal(expression, bound, found);
  else forEachSubexpression(expression, bound, (part, inner) => visit(part, inner, found));
}

/** Records the reference for a chain of attribute and index accesses, and any references inside its keys. */
function visitTraversal(
  expression: Expression,
  bound: LoopVariableNames,
  found: ExpressionReference[],
): void {
  const steps: { readonly step: PathStep | undefined; readonly end: number }[] = [];
  let base = expression;
  while (base.kind === "attributeAccess" || base.kind === "index") {
    if (base.kind === "index") {
      visit(base.key, bound, found);
      steps.unshift({ step: literalKey(base.key), end: base.end });
      base = base.collection;
    } else {
      steps.unshift({ step: { attribute: base.name }, end: base.end });
      base = base.object;
    }
  }
  if (base.kind !== "variable") {
    visit(base, bound, found);
    return;
  }
  if (bound.has(base.name)) return;
  const firstComputed = steps.findIndex(({ step }) => step === undefined);
  const known = firstComputed === -1 ? steps : steps.slice(0, firstComputed);
  found.push({
    root: base.name,
    steps: known.map(({ step }) => step!),
    ...(firstComputed === -1 ? {} : { remainingSteps: steps.slice(firstComputed).map(({ step }) => step) }),
    range: { file: base.file, start: base.start, end: known.at(-1)?.end ?? base.end },
  });
}

function literalKey(key: Expression): PathStep | undefined {
  if (key.kind === "number") return /^\d+$/.test(key.text) ? { index: Number(key.text) } : undefined;
  if (key.kind !== "template" || key.parts.length > 1) return undefined;
  const [part] = key.parts;
  if (part === undefined) return { key: "" };
  return part.kind === "literal" ? { key: part.value } : undefined;
}

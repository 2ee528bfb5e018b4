/** @module The places where a name is written, and the reading of references such as `module.web["a"].port`. */
import { literalString } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { forEachSubexpression, noBoundNames } from "../../../lang/hcl/subexpressions.ts";
import type { Block, Expression } from "../../../lang/hcl/syntax-tree.ts";
import { type Target, unquote } from "./declarations.ts";

export interface Occurrence {
  readonly target: Target;
  /** The name without quotes. In a generated name such as `web__config`, only the target's part. */
  readonly range: SourceRange;
  /**
   * An `argument` sets a variable in a `module` block. A `move` is the destination of a top-level `moved` block, which
   * keeps the old name in a rename. A `guess` is a string that a test may use as the name of a step or handler.
   */
  readonly role: "declaration" | "reference" | "argument" | "move" | "guess";
  /** For an element of `notify`, the notifying block and its circuit. */
  readonly notifier?: { readonly member: Block; readonly circuit: Block };
  /** For a handler that a module exposes, the call of that module. */
  readonly call?: Target;
}

/** One part of a reference. The name of a computed index is empty. */
export interface Segment {
  readonly name: string;
  readonly range: SourceRange;
  readonly isIndex: boolean;
}

export const sliceRange = ({ file, start }: SourceRange, offset: number, length: number): SourceRange => ({
  file,
  start: start + offset,
  end: start + offset + length,
});

/**
 * Visits an expression and all expressions in it. A reference is visited once as a whole, with its segments, unless
 * it starts with the variable of a `for`. Other expressions have no segments.
 */
export function visitReferences(
  root: Expression,
  visit: (expression: Expression, segments: readonly Segment[]) => void,
): void {
  // A long chain of operators or attributes is a deep tree, so recursion could overflow the stack.
  const pending = [{ expression: root, bound: noBoundNames, isInner: false }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { expression, bound, isInner } = next;
    if (!isInner) {
      const segments = readSegments(expression);
      visit(expression, bound.has(segments[0]?.name ?? "") ? [] : segments);
    }
    forEachSubexpression(expression, bound, (part, inner) =>
      pending.push({
        expression: part,
        bound: inner,
        isInner: part === getOperand(expression) && isAccess(part),
      }),
    );
  }
}

function getOperand(expression: Expression): Expression | undefined {
  if (expression.kind === "attributeAccess") return expression.object;
  if (expression.kind === "index") return expression.collection;
  if (expression.kind === "parentheses") return expression.inner;
  return expression.kind === "splat" ? expression.source : undefined;
}

const isAccess = (expression: Expression): boolean =>
  expression.kind === "variable" || getOperand(expression) !== undefined;

/** Splits a reference into its parts. Returns an empty list for any other expression. */
export function readSegments(expression: Expression): readonly Segment[] {
  const reversed: Segment[] = [];
  for (let node: Expression | undefined = expression; node !== undefined; node = getOperand(node)) {
    if (node.kind === "variable")
      return [{ name: node.name, range: node, isIndex: false }, ...reversed.reverse()];
    if (node.kind === "attributeAccess")
      reversed.push({ name: node.name, range: node.nameRange, isIndex: false });
    if (node.kind === "index")
      reversed.push({ name: literalString(node.key) ?? "", range: unquote(node.key), isIndex: true });
    if (node.kind === "splat") reversed.push({ name: "", range: node, isIndex: true });
  }
  return [];
}

import type { SourceRange } from "../../diagnostics/source.ts";
import { forEachSubexpression, type LoopVariableNames, noBoundNames } from "../../lang/hcl/subexpressions.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import type { Cursor } from "./workspace.ts";

/** The syntax nodes that contain a cursor. Each list starts with the outermost node. */
export interface SyntaxPath {
  readonly blocks: readonly Block[];
  readonly attribute: Attribute | undefined;
  readonly expressions: readonly Expression[];
  /** The variables of the enclosing `for` expressions. */
  readonly bound: LoopVariableNames;
}

/** A cursor at the end of a node is still in it, because that is where the user types. */
export const touches = ({ start, end }: SourceRange, offset: number): boolean =>
  start <= offset && offset <= end;

export function findSyntaxPath({ document, offset }: Cursor): SyntaxPath {
  const blocks: Block[] = [];
  const findItem = () => (blocks.at(-1) ?? document).body.items.find((one) => touches(one, offset));
  let item = findItem();
  for (; item?.kind === "block"; item = findItem()) blocks.push(item);
  const expressions: Expression[] = [];
  let bound = noBoundNames;
  const enter = (expression: Expression, names: LoopVariableNames, depth: number): void => {
    if (expressions.length > depth || !touches(expression, offset)) return;
    expressions.push(expression);
    bound = names;
    forEachSubexpression(expression, names, (part, inner) => enter(part, inner, depth + 1));
  };
  if (item !== undefined) enter(item.expression, noBoundNames, 0);
  return { blocks, attribute: item, expressions, bound };
}

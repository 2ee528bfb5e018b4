/**
 * @module Carries the comments of a `circuit` block over to the blocks that it compiles to. A comment is printed above
 * the argument or object attribute that it describes. If that has no counterpart in the output, the comment moves to
 * the closest enclosing element that has one.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Comment } from "../../lang/hcl/parse/parse.ts";
import type { Attribute, Block, Expression, ObjectItem } from "../../lang/hcl/syntax-tree.ts";
import { splitCircuitLocalName } from "../generated-names.ts";
import { rewriteExpression, visitExpression } from "../lower/rewrite-expression.ts";

/** Identifies an element of the source, and the generated elements that have its source range. */
type Anchor = string;

const blockAnchor = ({ start }: SourceRange): Anchor => `block ${start}`;
const attributeAnchor = ({ name, expression }: Pick<Attribute, "name" | "expression">): Anchor =>
  `attribute ${splitCircuitLocalName(name)?.local ?? name} ${expression.start}`;
const itemAnchor = ({ key }: ObjectItem): Anchor => `item ${key.start} ${key.end}`;

/**
 * Returns the compiled blocks with the comments of their `circuit` block attached.
 *
 * @param comments all comments of the source file
 * @returns the blocks, and the comments that belong to the circuit as a whole
 */
export function attachComments(
  circuit: Block,
  compiled: readonly Block[],
  comments: readonly Comment[],
): { readonly blocks: readonly Block[]; readonly general: readonly string[] } {
  const inside = comments.filter((comment) => contains(circuit, comment));
  if (inside.length === 0) return { blocks: compiled, general: [] };
  const available = new Set<Anchor>();
  for (const block of compiled) annotateBlock(block, (anchor) => void available.add(anchor));
  const byAnchor = new Map<Anchor | undefined, string[]>();
  for (const comment of inside) {
    const anchor = findAnchors(circuit, comment).find((one) => available.has(one));
    byAnchor.getOrInsert(anchor, []).push(comment.text.trimEnd());
  }
  // Several generated elements can come from one source element. Only the first receives the comments.
  const take: CommentLookup = (anchor) => {
    const found = byAnchor.get(anchor);
    byAnchor.delete(anchor);
    return found;
  };
  return {
    blocks: compiled.map((block) => annotateBlock(block, take)),
    general: byAnchor.get(undefined) ?? [],
  };
}

const contains = (outer: SourceRange, inner: SourceRange): boolean =>
  outer.start <= inner.start && inner.end <= outer.end;

/** Lists the elements inside a block that a comment may be attached to, innermost first. */
function findAnchors({ body }: Block, comment: Comment): readonly Anchor[] {
  const item = findDescribed(body.items, (one) => one, comment);
  if (item === undefined) return [];
  if (item.kind === "block")
    return [...(contains(item, comment) ? findAnchors(item, comment) : []), blockAnchor(item)];
  const anchors = [attributeAnchor(item), blockAnchor(item.expression)];
  visitExpression(item.expression, (node) => {
    if (node.kind !== "object" || !contains(node, comment)) return;
    const entry = findDescribed(node.items, ({ key, value }) => ({ ...key, end: value.end }), comment);
    if (entry !== undefined) anchors.unshift(itemAnchor(entry));
  });
  return anchors;
}

/** Returns the element that contains a comment or ends on its line, or else the next element. */
function findDescribed<Element>(
  elements: readonly Element[],
  getRange: (element: Element) => SourceRange,
  { file, start }: Comment,
): Element | undefined {
  const line = file.lineOf(start);
  const previous = elements.findLast((element) => getRange(element).end <= start);
  if (previous !== undefined && file.lineOf(getRange(previous).end) === line) return previous;
  return elements.find((element) => getRange(element).end > start);
}

type CommentLookup = (anchor: Anchor) => readonly string[] | undefined;

function annotateBlock(block: Block, lookUp: CommentLookup): Block {
  const comments = lookUp(blockAnchor(block));
  const items = block.body.items.map((item) =>
    item.kind === "block"
      ? annotateBlock(item, lookUp)
      : {
          ...item,
          comments: lookUp(attributeAnchor(item)),
          expression: annotateExpression(item.expression, lookUp),
        },
  );
  return { ...block, comments, body: { ...block.body, items } };
}

/** Returns the comments of an argument that has become an object attribute, as the settings of an `ssh` block do. */
const lookUpSetting = ({ key, value }: ObjectItem, lookUp: CommentLookup) =>
  key.kind === "variable" ? lookUp(attributeAnchor({ name: key.name, expression: value })) : undefined;

const annotateExpression = (expression: Expression, lookUp: CommentLookup): Expression =>
  rewriteExpression(expression, (node) => {
    if (node.kind === "meant") return annotateExpression(node.written, lookUp);
    // Line breaks inside a template would change its layout, so its comments move to the enclosing element.
    if (node.kind === "template") return node;
    if (node.kind !== "object") return undefined;
    const items = node.items.map((item) => ({
      key: item.key,
      comments: lookUp(itemAnchor(item)) ?? lookUpSetting(item, lookUp),
      value: annotateExpression(item.value, lookUp),
    }));
    return { ...node, items };
  });

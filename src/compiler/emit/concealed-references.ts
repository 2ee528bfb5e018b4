/**
 * @module Rewrites references to concealed attributes, such as a file's `sha256`, for OpenTofu and Terraform.
 *
 * These engines treat a concealed attribute as sensitive in every instance. The rewritten reference is sensitive only
 * if a setting that the attribute is derived from is sensitive, as in the embedded engine. It can therefore still be
 * used in an output or in `for_each`:
 *
 *     [for v in [conn3x_file.a] : [v.content, v.source] == [] ? null : nonsensitive(v.sha256)][0]
 *
 * The comparison is always false. Its result inherits the sensitivity of the settings and passes it on to the value.
 *
 * The same pass wraps the calls that decrypt files in `sensitive`, and rewrites those that read a vaulted inventory.
 */

import { printExpression } from "../../lang/hcl/print/print.ts";
import type {
  AttributeAccess,
  Block,
  Expression,
  ForExpression,
  SplatExpression,
} from "../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../resources/index.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { wrapDecryptionCall } from "./decryption-calls.ts";
import { rewriteInventoryCall } from "./inventory-calls.ts";

/** The resource type of each `for` variable that holds instances. Other `for` variables map to undefined. */
type LoopVariableTypes = ReadonlyMap<string, string | undefined>;

/** Receives each outermost reference that was rewritten. */
type RewriteListener = (original: Expression, rewritten: Expression) => void;

/** Returns a copy of a block in which the references to concealed attributes are rewritten. */
export function rewriteConcealedReferences(block: Block, listener?: RewriteListener): Block {
  const items = block.body.items.map((item) => {
    if (item.kind === "block") return rewriteConcealedReferences(item, listener);
    // This argument accepts only plain references.
    if (item.name === "replace_triggered_by") return item;
    return { ...item, expression: rewrite(item.expression, new Map(), listener) };
  });
  return { ...block, body: { ...block.body, items } };
}

/** Returns the source text of a block with its references rewritten. Comments and layout are preserved. */
export function rewriteConcealedReferencesInText(block: Block): string {
  const edits: [original: Expression, rewritten: Expression][] = [];
  rewriteConcealedReferences(block, (...edit) => edits.push(edit));
  const { text } = block.file;
  let written = "";
  let from = block.start;
  for (const [{ start, end }, rewritten] of edits.sort(([a], [b]) => a.start - b.start)) {
    written += text.slice(from, start) + printExpression(rewritten);
    from = end;
  }
  return written + text.slice(from, block.end);
}

function rewrite(expression: Expression, outer: LoopVariableTypes, listener?: RewriteListener): Expression {
  return rewriteExpression(expression, (node, bound) => {
    if (
      node.kind !== "for" &&
      node.kind !== "attributeAccess" &&
      node.kind !== "splat" &&
      node.kind !== "call"
    )
      return undefined;
    const types = new Map(outer);
    for (const name of bound) types.set(name, undefined);
    if (node.kind === "for") return rewriteFor(node, types, listener);
    const rewritten =
      node.kind === "call"
        ? (wrapDecryptionCall(node, (argument) => rewrite(argument, types)) ??
          rewriteInventoryCall(node, (argument) => rewrite(argument, types)))
        : node.kind === "splat"
          ? rewriteSplat(node, types)
          : rewriteAccess(node, types);
    if (rewritten !== undefined) listener?.(node, rewritten);
    return rewritten;
  });
}

function rewriteFor(node: ForExpression, types: LoopVariableTypes, listener?: RewriteListener): Expression {
  const inner = addLoopVariables(node, types);
  return {
    ...node,
    collection: rewrite(node.collection, types, listener),
    key: node.key && rewrite(node.key, inner, listener),
    value: rewrite(node.value, inner, listener),
    condition: node.condition && rewrite(node.condition, inner, listener),
  };
}

function rewriteAccess(node: AttributeAccess, types: LoopVariableTypes): Expression | undefined {
  const attribute = kinds.get(findResourceType(node.object, types) ?? "")?.schema.attributes[node.name];
  if (!attribute?.concealed) return undefined;
  const build = buildAt(node);
  const { follows = [], reveals = [] } = attribute;
  const settings = build.tuple([...follows, ...reveals].map((name) => build.path("v", name)));
  const value = build.conditional(
    build.equal(settings, build.tuple([])),
    build.nullValue(),
    build.call("nonsensitive", build.path("v", node.name)),
  );
  const collection = build.tuple([rewrite(node.object, types)]);
  return build.index(build.forTuple({ valueName: "v", collection, value }), build.number(0));
}

function rewriteSplat(node: SplatExpression, types: LoopVariableTypes): Expression | undefined {
  const loop = convertSplatToFor(node);
  if (loop === undefined || !kinds.has(findResourceType(node.source, types) ?? "")) return undefined;
  let isConcealed = false;
  const value = rewrite(loop.value, addLoopVariables(loop, types), () => {
    isConcealed = true;
  });
  return isConcealed ? { ...loop, collection: rewrite(loop.collection, types), value } : undefined;
}

/** Converts `a[*].b` to `[for x in a[*] : x.b]`. Returns undefined if the splat has no steps or a nested splat. */
function convertSplatToFor(node: SplatExpression): ForExpression | undefined {
  if (node.steps.length === 0) return undefined;
  const build = buildAt(node);
  const valueName = "conn3x_instance";
  let value: Expression = build.path(valueName);
  for (const step of node.steps) {
    if (step.kind === "splat") return undefined;
    value =
      step.kind === "index"
        ? build.index(value, step.key)
        : { ...step, kind: "attributeAccess", nameRange: step, object: value };
  }
  const collection: Expression = { ...node, form: "full", steps: [] };
  return build.forTuple({ valueName, collection, value }) as ForExpression;
}

function addLoopVariables(node: ForExpression, types: LoopVariableTypes): LoopVariableTypes {
  const inner = new Map(types).set(node.valueName, findResourceType(node.collection, types));
  return node.keyName === undefined ? inner : inner.set(node.keyName, undefined);
}

/** Returns the type of the instance or instances that an expression selects, if its syntax shows the type. */
function findResourceType(node: Expression, types: LoopVariableTypes): string | undefined {
  switch (node.kind) {
    case "variable":
      return types.get(node.name);
    case "attributeAccess": {
      const { object } = node;
      if (object.kind === "variable" && !types.has(object.name)) return object.name;
      // An attribute of a resource with `for_each` is an instance, as in `conn3x_file.a.web1`.
      const type = findResourceType(object, types);
      const schema = kinds.get(type ?? "")?.schema;
      return (schema?.attributes[node.name] ?? schema?.blocks[node.name]) ? undefined : type;
    }
    case "index":
      return findResourceType(node.collection, types);
    case "parentheses":
      return findResourceType(node.inner, types);
    case "meant":
      return findResourceType(node.written, types);
    case "for":
      return findResourceType(node.value, addLoopVariables(node, types));
    case "splat": {
      const elements = node.steps.length === 0 ? node.source : convertSplatToFor(node);
      return elements && findResourceType(elements, types);
    }
    case "call":
      return ["values", "one"].includes(node.name) && node.args[0]
        ? findResourceType(node.args[0], types)
        : undefined;
    default:
      return undefined;
  }
}

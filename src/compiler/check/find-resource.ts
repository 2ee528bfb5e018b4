/** @module Finds the resource whose instances an expression selects, also through loops and splats. */
import type { Expression, ForExpression, SplatExpression } from "../../lang/hcl/syntax-tree.ts";
import { dataSources, kinds } from "../../resources/index.ts";
import { buildAt } from "../lower/syntax-builder.ts";

/** The resource address of each `for` variable that holds instances. Other `for` variables map to undefined. */
export type LoopVariableResources = ReadonlyMap<string, string | undefined>;

/** Returns the built-in kind of a resource address such as `conn3x_file.web__config`. */
export const findKind = (address: string | undefined) => kinds.get(address?.split(".")[0] ?? "");

/** Converts `a[*].b` to `[for x in a[*] : x.b]`. Returns undefined if the splat has no steps or a nested splat. */
export function convertSplatToFor(node: SplatExpression): ForExpression | undefined {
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

export function addLoopVariables(node: ForExpression, loops: LoopVariableResources): LoopVariableResources {
  const inner = new Map(loops).set(node.valueName, findResource(node.collection, loops));
  return node.keyName === undefined ? inner : inner.set(node.keyName, undefined);
}

/** Returns the address of the resource whose instances an expression selects, if its syntax shows the resource. */
export function findResource(node: Expression, loops: LoopVariableResources): string | undefined {
  switch (node.kind) {
    case "variable":
      return loops.get(node.name);
    case "attributeAccess": {
      const { object } = node;
      if (object.kind === "variable" && !loops.has(object.name)) return `${object.name}.${node.name}`;
      // An attribute of a resource with `for_each` is an instance, as in `conn3x_file.a.web1`.
      const address = findResource(object, loops);
      if (address !== undefined && /^data\.\w+$/.test(address)) return `${address}.${node.name}`;
      const schema = (findKind(address) ?? dataSources.get(/^data\.(\w+)/.exec(address ?? "")?.[1] ?? ""))
        ?.schema;
      return (schema?.attributes[node.name] ?? schema?.blocks[node.name]) ? undefined : address;
    }
    case "index":
      return findResource(node.collection, loops);
    case "parentheses":
      return findResource(node.inner, loops);
    case "meant":
      return findResource(node.written, loops);
    case "for":
      return findResource(node.value, addLoopVariables(node, loops));
    case "splat": {
      const elements = node.steps.length === 0 ? node.source : convertSplatToFor(node);
      return elements && findResource(elements, loops);
    }
    case "call":
      return ["values", "one"].includes(node.name) && node.args[0]
        ? findResource(node.args[0], loops)
        : undefined;
    default:
      return undefined;
  }
}

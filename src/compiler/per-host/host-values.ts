/**
 * @module Finds and rewrites the references to a module's per-host values. These are the variables that the caller sets
 * separately for each host, and the local values and outputs of nested modules that are derived from them.
 */
import type { LoopVariableNames } from "../../lang/hcl/subexpressions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";

/** The values of a module that are maps by host name, although the module's author wrote them as single values. */
export interface ModuleHostValues {
  readonly variables: ReadonlySet<string>;
  readonly locals: ReadonlySet<string>;
  /** The affected outputs of nested modules, keyed by the compiled name of the call, such as `app__redis`. */
  readonly calls: ReadonlyMap<string, CallHostOutputs>;
}

export interface CallHostOutputs {
  readonly outputs: readonly string[];
  readonly hasForEach: boolean;
  /** Whether the call sets `run_once`, so that each map has a single entry that all hosts share. */
  readonly runOnce: boolean;
}

/**
 * The attribute that holds the value in each entry of a per-host variable. The entries are objects so that
 * `optional(TYPE, DEFAULT)` can replace a null value with the variable's default.
 */
export const hostEntryAttribute = "value";

/** Builds the name of the current host at a position where the given `for` variables are in scope. */
export type HostNameBuilder = (at: Expression, bound: LoopVariableNames) => Expression;

/** Returns the root and the name of a reference such as `var.port` or `var["port"]`, or undefined for other nodes. */
export function readNamedReference(
  node: Expression,
  bound: LoopVariableNames,
): { readonly root: string; readonly name: string } | undefined {
  const { object, name } = splitAccess(node) ?? {};
  if (object?.kind !== "variable" || name === undefined || bound.has(object.name)) return undefined;
  return { root: object.name, name };
}

/** Splits `a.b` or `a[b]` into the object and the name. The name is undefined if the key is computed. */
const splitAccess = (node: Expression) =>
  node.kind === "attributeAccess"
    ? { object: node.object, name: node.name }
    : node.kind === "index"
      ? { object: node.collection, name: literalString(node.key) }
      : undefined;

/** Rewrites each reference to a per-host value so that it selects the entry of the current host. */
export function selectHostValues(
  expression: Expression,
  values: ModuleHostValues,
  hostName: HostNameBuilder,
  outer?: LoopVariableNames,
): Expression {
  const replace = (node: Expression, bound: LoopVariableNames): Expression | undefined => {
    const build = buildAt(node);
    const { root, name = "" } = readNamedReference(node, bound) ?? {};
    if (root === "local" && values.locals.has(name)) return build.index(node, hostName(node, bound));
    if (root === "var" && values.variables.has(name))
      return build.attributeOf(build.index(node, hostName(node, bound)), hostEntryAttribute);
    return selectModuleOutputs(node, values, hostName, bound);
  };
  return rewriteExpression(expression, replace, outer);
}

/** Checks whether an expression refers directly to a per-host value. */
export function usesHostValues(expression: Expression, values: ModuleHostValues): boolean {
  let found = false;
  selectHostValues(expression, values, (at) => {
    found = true;
    return at;
  });
  return found;
}

/** Rewrites a reference to one output of a nested module, to one of its instances or to all of its instances. */
function selectModuleOutputs(
  node: Expression,
  values: ModuleHostValues,
  hostName: HostNameBuilder,
  bound: LoopVariableNames,
): Expression | undefined {
  const build = buildAt(node);
  const findCall = (reference: Expression | undefined) => {
    const { root, name = "" } = (reference && readNamedReference(reference, bound)) ?? {};
    return root === "module" ? values.calls.get(name) : undefined;
  };
  const findInstance = (reference: Expression | undefined) => {
    const [single, keyed] = [findCall(reference), findCall(reference && splitAccess(reference)?.object)];
    const call = single?.hasForEach === false ? single : keyed?.hasForEach ? keyed : undefined;
    if (call === undefined || reference === undefined) return undefined;
    return reference.kind === "index"
      ? { call, instance: { ...reference, key: selectHostValues(reference.key, values, hostName, bound) } }
      : { call, instance: reference };
  };
  const select = (instance: Expression, output: string, { runOnce }: CallHostOutputs): Expression => {
    const map = build.attributeOf(instance, output);
    const host = hostName(node, bound);
    return runOnce ? build.index(build.call("values", map), build.number(0)) : build.index(map, host);
  };
  const selectAll = (instance: Expression, call: CallHostOutputs): Expression =>
    build.call(
      "merge",
      instance,
      build.object(Object.fromEntries(call.outputs.map((name) => [name, select(instance, name, call)]))),
    );
  const { object, name: output } = splitAccess(node) ?? {};
  const owner = findInstance(object);
  if (owner !== undefined && output !== undefined)
    return owner.call.outputs.includes(output)
      ? select(owner.instance, output, owner.call)
      : build.attributeOf(owner.instance, output);
  const one = findInstance(node);
  if (one !== undefined) return selectAll(one.instance, one.call);
  const all = findCall(node);
  const [keyName, valueName] = ["conn3x_module_key", "conn3x_module"];
  return (
    all &&
    build.forObject({
      keyName,
      valueName,
      collection: node,
      key: build.path(keyName),
      value: selectAll(build.path(valueName), all),
    })
  );
}

/**
 * @module Replaces the parts of the module interface that no caller uses with their constant values, and simplifies the
 * expressions around them.
 *
 *     when = tobool(try(var.conn3x_when[each.key], null)) == false ? false : var.enabled
 *     when = var.enabled
 *
 * The user's own constants stay, because folding `true ? 1 : "a"` would skip a type conversion.
 */
import {
  type Expression,
  type FunctionCall,
  findAttribute,
  type HclBody,
} from "../../../lang/hcl/syntax-tree.ts";
import {
  callVariable,
  driftVariable,
  hostNamesLocal,
  notifyVariable,
  whenVariable,
} from "../../calls/module-interface-names.ts";
import { inheritedHostsLocalName } from "../../generated-names.ts";
import { rewriteBody, rewriteExpression } from "../../lower/rewrite-expression.ts";
import { buildAt } from "../../lower/syntax-builder.ts";
import type { Configuration, NamedExpression } from "../../model.ts";
import { buildCanEvaluate } from "../../per-host/host-map.ts";
import { conditionBlocks } from "../../per-host/specialise-block.ts";
import { type CallerFeatures, isEmptyList, isKeyword } from "./caller-features.ts";

/** Returns a module whose generated expressions are valid only for calls in circuits that have the given features. */
export function foldUnusedFeatures(module: Configuration, features: CallerFeatures): Configuration {
  const constants = new Set<Expression>();
  const fold = createFolder(features, constants);
  const withoutOmitted = (body: HclBody): HclBody => ({
    ...body,
    items: body.items.flatMap((item): HclBody["items"] => {
      if (item.kind === "attribute")
        return constants.has(item.expression) && isKeyword(item.expression, null) ? [] : [item];
      const elements = item.type === "dynamic" ? findAttribute(item.body, "for_each")?.expression : undefined;
      return elements && constants.has(elements) ? [] : [{ ...item, body: withoutOmitted(item.body) }];
    }),
  });
  const foldBody = (body: HclBody): HclBody => withoutOmitted(rewriteBody(body, fold));
  const foldConditions = (body: HclBody): HclBody => ({
    ...body,
    items: body.items.map((item) =>
      item.kind === "attribute" || item.type === "circuit"
        ? item
        : { ...item, body: (conditionBlocks.includes(item.type) ? foldBody : foldConditions)(item.body) },
    ),
  });
  return {
    ...module,
    // The validations of a copy for per-host arguments are generated too. Any other copy keeps the text of its files.
    sources: module.sources.map((source) =>
      module.original?.sources.includes(source) === false
        ? { ...source, body: foldConditions(source.body) }
        : source,
    ),
    resources: module.resources.map((resource) => ({
      ...resource,
      forEach: resource.forEach && fold(resource.forEach),
      body: foldBody(resource.body),
      lifecycle: resource.lifecycle && foldBody(resource.lifecycle),
    })),
    modules: mapValues(module.modules, (call) => ({ ...call, inputs: mapValues(call.inputs, fold) })),
    locals: mapValues(module.locals, withoutPlainHosts),
    outputs: mapValues(module.outputs, (output) => {
      if (!output.isGenerated) return output;
      // `revisions` has an entry for each host in `var.hosts`, which a circuit never sets.
      const isEmpty = output.name === "revisions";
      return { ...output, expression: isEmpty ? buildAt(output.range).object({}) : fold(output.expression) };
    }),
  };
}

const mapValues = <Value>(map: ReadonlyMap<string, Value>, convert: (value: Value) => Value) =>
  new Map([...map].map(([name, value]) => [name, convert(value)]));

/** Removes the hosts of a call outside a circuit from the two local values that merge both kinds of hosts. */
function withoutPlainHosts(local: NamedExpression): NamedExpression {
  if (local.name !== inheritedHostsLocalName && local.name !== hostNamesLocal) return local;
  const attribute = local.name === hostNamesLocal ? "names" : "hosts";
  return { ...local, expression: buildAt(local.range).path("var", callVariable, attribute) };
}

/** @param constants receives the literals that have replaced a part of the interface, or were computed from one */
function createFolder(features: CallerFeatures, constants: Set<Expression>) {
  const toConstant = (node: Expression): Expression => {
    if (node.kind === "keyword" || isEmptyList(node)) constants.add(node);
    return node;
  };

  function foldNode(node: Expression): Expression {
    const build = buildAt(node);
    switch (node.kind) {
      case "attributeAccess":
        return foldCallerAttribute(node) ?? node;
      case "index":
        return !features.hasCondition && !features.omitsHosts && refersToVariable(node, whenVariable)
          ? toConstant(build.nullValue())
          : node;
      case "binary": {
        const { left, operator, right } = node;
        if (!constants.has(left) || right.kind !== "keyword" || !["==", "!="].includes(operator)) return node;
        return toConstant(build.keyword(isKeyword(left, right.value) === (operator === "==")));
      }
      case "conditional":
        if (!constants.has(node.condition) || isKeyword(node.condition, null)) return node;
        return toConstant(isKeyword(node.condition, true) ? node.then : node.otherwise);
      case "for":
        if (node.condition === undefined || !constants.has(node.condition)) return node;
        if (isKeyword(node.condition, true)) return { ...node, condition: undefined };
        return node.key === undefined ? toConstant(build.tuple([])) : build.object({});
      case "call":
        return foldCall(node) ?? node;
      default:
        return node;
    }
  }

  function foldCallerAttribute(node: Expression): Expression | undefined {
    if (!features.isRestoredByCaller && refersToVariable(node, callVariable, "restored_by"))
      return toConstant(buildAt(node).nullValue());
    if (!features.notifiesCaller && refersToVariable(node, callVariable, "notifies"))
      return toConstant(buildAt(node).keyword(false));
    return undefined;
  }

  function foldCall(call: FunctionCall): Expression | undefined {
    const [first, second] = call.args;
    if (first === undefined) return undefined;
    if (call.name === "tobool" && constants.has(first)) return first;
    if (call.name === "one" && constants.has(first)) return toConstant(buildAt(call).nullValue());
    if (first.kind === "tuple" && call.name !== "try") return foldListCall(call, first);
    if (call.name === "can") return foldCanEvaluate(first);
    if (second === undefined) return undefined;
    if (call.name === "coalesce") {
      if (refersToVariable(first, callVariable, "path")) return first;
      return constants.has(first) && isKeyword(first, null) ? toConstant(second) : undefined;
    }
    return call.name === "try" ? foldTry(first, second) : undefined;
  }

  function foldListCall(
    call: FunctionCall,
    first: Expression & { readonly kind: "tuple" },
  ): Expression | undefined {
    if (call.name === "concat")
      return call.args.length === 2 && constants.has(call.args[1]!) ? first : undefined;
    if (call.name !== "flatten" || !first.items.some((one) => constants.has(one))) return undefined;
    const list = { ...first, items: first.items.filter((one) => !constants.has(one)) };
    return list.items.every(({ kind }) => kind === "template") ? list : { ...call, args: [list] };
  }

  /** Folds the test from `buildCanEvaluate`, whose argument is `[ENTRY, …] == null`. */
  function foldCanEvaluate(test: Expression): Expression | undefined {
    if (test.kind !== "binary" || test.left.kind !== "tuple") return undefined;
    const [{ items }, build] = [test.left, buildAt(test)];
    if (!features.isNotified && items.some((one) => refersToVariable(one, notifyVariable)))
      return toConstant(build.keyword(false));
    const rest = items.filter((one) => !constants.has(one));
    if (rest.length === items.length) return undefined;
    return rest.length === 0 ? toConstant(build.keyword(true)) : buildCanEvaluate(rest, build);
  }

  function foldTry(first: Expression, second: Expression): Expression | undefined {
    if (constants.has(first)) return first;
    if (!features.hasCondition && refersToVariable(first, whenVariable)) return toConstant(second);
    if (!features.hasDriftMode && refersToVariable(first, driftVariable)) return toConstant(second);
    if (!features.isNotified && refersToVariable(first, notifyVariable)) return toConstant(second);
    if (!features.hasMigrationScope && refersToVariable(first, callVariable, "migration_scope"))
      return toConstant(second);
    // The first argument of the guard from `buildForEachFallback` either fails or is true.
    return first.kind === "binary" &&
      first.operator === ">=" &&
      constants.has(second) &&
      isKeyword(second, true)
      ? second
      : undefined;
  }

  const fold = (node: Expression): Expression =>
    node.kind === "meant"
      ? fold(node.written)
      : foldNode(rewriteExpression(node, (child) => (child === node ? undefined : fold(child))));
  return fold;
}

/** Checks whether an expression refers to the given variable or attribute of a variable, or to a part of it. */
function refersToVariable(node: Expression, ...path: readonly string[]): boolean {
  const names = listNames(node);
  return ["var", ...path].every((name, at) => names[at] === name);
}

function listNames(node: Expression): readonly (string | undefined)[] {
  if (node.kind === "attributeAccess") return [...listNames(node.object), node.name];
  if (node.kind === "index") return [...listNames(node.collection), undefined];
  return [node.kind === "variable" ? node.name : undefined];
}

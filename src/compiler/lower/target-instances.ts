/** @module Builds the parts of a handler or maintenance action that differ if its `run_on` lists several hosts. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { anyTarget } from "../../revision/handlers/maintenance-action.ts";
import { isAvailableToProvider } from "../check/provider-dependency.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { deriveHostNames, type HostNameScope } from "../hosts/host-names.ts";
import { rewriteExpression } from "./rewrite-expression.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

/** Adapts a generated expression in which `each.key` is the host to instance keys of the form `HOST/TARGET`. */
export const forTargetInstance = (expression: Expression): Expression =>
  rewriteExpression(expression, (node) =>
    node.kind === "attributeAccess" && getReferencePath(node)?.join(".") === "each.key"
      ? buildAt(node).path("each", "value", "host", "name")
      : undefined,
  );

/** Builds the name of an action on one target, as `withTarget` formats it. */
export const buildNameWithTarget = (name: string, target: Expression, build: SyntaxNodeBuilder): Expression =>
  build.template(`${name}[`, build.call("replace", target, build.string("/"), build.string("@")), "]");

/** Builds the list of an action's names on all its targets. */
export function buildNamesWithTargets(name: string, targets: Expression): Expression {
  const build = buildAt(targets);
  const value = buildNameWithTarget(name, build.path("target"), build);
  return build.forTuple({ valueName: "target", collection: targets, value });
}

/**
 * Builds the entries of a `before` action in the provider's `maintenance_actions`. If the provider cannot evaluate the
 * targets, one entry stands for all of them.
 *
 * @param scope the declarations of the root module, or undefined for an action in a child module
 */
export function buildListedNames(
  name: string,
  targets: Expression,
  scope: HostNameScope | undefined,
): Expression {
  const build = buildAt(targets);
  const listed = scope && withoutAddresses(targets, scope);
  return listed && isAvailableToProvider(listed, scope.locals)
    ? buildNamesWithTargets(name, listed)
    : build.string(`${name}${anyTarget}`);
}

/** The addresses of hosts may come from resources, on which the provider's configuration must not depend. */
const withoutAddresses = (targets: Expression, scope: HostNameScope): Expression =>
  rewriteExpression(targets, (node) => {
    if (node.kind !== "call" || node.name !== "keys" || node.args.length !== 1) return undefined;
    if (isAvailableToProvider(node, scope.locals)) return node;
    const names = deriveHostNames(node.args[0]!, scope);
    return names && { ...node, args: [names] };
  });

/** Converts `CIRCUIT/HOST` to `HOST@CIRCUIT`, because a slash in an instance key ends the host's name. */
export const buildQualifiedKey = (target: Expression, build: SyntaxNodeBuilder): Expression =>
  build.call(
    "join",
    build.string("@"),
    build.call("reverse", build.call("split", build.string("/"), target)),
  );

/** Builds the attributes that tell an instance of a shared handler its `target` and the rest of the list. */
function buildTargetAttributes(
  list: Expression,
  build: SyntaxNodeBuilder,
): Readonly<Record<string, Expression>> {
  const target = build.path("target");
  return { target, other_targets: build.call("setsubtract", list, build.tuple([target])) };
}

/**
 * Builds a map from the instance keys of a shared handler to the hosts that delegate to each target.
 *
 * @param list the handler's targets, which may refer to `host`
 */
export function groupByListedTarget(
  hosts: Expression,
  list: Expression,
  build: SyntaxNodeBuilder,
): Expression {
  const pair = build.object({
    key: buildQualifiedKey(build.path("target"), build),
    value: build.call("merge", build.path("host"), build.object(buildTargetAttributes(list, build))),
  });
  const pairsOfHost = build.forTuple({ valueName: "target", collection: list, value: pair });
  const pairs = build.forTuple({ valueName: "host", collection: hosts, value: pairsOfHost });
  return build.forObject({
    valueName: "pair",
    collection: build.call("flatten", pairs),
    key: build.path("pair", "key"),
    value: build.path("pair", "value"),
    grouped: true,
  });
}

/**
 * Builds a map with the instances that a shared handler has while its circuit has no hosts.
 *
 * @param delegationHosts the map of the hosts that `run_on` can name
 */
export function buildLastingListedTargets(
  list: Expression,
  delegationHosts: Expression,
  build: SyntaxNodeBuilder,
): Expression {
  const target = build.path("target");
  return build.forObject({
    valueName: "target",
    collection: list,
    key: buildQualifiedKey(target, build),
    value: build.object({ ...buildTargetAttributes(list, build), origins: build.tuple([]) }),
    condition: build.call("contains", build.call("keys", delegationHosts), target),
  });
}

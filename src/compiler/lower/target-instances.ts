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

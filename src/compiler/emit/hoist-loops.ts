/**
 * @module Moves the expensive expressions of steps with `for_each` into local values, which are evaluated only once:
 *
 *     locals {
 *       conn3x_web__keys_for_each  = merge([for host in local.conn3x_web_hosts : { … }]...)
 *       conn3x_web__user_instances = conn3x_user.web__user
 *     }
 *
 * For each instance that it plans, OpenTofu evaluates the whole `for_each` argument again. For each reference to a
 * resource, it also decodes all instances of that resource. Both costs grow with the square of the number of hosts.
 * Source: `NodeAbstractResourceInstance.plan` and `evaluationStateData.GetResource` in OpenTofu's `internal/tofu`.
 *
 * A local value holds a resource unchanged, so each attribute of each instance stays as sensitive or unknown as it was.
 * The model keeps the direct references, from which the embedded engine derives the dependencies of each host.
 */
import {
  type Attribute,
  type Block,
  type Expression,
  findAttribute,
  type HclBody,
} from "../../lang/hcl/syntax-tree.ts";
import { forEachLocalName, instancesLocalName } from "../generated-names.ts";
import { type ExpressionReplacer, rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { Configuration, Resource } from "../model.ts";

/** The arguments that accept only direct references. */
const staticArguments = ["depends_on", "replace_triggered_by", "ignore_changes"];

/**
 * Returns the blocks of a circuit, with a `locals` block before each resource that needs new local values.
 * @param blocks the results of `prepareBlock`, whose rewrites recognise only direct references
 */
export function hoistLoops(blocks: readonly Block[], { resources }: Configuration): readonly Block[] {
  const byAddress = new Map(resources.map((resource) => [resource.address, resource]));
  const declared = new Set<string>();
  return blocks.flatMap((block) => {
    const resource = byAddress.get(block.labels.map(({ value }) => value).join("."));
    if (resource === undefined) return [block];
    // With the start of the step's own range, the new block would receive the step's comments.
    const build = buildAt({ ...block.header, start: block.header.end });
    const locals: Attribute[] = [];
    const { body } = referToLoopLocals(
      { ...resource, body: block.body, forEach: findAttribute(block.body, "for_each")?.expression },
      byAddress,
      (name, expression) => {
        if (!declared.has(name)) locals.push(build.attribute(name, expression));
        declared.add(name);
      },
    );
    return [...(locals.length === 0 ? [] : [build.block("locals", locals)]), { ...block, body }];
  });
}

/**
 * Returns a compiled resource with the references to local values that the compiled file has.
 * @param resources the resources of the module, keyed by address
 * @param declare receives the local value of each reference
 */
export function referToLoopLocals(
  resource: Resource,
  resources: ReadonlyMap<string, Resource>,
  declare?: (name: string, expression: Expression) => void,
): Resource {
  const { circuit, ownKeys, role } = resource.origin!;
  const hoist = (name: string, expression: Expression): Expression => {
    declare?.(name, expression);
    return buildAt(expression).path("local", name);
  };
  const hoistReference: ExpressionReplacer = (node, bound) => {
    if (node.kind !== "attributeAccess" || node.object.kind !== "variable") return undefined;
    const target = resources.get(`${node.object.name}.${node.name}`)?.origin;
    if (target?.circuit !== circuit || target.role !== "step" || bound.has(node.object.name))
      return undefined;
    // Between steps with one instance per host, the gain is too small to justify the indirection.
    return ownKeys || target.ownKeys ? hoist(instancesLocalName(node.name), node) : undefined;
  };
  const rewrite = (expression: Expression): Expression =>
    ownKeys && expression === resource.forEach
      ? hoist(forEachLocalName(resource.name), expression)
      : rewriteExpression(expression, hoistReference);
  // The triggers of a handler name the notifying steps themselves (C7).
  const unchanged = role === "handler" ? [...staticArguments, "triggers"] : staticArguments;
  const rewriteItems = (body: HclBody): HclBody => ({
    ...body,
    items: body.items.map((item) => {
      if (item.kind === "block") return { ...item, body: rewriteItems(item.body) };
      return unchanged.includes(item.name) ? item : { ...item, expression: rewrite(item.expression) };
    }),
  });
  return {
    ...resource,
    forEach: resource.forEach && rewrite(resource.forEach),
    body: rewriteItems(resource.body),
  };
}

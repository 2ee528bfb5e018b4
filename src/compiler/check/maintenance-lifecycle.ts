/**
 * @module Rejects `create_before_destroy` on objects that depend on a `maintenance` block. Engines pass the setting on
 * to all dependencies, so they would delete, and thereby run, the `before` actions after the changes (rule C16).
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Attribute, type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import { collectBodyExpressions, collectResourceExpressions } from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Configuration, Resource } from "../model.ts";

type Declarations = Pick<Configuration, "resources" | "locals" | "modules" | "unsupportedBlocks">;

/** A resource, module call or local value in the dependency graph of one directory. */
interface GraphNode {
  readonly dependencies: readonly string[];
  /** The `create_before_destroy` arguments of the resource, or of the resources in the module. */
  readonly settings: readonly Attribute[];
}

/** Returns an error for each `create_before_destroy` argument that reaches a maintenance action. */
export function checkCreateBeforeDestroy(declared: Declarations): readonly Diagnostic[] {
  const actions = listActions(declared);
  if (actions.size === 0) return [];
  const graph = buildGraph(declared);
  return [...graph].flatMap(([address, { settings }]) => {
    if (settings.length === 0) return [];
    const reached = new Set([address]);
    for (const node of reached) for (const next of graph.get(node)?.dependencies ?? []) reached.add(next);
    // The settings inside a module are checked when that module is compiled.
    reached.delete(address);
    const action = [...reached].flatMap((node) => actions.get(node) ?? [])[0];
    return action === undefined
      ? []
      : settings.map((setting) => createBeforeDestroyError(action, setting.nameRange));
  });
}

/** Maps the addresses of maintenance actions, and of the module calls that contain one, to such an action. */
const listActions = ({ resources, modules }: Declarations): ReadonlyMap<string, Resource> =>
  new Map([
    ...resources
      .filter(({ origin }) => origin?.maintenance !== undefined)
      .map((one) => [one.address, one] as const),
    ...[...modules.values()].flatMap(({ name, configuration }) =>
      [...(configuration ? listActions(configuration).values() : [])].map(
        (one) => [`module.${name}`, one] as const,
      ),
    ),
  ]);

function buildGraph({
  resources,
  locals,
  modules,
  unsupportedBlocks,
}: Declarations): ReadonlyMap<string, GraphNode> {
  const graph = new Map<string, GraphNode>();
  for (const resource of resources) {
    const dependencies = [...resource.dependsOn, ...listReferences(collectResourceExpressions(resource))];
    graph.set(resource.address, { dependencies, settings: findSetting(resource.lifecycle) });
  }
  for (const { name, expression } of locals.values())
    graph.set(`local.${name}`, { dependencies: listReferences([expression]), settings: [] });
  for (const { name, dependsOn, inputs, configuration } of modules.values()) {
    const inner = configuration === undefined ? [] : [...buildGraph(configuration).values()];
    graph.set(`module.${name}`, {
      dependencies: [...dependsOn, ...listReferences([...inputs.values()])],
      settings: inner.flatMap(({ settings }) => settings),
    });
  }
  for (const { block } of unsupportedBlocks) {
    if (block.type !== "resource") continue;
    const lifecycle = block.body.items.find((item) => item.kind === "block" && item.type === "lifecycle");
    graph.set(block.labels.map(({ value }) => value).join("."), {
      dependencies: listReferences(collectBodyExpressions(block.body)),
      settings: findSetting(lifecycle?.kind === "block" ? lifecycle.body : undefined),
    });
  }
  return graph;
}

/**
 * Returns the addresses that expressions refer to. A module's output is omitted, because it usually depends on only a
 * few of the module's resources. The engine checks those references when it loads the configuration.
 */
function listReferences(expressions: readonly Expression[]): readonly string[] {
  const found = new Set<string>();
  for (const expression of expressions) {
    visitExpression(expression, (node) => {
      if (node.kind === "attributeAccess" && node.object.kind === "variable" && node.object.name !== "module")
        found.add(`${node.object.name}.${node.name}`);
    });
  }
  return [...found];
}

function findSetting(lifecycle: HclBody | undefined): readonly Attribute[] {
  const setting = findAttribute(lifecycle, "create_before_destroy");
  return setting?.expression.kind === "keyword" && setting.expression.value === true ? [setting] : [];
}

/** Returns the error for a maintenance action that inherits `create_before_destroy`. */
export const createBeforeDestroyError = ({ origin, range: own }: Resource, range = own): Diagnostic =>
  errorDiagnostic(
    "maintenance-create-before-destroy",
    'Unsupported "create_before_destroy" after a maintenance block',
    `An object with create_before_destroy depends on maintenance "${origin!.member.split("/")[0]}" in circuit "${origin!.circuit}". The setting also applies to dependencies, so the "before" actions would run after the changes instead of before them. Remove the setting or the dependency.`,
    { range },
  );

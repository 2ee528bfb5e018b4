/**
 * @module Finds the declarations that the provider configuration depends on and that use the provider themselves.
 * OpenTofu configures a provider before it calls the provider's functions or opens its ephemeral resources, so these
 * declarations would form a cycle. The generated files assign them to a second, empty provider configuration.
 */
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import type { EphemeralResource } from "../ephemeral-model.ts";
import { collectBodyExpressions, collectEphemeralExpressions } from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Configuration, ModuleCall, NamedExpression } from "../model.ts";
import { collectConfigurations } from "../source/collect-configurations.ts";
import { collectAllExpressions } from "./references.ts";

/** The alias of the provider configuration that reads secrets for the default configuration. */
export const secretsAlias = "secrets";

/** The declarations of a module that its `provider "conn3x"` block refers to, directly or indirectly. */
export interface ProviderInputs {
  /** The arguments and nested blocks of the provider block itself. */
  readonly settings: readonly (Attribute | Block)[];
  readonly locals: readonly NamedExpression[];
  readonly ephemeralResources: readonly EphemeralResource[];
  readonly modules: readonly ModuleCall[];
}

/** Returns the declarations that the default provider configuration depends on. */
export function findProviderInputs(configuration: Configuration): ProviderInputs {
  const main = configuration.providers.find(({ body }) => findAttribute(body, "alias") === undefined);
  const locals = new Set<NamedExpression>();
  const ephemeralResources = new Set<EphemeralResource>();
  const modules = new Set<ModuleCall>();
  // The loop also visits the expressions that it adds.
  const reachable = new Set(main === undefined ? [] : collectBodyExpressions(main.body));
  const add = <T>(found: Set<T>, one: T | undefined, list: (one: T) => readonly Expression[]): void => {
    if (one === undefined || found.has(one)) return;
    found.add(one);
    for (const expression of list(one)) reachable.add(expression);
  };
  for (const expression of reachable) {
    visitExpression(expression, (node, bound) => {
      const path = node.kind === "attributeAccess" ? getReferencePath(node) : undefined;
      const [root = "", name = ""] = path ?? [];
      if (path === undefined || bound.has(root)) return;
      if (root === "local") add(locals, configuration.locals.get(name), (local) => [local.expression]);
      else if (root === "module") add(modules, configuration.modules.get(name), listCallExpressions);
      else if (root === "ephemeral") {
        const resource = configuration.ephemeralResources?.find(({ address }) => address === path.join("."));
        add(ephemeralResources, resource, collectEphemeralExpressions);
      }
    });
  }
  return {
    settings: main?.body.items ?? [],
    locals: [...locals],
    ephemeralResources: [...ephemeralResources],
    modules: [...modules],
  };
}

const listCallExpressions = ({ forEach, count, inputs }: ModuleCall): readonly Expression[] =>
  [forEach, count, ...inputs.values()].filter((expression) => expression !== undefined);

/** Checks whether an expression itself calls a function of the default provider configuration. */
export function callsProviderFunction(expression: Expression): boolean {
  let found = false;
  visitExpression(expression, (node) => {
    found ||= node.kind === "call" && /^provider::conn3x::\w+$/.test(node.name);
  });
  return found;
}

/**
 * Checks whether a local module uses the provider only for functions and ephemeral resources, so that the whole module
 * can be given the empty provider configuration.
 */
export function readsOnlySecrets({ configuration }: ModuleCall): boolean {
  const all = configuration === undefined ? [] : collectConfigurations(configuration);
  return (
    all.every(
      ({ resources, providers }) =>
        providers.length === 0 && !resources.some(({ type }) => type.startsWith("conn3x_")),
    ) &&
    all.some(
      (one) => one.ephemeralResources !== undefined || collectAllExpressions(one).some(callsProviderFunction),
    )
  );
}

/** Checks whether a block is a `provider` block that has an alias and no settings. */
export const isEmptyAlias = ({ type, body }: Block): boolean =>
  type === "provider" && body.items.length === 1 && findAttribute(body, "alias") !== undefined;

/** Checks whether an expression is `conn3x.secrets`. */
export const isSecretsReference = (expression: Expression): boolean =>
  getReferencePath(expression)?.join(".") === `conn3x.${secretsAlias}`;

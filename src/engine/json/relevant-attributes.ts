/**
 * @module Finds the resource attributes that contribute to a plan's changes, either directly or through locals,
 * variables and module outputs.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation (`relevant_attributes`)
 */

import { type Configuration, collectResourceExpressions, type ModuleCall } from "../../compiler/index.ts";
import { type ExpressionReference, findReferences } from "../../lang/eval/references.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import {
  formatResourceAddress,
  inModule,
  type ModulePathSegment,
  parseAddress,
  withKey,
} from "../../values/address.ts";
import type { PathStep } from "../../values/path.ts";
import { compareText } from "../../values/set-order.ts";
import type { Plan } from "../plan.ts";

export interface RelevantAttribute {
  /** The address of the resource, or of one instance if the reference includes a key. */
  readonly resource: string;
  /** The path of the attribute. It is empty if the reference is to the whole object. */
  readonly attribute: readonly (string | number)[];
}

/** The root module or an instance of a child module. */
interface ModuleReferenceScope {
  /** The module address, such as `module.a["x"]`. It is empty for the root module. */
  readonly address: string;
  readonly configuration: Configuration;
  readonly caller: { readonly origin: ModuleReferenceScope; readonly call: ModuleCall } | undefined;
}

/** Returns the attributes that contribute to a plan's changes, sorted and without duplicates. */
export function findRelevantAttributes(
  plan: Plan,
  configuration: Configuration,
): readonly RelevantAttribute[] {
  const origins = collectModules(plan, { address: "", configuration, caller: undefined });
  const found = new Map<string, RelevantAttribute>();
  const seen = new Set<string>();
  const follow = ({ name, expression, origin }: NamedValueExpression): void => {
    if (seen.has(name)) return;
    seen.add(name);
    visit(expression, origin);
  };
  const visit = (expression: Expression, origin: ModuleReferenceScope): void => {
    for (const reference of findReferences(expression)) {
      const one = resolveAttribute(reference, origin);
      if (one !== undefined) found.set(JSON.stringify([one.resource, one.attribute]), one);
      else for (const named of resolveNamedExpressions(reference, origin, origins)) follow(named);
    }
  };
  for (const { expression, origin } of walkChangedExpressions(plan, origins)) visit(expression, origin);
  return [...found].sort(([a], [b]) => compareText(a, b)).map(([, one]) => one);
}

/** Returns the modules that contain planned instances, together with their ancestors, keyed by address. */
function collectModules(
  { changes }: Plan,
  root: ModuleReferenceScope,
): ReadonlyMap<string, ModuleReferenceScope> {
  const origins = new Map([[root.address, root]]);
  const enter = (
    caller: ModuleReferenceScope,
    { name, key }: ModulePathSegment,
  ): ModuleReferenceScope | undefined => {
    const call = caller.configuration.modules.get(name);
    if (call?.configuration === undefined) return undefined;
    const address = inModule(caller.address, withKey(`module.${name}`, key));
    return origins.getOrInsert(address, {
      address,
      configuration: call.configuration,
      caller: { origin: caller, call },
    });
  };
  for (const { address } of changes) {
    let origin: ModuleReferenceScope | undefined = root;
    for (const step of parseAddress(address)?.modules ?? []) origin = origin && enter(origin, step);
  }
  return origins;
}

/** Yields every expression of the changed resources and changed root outputs. */
function* walkChangedExpressions(plan: Plan, origins: ReadonlyMap<string, ModuleReferenceScope>) {
  const changed = new Set(
    plan.changes.flatMap(({ decision, address }) => {
      const parsed = decision.action === "none" ? undefined : parseAddress(address);
      return parsed === undefined ? [] : [formatResourceAddress(parsed)];
    }),
  );
  for (const origin of origins.values())
    for (const resource of origin.configuration.resources)
      if (changed.has(inModule(origin.address, resource.address)))
        for (const expression of collectResourceExpressions(resource)) yield { expression, origin };
  const root = origins.get("")!;
  for (const { name, before, after } of plan.outputs) {
    const output = root.configuration.outputs.get(name);
    if (before !== after && output !== undefined) yield { expression: output.expression, origin: root };
  }
}

/** A named expression: a local value, a module input variable or a module output. */
interface NamedValueExpression {
  readonly name: string;
  readonly expression: Expression;
  /** The module in which the expression is evaluated. */
  readonly origin: ModuleReferenceScope;
}

function resolveNamedExpressions(
  reference: ExpressionReference,
  origin: ModuleReferenceScope,
  origins: ReadonlyMap<string, ModuleReferenceScope>,
): readonly NamedValueExpression[] {
  const { root, steps } = reference;
  const [first] = steps;
  if (first === undefined || !("attribute" in first)) return [];
  const name = inModule(origin.address, `${root}.${first.attribute}`);
  switch (root) {
    case "local": {
      const local = origin.configuration.locals.get(first.attribute);
      return local === undefined ? [] : [{ name, expression: local.expression, origin: origin }];
    }
    case "var": {
      const { caller } = origin;
      const expression = caller?.call.inputs.get(first.attribute);
      return caller === undefined || expression === undefined
        ? []
        : [{ name, expression, origin: caller.origin }];
    }
    case "module":
      return resolveModuleOutputs(first.attribute, reference, origin, origins);
    default:
      return [];
  }
}

/**
 * Returns the module outputs that a reference such as `module.a["x"].out` depends on. If the key is omitted, all module
 * instances are included. If the output name is omitted, all outputs are included.
 */
function resolveModuleOutputs(
  name: string,
  { steps, remainingSteps: beyond = [] }: ExpressionReference,
  origin: ModuleReferenceScope,
  origins: ReadonlyMap<string, ModuleReferenceScope>,
): readonly NamedValueExpression[] {
  const call = origin.configuration.modules.get(name);
  const [, ...after]: readonly (PathStep | undefined)[] = [...steps, ...beyond];
  const isSingle = call?.forEach === undefined && call?.count === undefined;
  const [instance, output] = isSingle ? [undefined, after[0]] : after;
  const address = inModule(origin.address, withKey(`module.${name}`, instance && getStepKey(instance)));
  const named = origins.get(address);
  const instances = named
    ? [named]
    : [...origins.values()].filter(({ caller }) => caller?.origin === origin && caller.call === call);
  return instances.flatMap((one) =>
    [...one.configuration.outputs.values()]
      .filter((each) => output === undefined || getStepKey(output) === each.name)
      .map((each) => ({
        name: inModule(one.address, `output.${each.name}`),
        expression: each.expression,
        origin: one,
      })),
  );
}

function resolveAttribute(
  { root, steps: [name, ...after] }: ExpressionReference,
  { address: module, configuration: { resources } }: ModuleReferenceScope,
): RelevantAttribute | undefined {
  if (name === undefined || !("attribute" in name)) return undefined;
  const local = `${root}.${name.attribute}`;
  if (!resources.some((resource) => resource.address === local)) return undefined;
  const [first, ...rest] = after;
  const key = first === undefined || "attribute" in first ? undefined : getStepKey(first);
  return {
    resource: inModule(module, withKey(local, key)),
    attribute: (key === undefined ? after : rest).map(getStepKey),
  };
}

const getStepKey = (step: PathStep): string | number =>
  "attribute" in step ? step.attribute : "index" in step ? step.index : step.key;

/**
 * @module Which resources expressions refer to, directly or through local values, variables and outputs of modules (X4).
 */

import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { findReferences, type Reference } from "../../../lang/eval/references.ts";
import type { Expression } from "../../../lang/hcl/tree.ts";
import { inModule } from "../../../values/address.ts";
import type { PathStep } from "../../../values/path.ts";
import { dependencyOrder } from "../../graph/order.ts";
import { isMeaningRoot } from "../hosts/host-instances.ts";
import {
  type CalledModule,
  callersOf,
  type ModuleInstance,
  moduleInstances,
} from "../modules/module-instance.ts";
import type { Problems } from "../problems.ts";
import { hasKey } from "../resources/expansion.ts";
import { instanceKey } from "./traversal.ts";

export interface ReferenceIndex {
  /** Whether a named value refers to no resource, directly or not. */
  isFixed(name: string): boolean;
  /** Addresses of the resources that expressions of a module refer to. */
  resourcesOf(module: ModuleInstance, expressions: readonly Expression[]): readonly string[];
  /** As {@link resourcesOf}, without those that are reached only through a `depends_on` of an output or module. */
  valuesOf(module: ModuleInstance, expressions: readonly Expression[]): readonly string[];
  /** Addresses of the resources that a `depends_on` of a module means. */
  waitedFor(module: ModuleInstance, dependsOn: readonly string[]): readonly string[];
}

/** What a named value is called in all modules: `local.a`, `module.b["x"].var.c`, `module.b["x"].output.d`. */
export const valueName = (module: ModuleInstance, kind: "local" | "var" | "output", name: string): string =>
  inModule(module.address, `${kind}.${name}`);

/** Reports named values that depend on each other in a cycle. */
export function referenceIndex(root: ModuleInstance, problems: Problems): ReferenceIndex {
  const direct = new Map<string, readonly string[]>();
  const own = new Map<string, readonly string[]>();
  const read = new Map<string, readonly string[]>();
  const ranges = new Map<string, SourceRange>();
  /** @param passed names of the empty modules that led here */
  const waitedFor = (
    module: ModuleInstance,
    dependsOn: readonly string[],
    passed: readonly string[] = [],
  ): readonly string[] =>
    dependsOn.flatMap((address) => {
      const [kind, name = ""] = address.split(".");
      if (kind !== "module") return module.resources.has(address) ? [inModule(module.address, address)] : [];
      const instances = [...(module.called(name)?.instances.values() ?? [])];
      const call = module.configuration.modules.get(name);
      if (call?.member === undefined) return instances.flatMap(allResources);
      // The last member of a circuit waits for all others. A module without any must not break its caller's order.
      const last = instances.flatMap((instance) =>
        waitedFor(
          instance,
          instance.configuration.circuits.flatMap(({ sequence }) => sequence.slice(-1)),
        ),
      );
      if (last.length > 0 || passed.includes(name)) return last;
      return waitedFor(module, call.dependsOn, [...passed, name]);
    });
  for (const module of moduleInstances(root)) {
    // The position of a module in its circuit orders its steps; its values do not refer to what is before it.
    const callWaits = callersOf(module).flatMap(({ module: from, call }) =>
      call.member === undefined ? waitedFor(from, call.dependsOn) : [],
    );
    for (const { name, range, expressions, seenFrom, dependsOn } of namedValues(module)) {
      const found = expressions.map((expression) => split(expression, seenFrom));
      direct.set(
        name,
        found.flatMap(({ values }) => values),
      );
      const resources = found.flatMap((one) => one.resources);
      own.set(name, [...resources, ...waitedFor(seenFrom, dependsOn), ...callWaits]);
      read.set(name, resources);
      ranges.set(name, range);
    }
  }
  const { names, cycle } = dependencyOrder(direct);
  if (cycle !== undefined) reportCycle(cycle, ranges, problems);
  const all = throughValues(own, direct, names);
  const isEmpty = (name: string) => (all.get(name)?.size ?? 0) === 0;
  return {
    isFixed: (name) => isEmpty(name) && isEmpty(conditionsName(name)),
    waitedFor,
    resourcesOf: resourceFinder(all),
    valuesOf: resourceFinder(throughValues(read, direct, names)),
  };
}

/** Addresses of resources, by the name of a value. */
type ResourcesOfValues = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * The resources of each named value together with those of the values that it refers to.
 *
 * @param names dependencies first
 */
function throughValues(
  own: ReadonlyMap<string, readonly string[]>,
  direct: ReadonlyMap<string, readonly string[]>,
  names: readonly string[],
): ResourcesOfValues {
  const all = new Map<string, ReadonlySet<string>>();
  for (const name of names) {
    const found = new Set(own.get(name));
    for (const other of direct.get(name) ?? []) for (const one of all.get(other) ?? []) found.add(one);
    all.set(name, found);
  }
  return all;
}

const resourceFinder =
  (all: ResourcesOfValues): ReferenceIndex["resourcesOf"] =>
  (module, expressions) => {
    const found = new Set<string>();
    for (const expression of expressions) {
      const { values, resources } = split(expression, module);
      for (const resource of resources) found.add(resource);
      for (const value of values) for (const resource of all.get(value) ?? []) found.add(resource);
    }
    return [...found];
  };

/** What the conditions of a variable are called: they may refer to the variable itself. */
const conditionsName = (variable: string): string => `conditions of ${variable}`;

interface NamedValue {
  readonly name: string;
  readonly expressions: readonly Expression[];
  /** The module whose names the expressions use. */
  readonly seenFrom: ModuleInstance;
  readonly dependsOn: readonly string[];
  readonly range: SourceRange;
}

function* namedValues(module: ModuleInstance): Iterable<NamedValue> {
  const { configuration, caller } = module;
  for (const { name, expression, range } of configuration.locals.values())
    yield {
      name: valueName(module, "local", name),
      expressions: [expression],
      seenFrom: module,
      dependsOn: [],
      range,
    };
  for (const { name, expression, range, dependsOn } of configuration.outputs.values())
    yield {
      name: valueName(module, "output", name),
      expressions: [expression],
      seenFrom: module,
      dependsOn: dependsOn ?? [],
      range,
    };
  if (caller === undefined) return;
  for (const [name, expression] of caller.call.inputs)
    yield {
      name: valueName(module, "var", name),
      expressions: [expression],
      seenFrom: caller.module,
      dependsOn: [],
      range: expression,
    };
  for (const { name, range, validations } of configuration.variables.values())
    yield {
      name: conditionsName(valueName(module, "var", name)),
      expressions: validations.flatMap(({ condition, message }) => [condition, message]),
      seenFrom: module,
      dependsOn: [],
      range,
    };
}

/** Addresses of a module's resources and of those of the modules that it calls. */
const allResources = (module: ModuleInstance): readonly string[] =>
  [...moduleInstances(module)].flatMap(({ address, resources }) =>
    [...resources].map((resource) => inModule(address, resource)),
  );

/** By expression: a module that is called many times has the same ones in all of its instances. */
const known = new WeakMap<Expression, readonly Reference[]>();

/** What an expression refers to, found out once. */
export function referencesOf(expression: Expression): readonly Reference[] {
  const found = known.get(expression) ?? findReferences(expression);
  known.set(expression, found);
  return found;
}

function split(expression: Expression, module: ModuleInstance) {
  const values: string[] = [];
  const resources: string[] = [];
  for (const { root, steps, remainingSteps: beyond = [] } of referencesOf(expression)) {
    const [step, ...rest] = [...steps, ...beyond];
    if (step === undefined || "index" in step) continue;
    const name = "attribute" in step ? step.attribute : step.key;
    if (isMeaningRoot(root)) resources.push(inModule(module.address, name));
    else if (root === "local" || root === "var") values.push(valueName(module, root, name));
    else if (root === "module") values.push(...outputsMeant(module.called(name), rest));
    else {
      const [next] = rest;
      const isData = root === "data" && next !== undefined && "attribute" in next;
      const address = isData ? `data.${name}.${next.attribute}` : `${root}.${name}`;
      if (module.resources.has(address)) resources.push(inModule(module.address, address));
    }
  }
  return { values, resources };
}

/** Names of the outputs that `module.NAME` and the steps after it mean: all of all instances where they do not say. */
function outputsMeant(
  called: CalledModule | undefined,
  steps: readonly (PathStep | undefined)[],
): readonly string[] {
  if (called === undefined) return [];
  const { expansion, instances } = called;
  const kind = expansion === "unknown" ? "unknown" : expansion.kind;
  const key = kind === "each" || kind === "count" ? instanceKey(kind, steps[0]) : undefined;
  const one = expansion !== "unknown" && hasKey(expansion, key) ? instances.get(key) : undefined;
  const output = steps[kind === "single" ? 0 : 1];
  return (one === undefined ? [...instances.values()] : [one]).flatMap((module) => {
    const names = [...module.configuration.outputs.keys()];
    const meant =
      output !== undefined && "attribute" in output
        ? names.filter((name) => name === output.attribute)
        : names;
    return meant.map((name) => valueName(module, "output", name));
  });
}

function reportCycle(
  cycle: readonly string[],
  ranges: ReadonlyMap<string, SourceRange>,
  problems: Problems,
): void {
  const range = ranges.get(cycle[0]!)!;
  const isLocal = cycle.every((name) => name.startsWith("local."));
  problems.report(
    errorDiagnostic(
      "dependency-cycle",
      isLocal ? "Dependency cycle between local values" : "Dependency cycle between values",
      `Each of these values depends on the next: ${[...cycle, cycle[0]!].join(" → ")}. Remove one of the references.`,
      { range },
    ),
  );
}

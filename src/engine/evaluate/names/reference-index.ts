/**
 * @module Determines which resources an expression refers to, either directly or through local values, module variables
 * and module outputs (rule X4).
 */

import { collectEphemeralExpressions } from "../../../compiler/index.ts";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { type ExpressionReference, findReferences } from "../../../lang/eval/references.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { inModule } from "../../../values/address.ts";
import type { PathStep } from "../../../values/path.ts";
import { sortTopologically } from "../../graph/topological-sort.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";
import { isDirectLookupRoot } from "../hosts/optimize-step-references.ts";
import {
  listCallers,
  type ModuleCallInstances,
  type ModuleInstance,
  moduleInstances,
} from "../modules/module-instance.ts";
import { hasKey } from "../resources/instance-expansion.ts";
import { instanceKeyFromStep } from "./traversal.ts";

/** Expressions together with the module in whose scope they are evaluated. */
export interface ModuleExpressions {
  readonly module: ModuleInstance;
  readonly expressions: readonly Expression[];
}

/** Looks up the resources that expressions, locals, variables and outputs depend on. */
export interface ResourceDependencyLookup {
  /** Returns true if a local, variable or output does not depend on any resource, even indirectly. */
  isFixed(name: string): boolean;
  /** Returns the addresses of the resources that the given expressions in a module depend on. */
  resourcesOf(module: ModuleInstance, expressions: readonly Expression[]): readonly string[];
  /**
   * Returns the resources whose values the expressions use. This excludes resources that are reached only through the
   * `depends_on` of an output or module.
   */
  valuesOf(module: ModuleInstance, expressions: readonly Expression[]): readonly string[];
  /**
   * Checks whether an expression uses the value of a data source. Unlike `valuesOf`, it includes the data sources of
   * other providers, and follows `each` in the arguments of a module call.
   */
  usesDataSource(module: ModuleInstance, expression: Expression): boolean;
  /**
   * Returns the full names of the locals, variables, outputs and ephemeral resources that are needed to evaluate
   * expressions. Each name comes after the names that it depends on.
   */
  namesOf(uses: readonly ModuleExpressions[]): readonly string[];
  /** Resolves the entries of a `depends_on` list in a module to resource addresses. */
  resolveDependsOn(module: ModuleInstance, dependsOn: readonly string[]): readonly string[];
}

/**
 * Returns the full name of a local, variable or output, such as `local.a`, `module.b["x"].var.c` or
 * `module.b["x"].output.d`.
 */
export const qualifiedValueName = (
  module: ModuleInstance,
  kind: "local" | "var" | "output",
  name: string,
): string => inModule(module.address, `${kind}.${name}`);

/**
 * Computes the resources that each local, variable and output depends on, in all module instances. Reports an error if
 * these values form a dependency cycle.
 */
export function buildReferenceIndex(
  root: ModuleInstance,
  problems: DiagnosticCollector,
): ResourceDependencyLookup {
  const direct = new Map<string, readonly string[]>();
  const own = new Map<string, readonly string[]>();
  const read = new Map<string, readonly string[]>();
  const declarations = new Map<string, NamedValueDeclaration>();
  /**
   * Resolves a `depends_on` list to resource addresses. `passed` tracks the empty modules already visited, to prevent
   * infinite recursion.
   */
  const resolveDependsOn = (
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
      // Steps run in sequence, so waiting for a module's last step is the same as waiting for the whole module. If the
      // module is empty, wait for the module call's dependencies instead.
      const last = instances.flatMap((instance) =>
        resolveDependsOn(
          instance,
          instance.configuration.circuits.flatMap(({ sequence }) => sequence.slice(-1)),
        ),
      );
      if (last.length > 0 || passed.includes(name)) return last;
      return resolveDependsOn(module, call.dependsOn, [...passed, name]);
    });
  for (const module of moduleInstances(root)) {
    // A `module` block in a sequence of steps implicitly depends on the steps before it. Ignore that dependency here,
    // because it applies only to the module's own steps and not to its variables, locals and outputs.
    const callWaits = listCallers(module).flatMap(({ module: from, call }) =>
      call.member === undefined ? resolveDependsOn(from, call.dependsOn) : [],
    );
    for (const declaration of listValueDeclarations(module)) {
      const { name, expressions, scopeModule, dependsOn } = declaration;
      const found = expressions.map((expression) => classifyReferences(expression, scopeModule));
      direct.set(
        name,
        found.flatMap(({ values }) => values),
      );
      const resources = found.flatMap((one) => one.resources);
      own.set(name, [...resources, ...resolveDependsOn(scopeModule, dependsOn), ...callWaits]);
      read.set(name, resources);
      declarations.set(name, declaration);
    }
  }
  const { names, cycle } = sortTopologically(direct);
  if (cycle !== undefined) reportCycle(cycle, declarations.get(cycle[0]!)!.range, problems);
  const all = propagateResources(own, direct, names);
  const isEmpty = (name: string) => (all.get(name)?.size ?? 0) === 0;
  return {
    isFixed: (name) => isEmpty(name) && isEmpty(validationNodeName(name)),
    resolveDependsOn,
    namesOf(uses) {
      const needed = new Set(
        uses.flatMap(({ module, expressions }) =>
          expressions.flatMap((one) => classifyReferences(one, module).values),
        ),
      );
      // The loop also visits the names that it adds.
      for (const name of needed) for (const other of direct.get(name) ?? []) needed.add(other);
      return names.filter((name) => needed.has(name));
    },
    resourcesOf: createResourceFinder(all),
    valuesOf: createResourceFinder(propagateResources(read, direct, names)),
    usesDataSource: (module, expression) => reachesDataSource(module, expression, declarations),
  };
}

function reachesDataSource(
  module: ModuleInstance,
  expression: Expression,
  declarations: ReadonlyMap<string, NamedValueDeclaration>,
): boolean {
  const refersTo = (one: Expression, name: string) => cachedReferences(one).some(({ root }) => root === name);
  // The loop also visits the declarations that it adds, and visits each only once if they form a cycle.
  const reachable = new Set<Pick<NamedValueDeclaration, "scopeModule" | "expressions" | "forEach">>([
    { scopeModule: module, expressions: [expression] },
  ]);
  for (const { scopeModule, expressions, forEach } of reachable) {
    const usesEach = forEach !== undefined && expressions.some((one) => refersTo(one, "each"));
    const used = usesEach ? [...expressions, forEach] : expressions;
    if (used.some((one) => refersTo(one, "data"))) return true;
    for (const name of used.flatMap((one) => classifyReferences(one, scopeModule).values)) {
      const declaration = declarations.get(name);
      if (declaration !== undefined) reachable.add(declaration);
    }
  }
  return false;
}

/** Maps the full name of each local, variable and output to the addresses of the resources that it depends on. */
type DependenciesByValueName = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * Computes the transitive resource dependencies of each local, variable and output.
 *
 * @param names the names of those values, in dependency order
 */
function propagateResources(
  own: ReadonlyMap<string, readonly string[]>,
  direct: ReadonlyMap<string, readonly string[]>,
  names: readonly string[],
): DependenciesByValueName {
  const all = new Map<string, ReadonlySet<string>>();
  for (const name of names) {
    const found = new Set(own.get(name));
    for (const other of direct.get(name) ?? []) for (const one of all.get(other) ?? []) found.add(one);
    all.set(name, found);
  }
  return all;
}

const createResourceFinder =
  (all: DependenciesByValueName): ResourceDependencyLookup["resourcesOf"] =>
  (module, expressions) => {
    const found = new Set<string>();
    for (const expression of expressions) {
      const { values, resources } = classifyReferences(expression, module);
      for (const resource of resources) found.add(resource);
      for (const value of values) for (const resource of all.get(value) ?? []) found.add(resource);
    }
    return [...found];
  };

/**
 * Returns the name of the dependency graph node for a variable's `validation` blocks. They need their own node because
 * they refer to the variable, which would otherwise look like a cycle.
 */
const validationNodeName = (variable: string): string => `conditions of ${variable}`;

interface NamedValueDeclaration {
  readonly name: string;
  readonly expressions: readonly Expression[];
  /** The module in whose scope the expressions are evaluated. */
  readonly scopeModule: ModuleInstance;
  /** For a module's variable, the `for_each` of the module call. */
  readonly forEach?: Expression | undefined;
  readonly dependsOn: readonly string[];
  readonly range: SourceRange;
}

function* listValueDeclarations(module: ModuleInstance): Iterable<NamedValueDeclaration> {
  const { configuration, caller } = module;
  for (const { name, expression, range } of configuration.locals.values())
    yield {
      name: qualifiedValueName(module, "local", name),
      expressions: [expression],
      scopeModule: module,
      dependsOn: [],
      range,
    };
  for (const { name, expression, range, dependsOn } of configuration.outputs.values())
    yield {
      name: qualifiedValueName(module, "output", name),
      expressions: [expression],
      scopeModule: module,
      dependsOn: dependsOn ?? [],
      range,
    };
  for (const resource of configuration.ephemeralResources ?? [])
    yield {
      name: inModule(module.address, resource.address),
      expressions: collectEphemeralExpressions(resource),
      scopeModule: module,
      dependsOn: [],
      range: resource.range,
    };
  if (caller === undefined) return;
  for (const [name, expression] of caller.call.inputs)
    yield {
      name: qualifiedValueName(module, "var", name),
      expressions: [expression],
      scopeModule: caller.module,
      forEach: caller.call.forEach,
      dependsOn: [],
      range: expression,
    };
  for (const { name, range, validations, hostValidations = [] } of configuration.variables.values())
    yield {
      name: validationNodeName(qualifiedValueName(module, "var", name)),
      expressions: [...validations, ...hostValidations.flatMap((one) => one.validations)].flatMap(
        ({ condition, message }) => [condition, message],
      ),
      scopeModule: module,
      dependsOn: [],
      range,
    };
}

/** Returns the addresses of all resources in a module and its descendants. */
const allResources = (module: ModuleInstance): readonly string[] =>
  [...moduleInstances(module)].flatMap(({ address, resources }) =>
    [...resources].map((resource) => inModule(address, resource)),
  );

/** Caches references per expression, because all instances of a module share the same expressions. */
const referenceCache = new WeakMap<Expression, readonly ExpressionReference[]>();

/** Returns the references in an expression, using a cache. */
export function cachedReferences(expression: Expression): readonly ExpressionReference[] {
  return referenceCache.getOrInsertComputed(expression, () => findReferences(expression));
}

function classifyReferences(expression: Expression, module: ModuleInstance) {
  const values: string[] = [];
  const resources: string[] = [];
  for (const { root, steps, remainingSteps: beyond = [] } of cachedReferences(expression)) {
    const [step, ...rest] = [...steps, ...beyond];
    if (step === undefined || "index" in step) continue;
    const name = "attribute" in step ? step.attribute : step.key;
    if (isDirectLookupRoot(root)) resources.push(inModule(module.address, name));
    else if (root === "local" || root === "var") values.push(qualifiedValueName(module, root, name));
    else if (root === "module") values.push(...referencedOutputs(module.called(name), rest));
    else if (root === "ephemeral" && rest[0] !== undefined && "attribute" in rest[0])
      values.push(inModule(module.address, `ephemeral.${name}.${rest[0].attribute}`));
    else {
      const [next] = rest;
      const isData = root === "data" && next !== undefined && "attribute" in next;
      const address = isData ? `data.${name}.${next.attribute}` : `${root}.${name}`;
      if (module.resources.has(address)) resources.push(inModule(module.address, address));
    }
  }
  return { values, resources };
}

/**
 * Returns the qualified names of the outputs that a `module.NAME` reference selects. Without an instance key or output
 * name, the reference covers all instances or outputs.
 */
function referencedOutputs(
  called: ModuleCallInstances | undefined,
  steps: readonly (PathStep | undefined)[],
): readonly string[] {
  if (called === undefined) return [];
  const { expansion, instances } = called;
  const kind = expansion === "unknown" ? "unknown" : expansion.kind;
  const key = kind === "each" || kind === "count" ? instanceKeyFromStep(kind, steps[0]) : undefined;
  const one = expansion !== "unknown" && hasKey(expansion, key) ? instances.get(key) : undefined;
  const output = steps[kind === "single" ? 0 : 1];
  return (one === undefined ? [...instances.values()] : [one]).flatMap((module) => {
    const names = [...module.configuration.outputs.keys()];
    const selected =
      output !== undefined && "attribute" in output
        ? names.filter((name) => name === output.attribute)
        : names;
    return selected.map((name) => qualifiedValueName(module, "output", name));
  });
}

function reportCycle(cycle: readonly string[], range: SourceRange, problems: DiagnosticCollector): void {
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

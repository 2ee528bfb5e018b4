/**
 * @module Prepares a configuration for evaluation. Loading assigns values to variables, creates a decoder for each
 * resource, sorts the resources by dependency, and reports every error that can be detected without evaluating an
 * instance.
 */

import {
  type Configuration,
  createBeforeDestroyError,
  isGuardedStep,
  mayDecryptFiles,
  type Resource,
  remoteStateSchema,
  remoteStateType,
} from "../../compiler/index.ts";
import type { ProviderSchema } from "../../core/index.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findClosestName, suggestName } from "../../diagnostics/suggestions.ts";
import type { FunctionDefinition } from "../../lang/eval/function-definition.ts";
import { inModule, withoutModuleKeys } from "../../values/address.ts";
import { LazyMap } from "../../values/lazy-map.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { once } from "../../values/memoize.ts";
import { type ResourceSchema, schemaType } from "../../values/schema/schema.ts";
import { schemaMarks } from "../../values/schema/sensitive-paths.ts";
import { compareText } from "../../values/set-order.ts";
import { displayName } from "../../values/step-name.ts";
import type { Type } from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import { computeTransitiveClosure, type Predecessors, sortTopologically } from "../graph/topological-sort.ts";
import { selectedWorkspace } from "../state/backend/workspace.ts";
import { subjectFromAddress } from "../step-address.ts";
import { type CircuitOrder, type LoadedCircuitBlock, orderCircuits } from "./circuit-order.ts";
import { DiagnosticCollector } from "./diagnostic-collector.ts";
import { withDirectLookups } from "./hosts/optimize-step-references.ts";
import { precomputeHosts } from "./hosts/precompute-hosts.ts";
import { checkCircuitHosts } from "./hosts/validate-hosts-argument.ts";
import { expandCall } from "./modules/expand-module-call.ts";
import { withCallSettings } from "./modules/inherit-module-settings.ts";
import { listBarriers } from "./modules/list-barriers.ts";
import {
  createRootModule,
  listCallers,
  type ModuleInstance,
  moduleInstances,
} from "./modules/module-instance.ts";
import { walkConfigurations } from "./modules/module-tree.ts";
import type { EvaluationContext } from "./names/evaluation-context.ts";
import { createFunctions } from "./names/functions.ts";
import { buildReferenceIndex, type ResourceDependencyLookup } from "./names/reference-index.ts";
import { createBodyDecoder, type FieldwiseBodyDecoder } from "./resources/body-decoder.ts";
import { qualifyResource } from "./resources/instance-identity.ts";
import { type Lifecycle, readLifecycle } from "./resources/lifecycle.ts";
import { findResourceReferences, type ResourceReferences } from "./resources/resource-references.ts";
import type { ResourceInShard, ShardBoundary } from "./resources/shard-boundary.ts";
import { oncePerRun, type RunCache } from "./run-cache.ts";
import { checkUnsupportedBlocks } from "./unsupported-blocks.ts";
import { checkFixedInputs, checkRootVariables } from "./variables/early-validation.ts";
import type { VariableInput } from "./variables/input-value.ts";
import { loadVariables, readVariableConstraint } from "./variables/variables.ts";

/** A resource in one module instance, ready to be evaluated. */
export interface LoadedResource extends ResourceReferences {
  /** The resource block. In a child module, its address is prefixed with the module path. */
  readonly resource: ResourceInShard;
  readonly module: ModuleInstance;
  readonly type: ResourceTypeInfo;
  readonly decoder: FieldwiseBodyDecoder;
  readonly lifecycle: Lifecycle;
  /**
   * Whether a replacement is created before the old object is deleted. This is true if the resource's `lifecycle` block
   * sets `create_before_destroy`, or if any direct or indirect dependent sets it. Otherwise the operations would form a
   * cycle.
   */
  readonly createBeforeDestroy: boolean;
  /** The addresses of the resource's direct dependencies, from references and `depends_on`. */
  readonly after: readonly string[];
  /** The resource's direct and indirect dependencies. */
  readonly predecessors: Predecessors;
  /** The sorted addresses of {@link predecessors}. They are listed on first use, because all lists together grow quadratically. */
  readonly allPredecessors: readonly string[];
  /** The direct and indirect dependencies in the form that the state file uses, which omits module instance keys. */
  readonly dependencies: readonly string[];
}

/** The schema of a resource type, together with cached information that is derived from the schema. */
export interface ResourceTypeInfo {
  readonly name: string;
  readonly schema: ResourceSchema;
  /** The HCL object type that describes the attributes of an instance. */
  readonly objectType: Type;
  /**
   * The attribute paths that the schema marks as sensitive. Paths inside repeated blocks are omitted, because the
   * number of blocks varies between instances.
   */
  readonly sensitive: readonly ValuePathWithMarks[];
}

/** A configuration that is ready to be planned or applied. */
export interface LoadedConfiguration {
  readonly configuration: Configuration;
  /** The inputs from which the variables were loaded, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  readonly planTime: Date;
  readonly evalContext: EvaluationContext;
  readonly types: ReadonlyMap<string, ResourceTypeInfo>;
  /** The resources by address, in dependency order and in the order of their circuits. */
  readonly resources: ReadonlyMap<string, LoadedResource>;
  /** Looks up the resources and named values that expressions depend on. */
  readonly references: ResourceDependencyLookup;
  /** All module instances, starting with the root module. */
  readonly modules: readonly ModuleInstance[];
  /** The `circuit` blocks that define their own `hosts`, keyed by full name, such as `web` or `module.a["x"].web`. */
  readonly circuits: ReadonlyMap<string, LoadedCircuitBlock>;
  readonly circuitOrder: CircuitOrder;
}

export interface LoadForEvaluationOptions {
  readonly configuration: Configuration;
  readonly schema: ProviderSchema;
  readonly variables: readonly VariableInput[];
  /** The functions that expressions can call during planning, keyed by name. */
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  readonly planTime: Date;
  /**
   * How to handle a variable that has neither a value nor a default: report an error, or treat it as unknown. Defaults
   * to "error".
   */
  readonly unset?: "error" | "unknown";
  /** Whether to ignore blocks that the embedded engine does not support. By default they are errors. */
  readonly ignoreUnsupportedBlocks?: boolean;
  /** Whether the caller knows that the host definitions are valid, so that they need not be checked. */
  readonly hasValidHosts?: boolean;
  /** Restricts the instances to those of one shard. */
  readonly shard?: ShardBoundary | undefined;
  /** Shares the evaluation of the hosts with other calls that differ only in their shard. */
  readonly runCache?: RunCache | undefined;
}

/**
 * Loads a configuration for evaluation. If any error is reported to `problems`, the result is incomplete and must not
 * be used.
 */
export function loadForEvaluation(
  options: LoadForEvaluationOptions,
  problems: DiagnosticCollector,
): LoadedConfiguration {
  const { configuration, schema, functions, runCache } = options;
  // Copy the compiler's errors, because they prevent evaluation. Its warnings are reported elsewhere.
  const errors = configuration.diagnostics.filter(({ severity }) => severity === "error");
  problems.reportAll(errors);
  // If compilation failed, discard the errors from the static checks below. They would repeat the compiler's more
  // precise errors.
  const ofText = errors.length > 0 ? new DiagnosticCollector() : problems;
  const configurations = new Set(
    [...walkConfigurations(configuration)].map((called) => called.configuration),
  );
  if (!options.ignoreUnsupportedBlocks)
    for (const one of configurations) problems.reportAll(checkUnsupportedBlocks(one, one !== configuration));
  const types = loadTypes(schema.resources);
  const dataTypes = LazyMap.from(loadTypes(schema.dataSources), (type) => type);
  dataTypes.define(remoteStateType, () => loadType(remoteStateType, remoteStateSchema));
  const constraints = new Map(
    [...configurations].flatMap(({ variables }) =>
      [...variables.values()].map(
        (variable) => [variable, readVariableConstraint(variable, problems)] as const,
      ),
    ),
  );
  const unset = options.unset ?? "error";
  const rawVariables = new Map<string, Value>();
  const settings = { functions, constraints, unset, rawVariables };
  const variables = loadVariables(configuration.variables, options.variables, settings, problems);
  const root: ModuleInstance = createRootModule(
    configuration,
    (module, call) => expandCall(module, call, evalContext, unset, problems),
    problems,
  );
  const evalContext = {
    root,
    variables,
    rawVariables: new Map([...variables, ...rawVariables]),
    constraints,
    resourceTypes: new Set([
      ...types.keys(),
      ...[...configurations].flatMap(({ resources }) => resources.map(({ type }) => type)),
    ]),
    functions,
    workspace: selectedWorkspace(process.env),
    ephemeralValues: new Map<string, Value>(),
  };
  const modules = [...moduleInstances(root)];
  const index = buildReferenceIndex(root, ofText);
  const complete: EvaluationContext = { ...evalContext, isFixed: index.isFixed, fixed: new Map() };
  // The command may not need the modules whose arguments are secrets, so this early check does not decrypt them.
  const withoutDecryption = mayDecryptFiles(configuration)
    ? {
        ...complete,
        functions: createFunctions(configuration.directory, { planTime: options.planTime }, false),
        fixed: new Map(),
      }
    : complete;
  if (!problems.failed) checkFixedInputs(modules, withoutDecryption, problems);
  if (!options.ignoreUnsupportedBlocks) checkRootVariables(complete, options.variables, problems);
  if (unset === "error" && errors.length === 0 && !options.hasValidHosts)
    problems.reportAll(
      oncePerRun(runCache, "host problems", () =>
        checkCircuitHosts({ modules, evalContext: complete, references: index }, schema),
      ),
    );
  const circuits = new Map(modules.flatMap(listCircuits));
  const prepared = prepareResources(
    configurations,
    { managed: types, data: dataTypes },
    { ofText, problems },
  );
  return {
    configuration,
    variables: options.variables,
    planTime: options.planTime,
    types,
    references: index,
    modules,
    circuits,
    ...orderCircuits(root, circuits, loadResources(modules, prepared, index, ofText, options.shard)),
    evalContext:
      runCache === undefined || problems.failed
        ? complete
        : {
            ...complete,
            runCache,
            precomputed: oncePerRun(runCache, "host values", () => precomputeHosts(modules, complete)),
          },
  };
}

const listCircuits = (module: ModuleInstance): readonly (readonly [string, LoadedCircuitBlock])[] =>
  module.configuration.circuits
    .filter(
      ({ isCalled }) => !isCalled || (module.caller !== undefined && module.caller.call.member === undefined),
    )
    .map((circuit) => {
      const name = inModule(module.address, circuit.name);
      return [name, { circuit: { ...circuit, name }, module }];
    });

/**
 * Memoizes the resource types per provider schema, because a single command may load the configuration several times.
 */
const loadedTypes = new WeakMap<object, ReadonlyMap<string, ResourceTypeInfo>>();

function loadTypes(schemas: ReadonlyMap<string, ResourceSchema>): ReadonlyMap<string, ResourceTypeInfo> {
  return loadedTypes.getOrInsertComputed(schemas, () =>
    LazyMap.from(schemas, (schema, name) => loadType(name, schema)),
  );
}

const loadType = (name: string, schema: ResourceSchema): ResourceTypeInfo => ({
  name,
  schema,
  objectType: schemaType(schema),
  sensitive: schemaMarks(schema),
});

/** The parts of a loaded resource that all instances of its module share. */
type SharedResourceDefinition = Pick<LoadedResource, "type" | "decoder" | "lifecycle">;

function prepareResources(
  configurations: Iterable<Configuration>,
  typesByMode: Readonly<Record<"managed" | "data", ReadonlyMap<string, ResourceTypeInfo>>>,
  { ofText, problems }: { readonly ofText: DiagnosticCollector; readonly problems: DiagnosticCollector },
): ReadonlyMap<Resource, SharedResourceDefinition> {
  const found = new Map<Resource, SharedResourceDefinition>();
  for (const { resources } of configurations) {
    const addresses = new Set(resources.map(({ address }) => address));
    for (const resource of resources) {
      const types = typesByMode[resource.mode ?? "managed"];
      const type = types.get(resource.type);
      if (type === undefined) {
        ofText.report(unknownTypeError(resource, types.keys()));
        continue;
      }
      const decoder = createBodyDecoder(
        withDirectLookups(resource.body),
        type.schema,
        resource.range,
        "stored",
        isGuardedStep(resource),
      );
      ofText.reportAll(decoder.problems);
      const lifecycle = readLifecycle(
        resource.lifecycle && withDirectLookups(resource.lifecycle),
        type.schema,
        addresses,
        (problem) => problems.report(problem),
      );
      found.set(resource, { type, decoder, lifecycle });
    }
  }
  return found;
}

function loadResources(
  modules: readonly ModuleInstance[],
  known: ReadonlyMap<Resource, SharedResourceDefinition>,
  index: ResourceDependencyLookup,
  problems: DiagnosticCollector,
  shard: ShardBoundary | undefined,
): ReadonlyMap<string, LoadedResource> {
  const partial = new Map<
    string,
    Omit<LoadedResource, "predecessors" | "allPredecessors" | "dependencies" | "createBeforeDestroy">
  >();
  const barriers = new Map<string, () => readonly string[]>();
  for (const module of modules) {
    const callers = listCallers(module);
    const callWaits = callers.flatMap(({ module: from, call }) =>
      index.resolveDependsOn(from, call.dependsOn),
    );
    for (const resource of module.configuration.resources) {
      const shared = known.get(resource);
      if (shared === undefined) continue;
      const referred = findResourceReferences(resource, shared, module, index);
      const waits = [...index.resolveDependsOn(module, resource.dependsOn), ...callWaits];
      const after = [...new Set([...waits, ...referred.references])];
      const named = qualifyResource(withCallSettings(resource, callers), module);
      barriers.set(
        named.address,
        once(() => listBarriers(module, resource.address)),
      );
      partial.set(named.address, {
        ...shared,
        ...referred,
        resource: shard ? { ...named, shard } : named,
        module,
        after,
      });
    }
  }
  const dependencies = new Map([...partial].map(([address, { after }]) => [address, after]));
  const { names, cycle } = sortTopologically(dependencies);
  if (cycle !== undefined) problems.report(dependencyCycleError(cycle, partial));
  const all = computeTransitiveClosure(dependencies);
  const created = findCreateBeforeDestroy(partial, all);
  const action = [...created]
    .map((address) => partial.get(address)?.resource)
    .find((one) => one?.origin?.maintenance);
  if (action !== undefined) problems.report(createBeforeDestroyError(action));
  return new Map(
    names.map((address) => {
      const predecessors = all.get(address)!;
      const listSorted = once(() => predecessors.list().sort(compareText));
      const listStored = once(() =>
        toStoredDependencies([
          ...listSorted(),
          ...[address, ...listSorted()].flatMap((one) => barriers.get(one)!()),
        ]),
      );
      const loaded: LoadedResource = {
        ...partial.get(address)!,
        predecessors,
        createBeforeDestroy: created.has(address),
        get allPredecessors() {
          return listSorted();
        },
        get dependencies() {
          return listStored();
        },
      };
      return [address, loaded];
    }),
  );
}

/** Returns the addresses of the resources that set `create_before_destroy` or inherit it from a dependent resource. */
function findCreateBeforeDestroy(
  resources: ReadonlyMap<string, Pick<LoadedResource, "lifecycle">>,
  allPredecessors: ReadonlyMap<string, Predecessors>,
): ReadonlySet<string> {
  const found = new Set<string>();
  for (const [address, { lifecycle }] of resources) {
    if (!lifecycle.createBeforeDestroy) continue;
    found.add(address);
    for (const before of allPredecessors.get(address)!.list()) found.add(before);
  }
  return found;
}

/** Returns dependencies as the state lists them: sorted, and without module instance keys. */
const toStoredDependencies = (addresses: readonly string[]): readonly string[] =>
  [...new Set([...new Set(addresses)].map(withoutModuleKeys))].sort(compareText);

function unknownTypeError({ type, range }: Resource, types: Iterable<string>) {
  const near = findClosestName(type, types);
  const hint =
    near === undefined
      ? "Conn3x does not provide this resource type. To use resources of other providers, run with -engine=tofu."
      : suggestName(near);
  return errorDiagnostic("unknown-resource-type", `Unknown resource type "${type}"`, hint, { range });
}

function dependencyCycleError(
  cycle: readonly string[],
  resources: ReadonlyMap<string, { readonly resource: Resource }>,
) {
  const { range } = resources.get(cycle[0]!)!.resource;
  const names = cycle.map((address) => displayName(subjectFromAddress(address)));
  if (cycle.length === 1) {
    return errorDiagnostic(
      "self-reference",
      `${names[0]} refers to itself`,
      "A resource cannot depend on itself or on any of its own instances. Remove the reference.",
      {
        range,
      },
    );
  }
  return errorDiagnostic(
    "dependency-cycle",
    "Dependency cycle between resources",
    `Each of these resources depends on the next: ${[...names, names[0]].join(" → ")}. Remove one of the dependencies.`,
    { range },
  );
}

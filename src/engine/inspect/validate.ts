/** @module Validates the values in a configuration, without reading the state or contacting hosts. */

import type { Configuration } from "../../compiler/index.ts";
import { type DeclaredInstance, findConflicts, type Provider, withProvisionalId } from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { isEmbeddedEngineLimit } from "../../diagnostics/embedded-engine-limit.ts";
import { createOverlapTest } from "../../diagnostics/range-overlap.ts";
import type { SourceFile, SourceRange } from "../../diagnostics/source.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { adaptOptimization } from "../../platform/v8/flags.ts";
import type { InstanceKey } from "../../values/address.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isUnknown } from "../../values/value.ts";
import { evaluateRetryPolicy } from "../apply/retry-policy.ts";
import { addFailingHosts } from "../evaluate/add-hosts-to-errors.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { validateEphemeralResources } from "../evaluate/ephemeral/open-ephemeral-resources.ts";
import { getHostPlacements } from "../evaluate/hosts/host-zones.ts";
import { getInventory } from "../evaluate/hosts/inventory.ts";
import { checkUnorderedCircuits } from "../evaluate/hosts/unordered-circuits.ts";
import {
  checkCircuitHosts,
  findUsableHosts,
  type InvalidHostOverrides,
} from "../evaluate/hosts/validate-hosts-argument.ts";
import { checkRunOnHost } from "../evaluate/hosts/validate-run-on.ts";
import {
  type LoadedConfiguration,
  type LoadedResource,
  loadForEvaluation,
} from "../evaluate/load-configuration.ts";
import type { ModuleInstance } from "../evaluate/modules/module-instance.ts";
import { checkRandomValues } from "../evaluate/names/check-random-values.ts";
import type { EvaluationContext } from "../evaluate/names/evaluation-context.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { unknownBindings } from "../evaluate/names/instance-bindings.ts";
import { ResourceValueStore } from "../evaluate/names/resource-value-store.ts";
import { createScopeFactory, type ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { createUnknownNameResolver } from "../evaluate/names/unsupported-references.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { CachingEvaluator } from "../evaluate/resources/cached-evaluation.ts";
import {
  expandResource,
  getInstanceBindings,
  type InstanceExpansion,
  listInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import { getInstanceSubject, type InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { configureProvider } from "../evaluate/resources/provider-config.ts";
import type { RecordedResourceReference } from "../evaluate/resources/resource-values.ts";
import type { ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import { isDroppedAttributeWarning } from "../evaluate/variables/dropped-attributes.ts";
import { checkRootVariables } from "../evaluate/variables/early-validation.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { type EvaluatedInstanceConfig, evaluateCachedConfig } from "../plan/instance-config.ts";
import { createInstanceReporter } from "../plan/instance-diagnostics.ts";
import { createValueInterner, type ValueInterner } from "../plan/objects/value-interner.ts";
import { evaluateNamedValues, evaluateOutputs } from "../plan/outputs.ts";
import { checkImports } from "../plan/stored/imports.ts";
import { checkRollout } from "../rollout/host-schedule.ts";

export interface ValidateOptions {
  /**
   * The configuration. It may contain errors or blocks that this engine does not support, in which case the unaffected
   * parts are still validated.
   */
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** The values of input variables, lowest precedence first. A variable without a value or a default is unknown. */
  readonly variables: readonly VariableInput[];
  /** Whether functions such as `sops` decrypt files. By default, they need no key and their secrets are unknown. */
  readonly decrypts?: boolean;
}

/**
 * Evaluates the whole configuration, treating resource attributes as unknown, and asks the provider to validate every
 * instance. This finds the same problems that a plan reports before it contacts any host.
 *
 * @returns the diagnostics that are not already covered by `configuration.diagnostics`
 */
export function validateConfiguration(
  options: ValidateOptions,
  visit?: InstanceVisitor,
): readonly Diagnostic[] {
  const { configuration, provider } = options;
  const problems = new DiagnosticCollector();
  const loaded = loadTolerantly(options, problems);
  const providerProblems = new DiagnosticCollector();
  configureProvider(configuration, loaded.evalContext, provider, providerProblems);
  problems.reportAll(providerProblems.all);
  checkRootVariables(loaded.evalContext, options.variables, problems);
  const values = new ResourceValueStore();
  const scopes = createScopeFactory(loaded.evalContext, values, (problem) => problems.report(problem));
  checkRollouts(loaded, scopes, problems);
  if (configuration.fleet !== undefined) problems.reportAll(getHostPlacements(loaded).problems);
  problems.reportAll(checkRandomValues(configuration));
  checkImports(loaded, problems);
  validateEphemeralResources(loaded, provider, problems);
  const holders = validateResources(loaded, values, { scopes, provider, problems, visit });
  if (configuration.procedure === undefined) problems.reportAll(findConflicts(holders));
  evaluateNamedValues(scopes, loaded);
  evaluateOutputs(scopes, loaded, problems);
  const isReported = createDuplicateFilter(configuration.diagnostics);
  const isNearGap = createOverlapTest(configuration.gaps ?? []);
  return problems.all.filter(
    (problem) =>
      !configuration.diagnostics.includes(problem) &&
      !isReported(problem) &&
      (problem.range === undefined || !isNearGap(problem.range)),
  );
}

/**
 * Treats every unset variable as unknown. Use it when a variable source, such as a `.tfvars` file, could not be read
 * and might have set them.
 */
export function withUnreadVariables(
  inputs: readonly VariableInput[],
  { variables }: Configuration,
): readonly VariableInput[] {
  const supplied = new Set(inputs.map(({ name }) => name));
  const unread = [...variables.keys()].filter((name) => !supplied.has(name));
  return [
    ...inputs,
    ...unread.map((name): VariableInput => ({ name, text: "", form: "broken", source: "" })),
  ];
}

/** A callback that receives each instance that could be evaluated. */
type InstanceVisitor = (
  loaded: LoadedResource,
  subject: InstanceIdentity,
  key: InstanceKey,
  object: EvaluatedInstanceConfig,
) => void;

/** Returns whether to include a resource instance in the operation, given its resource address and key. */
export type InstanceFilter = (resource: string, key: InstanceKey, expansion?: InstanceExpansion) => boolean;

/**
 * Limits how many instances are validated before hosts are contacted. `inAll` is divided evenly among the resources,
 * and `ofEach` is the minimum per resource. A sample is enough because an invalid setting almost always affects every
 * instance. The rest are validated when they are planned.
 */
const sampleSize = { inAll: 100, ofEach: 2 };

/**
 * Validates a few instances of each resource, so that configuration errors are reported before any host is contacted
 * (rule U4).
 *
 * @param found receives the diagnostics if at least one of them is an error
 * @returns the validated configurations by instance address, which the plan can reuse
 */
export function validateSample(
  loaded: LoadedConfiguration,
  provider: Provider,
  isSelected: InstanceFilter,
  found: DiagnosticCollector,
): ReadonlyMap<string, EvaluatedInstanceConfig> {
  const { inAll, ofEach } = sampleSize;
  const most = Math.max(ofEach, Math.floor(inAll / Math.max(1, loaded.resources.size)));
  const seen = new Map<string, number>();
  const { problems: sample, validated } = validateSelected(loaded, provider, (resource, key, expansion) => {
    const count = seen.get(resource) ?? 0;
    if (count >= most || !isSelected(resource, key, expansion)) return false;
    seen.set(resource, count + 1);
    return true;
  });
  if (!sample.failed) return validated;
  // Validate all instances, so that the error lists every affected host instead of only the sampled ones.
  const isSample = [...seen.values()].includes(most);
  const again = { ...loaded, evalContext: { ...loaded.evalContext, fixed: new Map() } };
  const whole = isSample ? validateSelected(again, provider, isSelected).problems : sample;
  found.reportAll((whole.failed ? whole : sample).all);
  return validated;
}

/**
 * Makes the provider mask the secrets of a configuration that is not planned, such as the circuits around a procedure.
 * Errors are ignored, and values that depend on unset variables or on hosts are skipped.
 *
 * @returns the loaded configuration
 */
export function maskConfiguredSecrets(
  options: ValidateOptions & { readonly shard?: ShardBoundary },
): LoadedConfiguration {
  const { provider } = options;
  const problems = new DiagnosticCollector();
  const loaded = loadTolerantly({ ...options, decrypts: true }, problems);
  const values = new ResourceValueStore();
  const scopes = createScopeFactory(loaded.evalContext, values, (problem) => problems.report(problem));
  // The provider registers the settings that are sensitive in the schema when it validates an instance.
  const visit: InstanceVisitor = (_loaded, _subject, _key, { config, marks }) =>
    provider.maskInMessages(marks.flatMap(({ path }) => getPath(config, path) ?? []).flatMap(collectStrings));
  validateResources(loaded, values, { scopes, provider, problems, visit });
  return loaded;
}

function validateSelected(loaded: LoadedConfiguration, provider: Provider, isSelected: InstanceFilter) {
  const problems = new DiagnosticCollector();
  const validated = new Map<string, EvaluatedInstanceConfig>();
  const values = new ResourceValueStore();
  const scopes = createScopeFactory(loaded.evalContext, values, (problem) => problems.report(problem));
  checkRollouts(loaded, scopes, problems);
  validateResources(loaded, values, { scopes, provider, problems, validated }, isSelected);
  return { problems, validated };
}

function checkRollouts(
  loaded: LoadedConfiguration,
  scopes: ScopeFactory,
  problems: DiagnosticCollector,
): void {
  for (const { circuit, module } of loaded.circuits.values())
    if (circuit.rollout !== undefined)
      checkRollout(circuit, getInventory(loaded), scopes.scope({}, undefined, module), problems);
}

interface ValidationContext {
  readonly scopes: ScopeFactory;
  readonly provider: Provider;
  readonly problems: DiagnosticCollector;
  /**
   * Caches validated configurations for planning to reuse, keyed by instance address. Configurations that depend on
   * other resources or on the state are not cached.
   */
  readonly validated?: Map<string, EvaluatedInstanceConfig>;
  readonly visit?: InstanceVisitor | undefined;
}

function validateResources(
  loaded: LoadedConfiguration,
  values: ResourceValueStore,
  context: ValidationContext,
  isSelected: InstanceFilter = () => true,
): readonly DeclaredInstance[] {
  const holders: DeclaredInstance[] = [];
  const [share, evaluator] = [createValueInterner(), new CachingEvaluator(context.scopes)];
  for (const resource of loaded.resources.values()) {
    const expansion = tryExpandResource(resource, context.scopes, context.problems);
    // A resource with zero instances is validated using a placeholder instance. References to it stay unknown.
    if (expansion !== "unknown" && listInstanceKeys(expansion).length > 0)
      values.declare(resource.resource.address, expansion, resource.type.objectType);
    const instances = listInstancesToValidate(expansion);
    if (context.validated === undefined) adaptOptimization(instances.length * loaded.resources.size);
    for (const instance of instances)
      if (isSelected(resource.resource.address, instance.key, instance.expansion))
        holders.push(...validateInstance(resource, instance, context, share, evaluator));
  }
  return holders;
}

export type HostValidationOptions = Omit<ValidateOptions, "provider"> & {
  readonly provider: Pick<ValidateOptions["provider"], "schema">;
};

/**
 * Validates the host settings of every `circuit` block. The configuration must have compiled without errors. It may use
 * features that only OpenTofu supports. The result includes the warnings about dropped attributes of module arguments,
 * which OpenTofu reports only for literal objects.
 *
 * @param checksOrder whether to warn about circuits that share a host but do not depend on each other
 */
export function validateHosts(
  options: HostValidationOptions,
  { checksOrder = false } = {},
): readonly Diagnostic[] {
  const loadProblems = new DiagnosticCollector();
  const loaded = loadTolerantly(options, loadProblems);
  const problems = new DiagnosticCollector();
  problems.reportAll(loadProblems.all.filter(isDroppedAttributeWarning));
  problems.reportAll(checkCircuitHosts(loaded, options.provider.schema));
  if (checksOrder && !problems.failed) problems.reportAll(checkUnorderedCircuits(loaded));
  return problems.all.filter((problem) => !isEmbeddedEngineLimit(problem));
}

/**
 * Loads a configuration, substituting unknown values for invalid parts and for blocks that this engine does not
 * support.
 */
export function loadTolerantly(
  {
    configuration,
    provider: { schema },
    variables,
    decrypts = false,
    shard,
  }: Omit<HostValidationOptions, "provider"> & {
    readonly provider: Pick<Provider, "schema">;
    readonly shard?: ShardBoundary;
  },
  problems: DiagnosticCollector,
): LoadedConfiguration {
  const planTime = new Date();
  const functions = createFunctions(configuration.directory, { planTime }, decrypts);
  const loaded = loadForEvaluation(
    {
      configuration,
      schema,
      variables,
      functions,
      planTime,
      unset: "unknown",
      ignoreUnsupportedBlocks: true,
      shard,
      runCache: shard?.runCache,
    },
    problems,
  );
  const elsewhere = createUnknownResolver(loaded.modules);
  const evalContext: EvaluationContext = { ...loaded.evalContext, elsewhere };
  const hosts = findUsableHosts({ ...loaded, evalContext }, schema, problems);
  return { ...loaded, evalContext: { ...evalContext, elsewhere: withHosts(hosts, elsewhere) } };
}

type ReferenceResolverOverride = NonNullable<EvaluationContext["elsewhere"]>;

function createUnknownResolver(modules: readonly ModuleInstance[]): ReferenceResolverOverride {
  const unknown = new Map(
    modules.map(({ configuration }) => [configuration, createUnknownNameResolver(configuration)]),
  );
  return (root, steps, { configuration }) => unknown.get(configuration)?.(root, steps);
}

/**
 * Wraps a name resolver so that the generated locals that hold each `circuit` block's hosts resolve to the values in
 * `hosts`.
 */
const withHosts =
  (hosts: InvalidHostOverrides, otherwise: ReferenceResolverOverride): ReferenceResolverOverride =>
  (root, steps, module) => {
    const [first] = steps;
    const value =
      root === "local" && first && "attribute" in first ? hosts.get(module)?.get(first.attribute) : undefined;
    return value === undefined ? otherwise(root, steps, module) : { value, consumed: 1 };
  };

/** Expands a resource's `count` or `for_each`. Returns `unknown` if the expression is invalid or not known yet. */
function tryExpandResource(
  { resource, module }: LoadedResource,
  scopes: ScopeFactory,
  problems: DiagnosticCollector,
): InstanceExpansion | "unknown" {
  const { forEach, count, enabled } = resource;
  const expression = forEach ?? count ?? enabled;
  const scope = scopes.scope({}, undefined, module);
  if (expression !== undefined) {
    const { value, diagnostics } = evaluate(expression, scope);
    if (!problems.reportAll(addFailingHosts(diagnostics, expression, scope))) return "unknown";
    if (isUnknown(value) || (value.type.kind === "set" && !isWhollyKnown(value))) return "unknown";
  }
  const { expansion, diagnostics } = expandResource(resource, scope);
  problems.reportAll(diagnostics);
  return expansion ?? "unknown";
}

interface InstanceToValidate {
  readonly key: InstanceKey;
  /**
   * The evaluated `count` or `for_each` of the resource. Undefined for the placeholder that is validated when no
   * instances are known.
   */
  readonly expansion?: InstanceExpansion;
}

/**
 * Returns the instances to validate. If none are known, returns one placeholder whose `each` and `count` are unknown.
 */
function listInstancesToValidate(expansion: InstanceExpansion | "unknown"): readonly InstanceToValidate[] {
  const known = expansion === "unknown" ? [] : listInstanceKeys(expansion);
  if (expansion !== "unknown" && known.length > 0) return known.map((key) => ({ key, expansion }));
  return [{ key: undefined }];
}

/**
 * Validates one resource instance. Returns its planned values if its ID is already known, so that the caller can detect
 * two resources that manage the same object.
 */
function validateInstance(
  loaded: LoadedResource,
  { key, expansion }: InstanceToValidate,
  { scopes, provider, problems, validated, visit }: ValidationContext,
  share: ValueInterner,
  evaluator: CachingEvaluator,
): readonly DeclaredInstance[] {
  const { resource, type } = loaded;
  const self = expansion === undefined ? unknownBindings : getInstanceBindings(expansion, key);
  const subject = getInstanceSubject(resource, resource.address, key, expansion);
  const report = createInstanceReporter(problems, subject, resource.body, resource.range);
  // A setting that fails to evaluate becomes unknown, so validation continues and reports errors in the other settings.
  const reportAndContinue = (found: readonly Diagnostic[]): boolean => report(found) || true;
  // Stop if `run_on` names a host that does not exist, because that would cause misleading errors about SSH settings.
  if (!report(checkRunOnHost(loaded, scopes.scope(self, undefined, loaded.module)))) return [];
  report(evaluateRetryPolicy({ loaded }, self, scopes, "passed").problems ?? []);
  const accesses: RecordedResourceReference[] = [];
  const configured = evaluateCachedConfig(
    { loaded, self, refreshed: undefined, subject, share },
    evaluator,
    accesses,
    reportAndContinue,
  );
  if (configured === undefined) return [];
  visit?.(loaded, subject, key, configured);
  const { config, marks } = configured;
  const isData = resource.mode === "data";
  const invalid = isData
    ? provider.validateDataConfig(type.name, config)
    : provider.validateResourceConfig(type.name, config);
  report(withoutSecrets(invalid, config, marks));
  // Skip conflict detection for placeholder instances, which may never exist, and for data sources, which do not manage
  // anything.
  if (self === unknownBindings || isData) return [];
  const isFinal =
    accesses.length === 0 && loaded.lifecycle.ignoreChanges.length === 0 && isWhollyKnown(config);
  if (isFinal && invalid.length === 0) validated?.set(subject.address, { config, marks });
  const planned = withProvisionalId(type, config, marks);
  // The claims of a kind rely on valid settings.
  if (planned === undefined || hasErrors(invalid)) return [];
  const { address, range } = resource;
  return [
    {
      type: type.name,
      after: planned,
      marks,
      subject,
      resource: address,
      range,
      predecessors: loaded.predecessors,
    },
  ];
}

/**
 * Returns a predicate that checks whether a diagnostic's source range already contains a reported error.
 *
 * @param found the diagnostics reported so far, of which only errors are considered
 */
function createDuplicateFilter(found: readonly Diagnostic[]): (problem: Diagnostic) => boolean {
  const byFile = new Map<SourceFile, SourceRange[]>();
  for (const { severity, range } of found) {
    if (severity !== "error" || range === undefined) continue;
    byFile.getOrInsert(range.file, []).push(range);
  }
  return ({ range }) =>
    range !== undefined &&
    (byFile.get(range.file) ?? []).some((error) => range.start <= error.start && error.end <= range.end);
}

/**
 * @module Opens the ephemeral resources that a command needs, before it evaluates anything that uses them. No result
 * depends on a lease, so the resources are closed again at once, and a killed run leaves no Vault token behind.
 */

import { collectEphemeralExpressions, type EphemeralResource } from "../../../compiler/index.ts";
import {
  type EphemeralResourceProvider,
  ephemeralResourceSchemas,
  type Provider,
} from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../../platform/files/file-access-boundary.ts";
import { type InstanceKey, inModule, withKey } from "../../../values/address.ts";
import { markPaths, unmarkDeep, withMark } from "../../../values/marks.ts";
import { memoize } from "../../../values/memoize.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { schemaMarks } from "../../../values/schema/sensitive-paths.ts";
import { objectValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import { DiagnosticCollector } from "../diagnostic-collector.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import { unknownBindings } from "../names/instance-bindings.ts";
import type { ModuleExpressions } from "../names/reference-index.ts";
import { createScopeFactory } from "../names/scope-factory.ts";
import { withoutSecrets } from "../redact-diagnostics.ts";
import { createBodyDecoder } from "../resources/body-decoder.ts";
import { expand, getInstanceBindings, listInstanceKeys } from "../resources/instance-expansion.ts";
import { unknownResources } from "../resources/resource-values.ts";
import { settingRange } from "../resources/setting-source-range.ts";

/** An ephemeral resource in one module instance. */
interface LoadedEphemeralResource {
  /** The full address, such as `module.a.ephemeral.conn3x_sops.b`. */
  readonly address: string;
  readonly resource: EphemeralResource;
  readonly module: ModuleInstance;
}

/** The evaluated configuration of one instance, without marks. */
interface EphemeralInstance extends ReturnType<typeof unmarkDeep> {
  readonly key: InstanceKey;
}

/** The results of each provider by type and configuration, because one command may load the configuration several times. */
const getResults = memoize((_provider: EphemeralResourceProvider) => new Map<string, Value>());

const listEphemeralResources = ({ modules }: LoadedConfiguration): readonly LoadedEphemeralResource[] =>
  modules.flatMap((module) =>
    (module.configuration.ephemeralResources ?? []).map((resource) => ({
      address: inModule(module.address, resource.address),
      resource,
      module,
    })),
  );

/**
 * Opens the ephemeral resources that some expressions depend on, and makes their values available in `loaded`. Does
 * nothing if `problems` already contains an error. With `-untrusted`, the values stay unknown, because the
 * configuration could disclose them.
 *
 * @param listUses returns the expressions that the command evaluates. It is called only if ephemeral resources exist.
 * @param optional further expressions that the command may not need. If a resource that only they use cannot be
 *   opened, its failed instances are unknown and the errors are added to `deferred`.
 */
export async function openEphemeralResources(
  loaded: LoadedConfiguration,
  { ephemeral }: Provider,
  problems: DiagnosticCollector,
  listUses: () => readonly ModuleExpressions[],
  optional?: { readonly uses: ModuleExpressions; readonly deferred: DiagnosticCollector },
): Promise<void> {
  const declared = new Map(listEphemeralResources(loaded).map((one) => [one.address, one]));
  if (declared.size === 0 || ephemeral === undefined || problems.failed || isCheckoutUntrusted()) return;
  const handles: string[] = [];
  try {
    const required = new Set(loaded.references.namesOf(listUses()));
    for (const name of new Set([
      ...required,
      ...loaded.references.namesOf(optional ? [optional.uses] : []),
    ])) {
      const one = declared.get(name);
      if (one === undefined) continue;
      const own = required.has(name) ? problems : new DiagnosticCollector();
      const value = await openResource(one, loaded, { ephemeral, problems: own, handles });
      if (problems.failed) return;
      if (own !== problems) {
        // The configuration of a resource is unknown if it uses another one that has failed.
        const isConsequence = value === undefined && optional!.deferred.failed;
        if (!isConsequence) (own.failed ? optional!.deferred : problems).reportAll(own.all);
      }
      if (value === undefined) {
        // The cache may hold local values whose errors were not reported to `problems`.
        loaded.evalContext.fixed.clear();
        continue;
      }
      loaded.evalContext.ephemeralValues.set(name, value);
      // The cache may hold values that were computed while the resource was unknown.
      loaded.evalContext.fixed.clear();
    }
  } finally {
    problems.reportAll((await Promise.all(handles.map(ephemeral.close))).flat());
  }
}

/**
 * Opens all instances of a resource and returns its value, in which the instances that failed are unknown. Returns
 * undefined after reporting an error in the configuration.
 */
async function openResource(
  one: LoadedEphemeralResource,
  loaded: LoadedConfiguration,
  {
    ephemeral,
    problems,
    handles,
  }: { ephemeral: EphemeralResourceProvider; problems: DiagnosticCollector; handles: string[] },
): Promise<Value | undefined> {
  const { resource, module } = one;
  const [dependency] = [
    ...loaded.references.valuesOf(module, collectEphemeralExpressions(resource)),
    ...loaded.references.resolveDependsOn(module, resource.dependsOn),
  ];
  if (dependency !== undefined) problems.report(unknownConfigurationError(one, dependency));
  if (problems.failed) return undefined;
  const { kind, instances } = evaluateInstances(one, loaded, ephemeral, problems);
  if (!problems.failed && (kind === undefined || !instances.every(({ value }) => isWhollyKnown(value))))
    problems.report(unknownConfigurationError(one, "a value that is known only during the apply"));
  if (problems.failed) return undefined;
  const results = getResults(ephemeral);
  const schema = ephemeralResourceSchemas.get(resource.type)!;
  const sensitive = schemaMarks(schema);
  const values = await Promise.all(
    instances.map(async (instance) => {
      const key = `${resource.type} ${valueKey(instance.value)}`;
      if (!results.has(key)) {
        const { opened, diagnostics } = await ephemeral.open(resource.type, instance.value);
        problems.reportAll(locate(diagnostics, one, instance));
        if (opened === undefined) return unknownValue(schemaType(schema));
        handles.push(opened.handle);
        results.set(key, opened.result);
      }
      return markPaths(results.get(key)!, [...instance.paths, ...sensitive]);
    }),
  );
  if (kind === "single") return withMark(values[0]!, "ephemeral");
  const whole =
    kind === "count"
      ? tupleValue(values)
      : objectValue(new Map(instances.map(({ key }, i) => [String(key), values[i]!])));
  return withMark(whole, "ephemeral");
}

/** Evaluates and validates the instances of a resource. If they are unknown, `kind` is undefined. */
function evaluateInstances(
  one: LoadedEphemeralResource,
  { evalContext }: LoadedConfiguration,
  ephemeral: EphemeralResourceProvider,
  problems: DiagnosticCollector,
) {
  const { resource, module } = one;
  const report = (problem: Diagnostic) => problems.report(problem);
  const scopes = createScopeFactory(evalContext, unknownResources, report);
  const decoder = createBodyDecoder(
    resource.body,
    ephemeralResourceSchemas.get(resource.type)!,
    resource.range,
    "used",
  );
  const { expansion, diagnostics } = expand(
    resource.forEach,
    resource.count,
    scopes.scope({}, undefined, module),
  );
  problems.reportAll([...decoder.problems, ...diagnostics]);
  const instances = (expansion === undefined ? [undefined] : listInstanceKeys(expansion)).map(
    (key): EphemeralInstance => {
      const self = expansion === undefined ? unknownBindings : getInstanceBindings(expansion, key);
      const instance = { key, ...unmarkDeep(decoder.decode(scopes.scope(self, undefined, module), report)) };
      problems.reportAll(locate(ephemeral.validate(resource.type, instance.value), one, instance));
      return instance;
    },
  );
  return { kind: expansion?.kind, instances };
}

/** Validates the configurations of all ephemeral resources without opening any. */
export function validateEphemeralResources(
  loaded: LoadedConfiguration,
  { ephemeral }: Provider,
  problems: DiagnosticCollector,
): void {
  if (ephemeral === undefined) return;
  for (const one of listEphemeralResources(loaded)) evaluateInstances(one, loaded, ephemeral, problems);
}

/** Masks the instance's sensitive settings in the provider's diagnostics, and adds their source location. */
const locate = (
  diagnostics: readonly Diagnostic[],
  { address, resource }: LoadedEphemeralResource,
  { key, value, paths }: EphemeralInstance,
): readonly Diagnostic[] =>
  withoutSecrets(diagnostics, value, paths).map((diagnostic) => ({
    range: settingRange(resource.body, diagnostic.attribute) ?? resource.range,
    address: withKey(address, key),
    ...diagnostic,
  }));

const unknownConfigurationError = (
  { address, resource }: LoadedEphemeralResource,
  dependency: string,
): Diagnostic =>
  errorDiagnostic(
    "external-engine-required",
    "External engine required",
    `${address} depends on ${dependency}, but the embedded engine opens ephemeral resources before it reads any host. Use only variables, local values and other ephemeral resources in the block, or use -engine=tofu.`,
    { range: resource.range },
  );

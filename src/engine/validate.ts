/**
 * @module Checks the values of a configuration, as far as that is possible without a state and without hosts.
 */

import type { Configuration } from "../compiler/index.ts";
import { contradictions, type Holder, identified, type Provider } from "../core/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { SourceFile, SourceRange } from "../diagnostics/source.ts";
import { touching } from "../diagnostics/touching.ts";
import { evaluate } from "../lang/eval/evaluate.ts";
import type { InstanceKey } from "../values/address.ts";
import { isUnknown } from "../values/value.ts";
import { isWhollyKnown } from "../values/walk.ts";
import { attemptsOf } from "./apply/attempts.ts";
import { namingHosts } from "./evaluate/failing-hosts.ts";
import { checkCircuitHosts, type UsableHosts, usableHosts } from "./evaluate/hosts/circuit-hosts.ts";
import { checkRollout } from "./evaluate/hosts/fleet.ts";
import { inventoryOf } from "./evaluate/hosts/inventory.ts";
import { unknownRunOn } from "./evaluate/hosts/run-on.ts";
import { type Loaded, type LoadedResource, load } from "./evaluate/load.ts";
import type { ModuleInstance } from "./evaluate/modules/module-instance.ts";
import { functionsFor } from "./evaluate/names/functions.ts";
import { PhaseValues } from "./evaluate/names/phase-values.ts";
import { anySelf, type Self } from "./evaluate/names/self.ts";
import type { Surroundings } from "./evaluate/names/surroundings.ts";
import { unknownNames } from "./evaluate/names/unknown-names.ts";
import { createWorld, type World } from "./evaluate/names/world.ts";
import { Problems } from "./evaluate/problems.ts";
import { type Expansion, expandResource, keysOf, selfOf } from "./evaluate/resources/expansion.ts";
import { configureProvider } from "./evaluate/resources/provider-config.ts";
import type { Access } from "./evaluate/resources/resource-values.ts";
import { type Subject, subjectOf } from "./evaluate/resources/subject.ts";
import { checkRootVariables } from "./evaluate/variables/given-values.ts";
import type { VariableInput } from "./evaluate/variables/input-value.ts";
import { withoutSecrets } from "./evaluate/without-secrets.ts";
import { reporter } from "./plan/instance-reporter.ts";
import { type Share, sharedValues, withSharedLogin } from "./plan/objects/shared-values.ts";
import { evaluateNamedValues, evaluateOutputs } from "./plan/outputs.ts";
import { type ConfiguredObject, configuredObject } from "./plan/plan-instance.ts";
import { checkImports } from "./plan/stored/imports.ts";

export interface ValidateOptions {
  /**
   * It may have errors, and blocks that are not for this engine: what does not depend on them is looked at all the
   * same.
   */
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** Lowest precedence first. A variable without a value and without a default is unknown. */
  readonly variables: readonly VariableInput[];
}

/**
 * Evaluates everything with what resources give unknown, and has the provider look at every configured object. Finds
 * what a plan would find before its first question to a host.
 *
 * @returns what the configuration's own diagnostics do not say
 */
export function validateConfiguration(options: ValidateOptions, visit?: Visit): readonly Diagnostic[] {
  const { configuration, provider } = options;
  const problems = new Problems();
  const loaded = loadTolerantly(options, problems);
  const ofProvider = new Problems();
  configureProvider(configuration, loaded.surroundings, provider, ofProvider);
  problems.reportAll(ofProvider.all);
  checkRootVariables(loaded.surroundings, options.variables, problems);
  const values = new PhaseValues();
  const world = createWorld(loaded.surroundings, values, (problem) => problems.report(problem));
  checkRollouts(loaded, world, problems);
  checkImports(loaded, problems);
  const holders = validateResources(loaded, values, { world, provider, problems, visit });
  problems.reportAll(contradictions(holders));
  evaluateNamedValues(world, loaded);
  evaluateOutputs(world, loaded, problems);
  const isReported = alreadyReported(configuration.diagnostics);
  const isNearGap = touching(configuration.gaps ?? []);
  return problems.all.filter(
    (problem) =>
      !configuration.diagnostics.includes(problem) &&
      !isReported(problem) &&
      (problem.range === undefined || !isNearGap(problem.range)),
  );
}

/** Adds an unknown value for each variable without an input, because an unreadable source may have set that variable. */
export function withUnreadVariables(
  inputs: readonly VariableInput[],
  { variables }: Configuration,
): readonly VariableInput[] {
  const given = new Set(inputs.map(({ name }) => name));
  const unread = [...variables.keys()].filter((name) => !given.has(name));
  return [
    ...inputs,
    ...unread.map((name): VariableInput => ({ name, text: "", form: "broken", source: "" })),
  ];
}

/** Is given each instance that could be evaluated. */
type Visit = (loaded: LoadedResource, subject: Subject, key: InstanceKey, object: ConfiguredObject) => void;

/** Whether an instance is to be looked at. By the resource's address. */
export type IsMeant = (resource: string, key: InstanceKey, expansion?: Expansion) => boolean;

/**
 * How many instances are looked at before any host is asked, and how many of a resource at the least: what is wrong with a
 * setting is nearly always so for all of them, and the others are validated when they are planned.
 */
const lookedAtFirst = { inAll: 100, ofEach: 2 };

/**
 * Finds what is wrong with the configured objects before any host is asked for anything (U4).
 *
 * @param found gets the diagnostics, if there is an error among them
 * @returns by instance address, the objects that a plan need not evaluate and validate again
 */
export function validateFirst(
  loaded: Loaded,
  provider: Provider,
  isMeant: IsMeant,
  found: Problems,
): ReadonlyMap<string, ConfiguredObject> {
  const { inAll, ofEach } = lookedAtFirst;
  const most = Math.max(ofEach, Math.floor(inAll / Math.max(1, loaded.resources.size)));
  const seen = new Map<string, number>();
  const { problems: sample, validated } = validateSome(loaded, provider, (resource, key, expansion) => {
    const count = seen.get(resource) ?? 0;
    if (count >= most || !isMeant(resource, key, expansion)) return false;
    seen.set(resource, count + 1);
    return true;
  });
  if (!sample.failed) return validated;
  // An error names all hosts that it shows on, and not those of the sample.
  const isSample = [...seen.values()].includes(most);
  const again = { ...loaded, surroundings: { ...loaded.surroundings, fixed: new Map() } };
  const whole = isSample ? validateSome(again, provider, isMeant).problems : sample;
  found.reportAll((whole.failed ? whole : sample).all);
  return validated;
}

function validateSome(loaded: Loaded, provider: Provider, isMeant: IsMeant) {
  const problems = new Problems();
  const validated = new Map<string, ConfiguredObject>();
  const values = new PhaseValues();
  const world = createWorld(loaded.surroundings, values, (problem) => problems.report(problem));
  checkRollouts(loaded, world, problems);
  validateResources(loaded, values, { world, provider, problems, validated }, isMeant);
  return { problems, validated };
}

function checkRollouts(loaded: Loaded, world: World, problems: Problems): void {
  for (const { circuit, module } of loaded.circuits.values())
    if (circuit.rollout !== undefined)
      checkRollout(circuit, inventoryOf(loaded), world.scope({}, undefined, module), problems);
}

interface Validating {
  readonly world: World;
  readonly provider: Provider;
  readonly problems: Problems;
  /** Gets the objects that are valid and depend on no resource and no state, by instance address. */
  readonly validated?: Map<string, ConfiguredObject>;
  readonly visit?: Visit | undefined;
}

function validateResources(
  loaded: Loaded,
  values: PhaseValues,
  validating: Validating,
  isMeant: IsMeant = () => true,
): readonly Holder[] {
  const holders: Holder[] = [];
  const share = sharedValues();
  for (const resource of loaded.resources.values()) {
    const expansion = expansionOf(resource, validating.world, validating.problems);
    // A resource without instances is validated through one stand-in, and references to it stay unknown.
    if (expansion !== "unknown" && keysOf(expansion).length > 0)
      values.declare(resource.resource.address, expansion, resource.type.objectType);
    for (const instance of instancesOf(expansion))
      if (isMeant(resource.resource.address, instance.key, instance.expansion))
        holders.push(...validateInstance(resource, instance, validating, share));
  }
  return holders;
}

export type HostsOptions = Omit<ValidateOptions, "provider"> & {
  readonly provider: Pick<ValidateOptions["provider"], "schema">;
};

/** What is wrong with the values of the circuits' hosts: of a configuration without errors, whichever engine it is for. */
export function validateHosts(options: HostsOptions): readonly Diagnostic[] {
  const ofRest = new Problems();
  const { modules, surroundings } = loadTolerantly(options, ofRest);
  const problems = new Problems();
  checkCircuitHosts(modules, surroundings, options.provider.schema, problems);
  return problems.all;
}

/** With unknown values for what this engine does not have, and for what is wrong. */
export function loadTolerantly(
  { configuration, provider: { schema }, variables }: HostsOptions,
  problems: Problems,
): Loaded {
  const planTime = new Date();
  const functions = functionsFor(configuration.directory, { planTime });
  const loaded = load(
    { configuration, schema, variables, functions, planTime, unset: "unknown", passesForeign: true },
    problems,
  );
  const { modules } = loaded;
  const elsewhere = unknownIn(modules);
  const surroundings: Surroundings = { ...loaded.surroundings, elsewhere };
  const hosts = usableHosts(modules, surroundings, schema, problems);
  return { ...loaded, surroundings: { ...surroundings, elsewhere: withHosts(hosts, elsewhere) } };
}

type Elsewhere = NonNullable<Surroundings["elsewhere"]>;

function unknownIn(modules: readonly ModuleInstance[]): Elsewhere {
  const unknown = new Map(modules.map(({ configuration }) => [configuration, unknownNames(configuration)]));
  return (root, steps, { configuration }) => unknown.get(configuration)?.(root, steps);
}

/** With local values that are given. */
const withHosts =
  (hosts: UsableHosts, otherwise: Elsewhere): Elsewhere =>
  (root, steps, module) => {
    const [first] = steps;
    const value =
      root === "local" && first && "attribute" in first ? hosts.get(module)?.get(first.attribute) : undefined;
    return value === undefined ? otherwise(root, steps, module) : { value, consumed: 1 };
  };

/** Which instances there are; `unknown` when that depends on what is not known here, or wrong. */
function expansionOf(
  { resource, module }: LoadedResource,
  world: World,
  problems: Problems,
): Expansion | "unknown" {
  const { forEach, count } = resource;
  const expression = forEach ?? count;
  const scope = world.scope({}, undefined, module);
  if (expression !== undefined) {
    const { value, diagnostics } = evaluate(expression, scope);
    if (!problems.reportAll(namingHosts(diagnostics, expression, scope))) return "unknown";
    if (isUnknown(value) || (value.type.kind === "set" && !isWhollyKnown(value))) return "unknown";
  }
  const { expansion, diagnostics } = expandResource(resource, scope);
  problems.reportAll(diagnostics);
  return expansion ?? "unknown";
}

interface Instance {
  readonly key: InstanceKey;
  readonly self: Self;
  /** Undefined for what stands for unknown ones. */
  readonly expansion?: Expansion;
}

/** Where there are none, or none that are known, one whose `each` and `count` are unknown stands for them. */
function instancesOf(expansion: Expansion | "unknown"): readonly Instance[] {
  const known = expansion === "unknown" ? [] : keysOf(expansion);
  if (expansion !== "unknown" && known.length > 0)
    return known.map((key) => ({ key, self: selfOf(expansion, key), expansion }));
  return [{ key: undefined, self: anySelf }];
}

/** @returns what it manages, if that is certain */
function validateInstance(
  loaded: LoadedResource,
  { key, self, expansion }: Instance,
  { world, provider, problems, validated, visit }: Validating,
  share: Share,
): readonly Holder[] {
  const { resource, type } = loaded;
  const subject = subjectOf(resource, resource.address, key, expansion);
  const report = reporter(problems, subject, resource.body, resource.range);
  // A setting that has no value is unknown: what is wrong with the others shows as well.
  const goOn = (found: readonly Diagnostic[]): boolean => report(found) || true;
  // Its login would be wrong because of that, and that alone.
  if (!report(unknownRunOn(loaded, world.scope(self, undefined, loaded.module)))) return [];
  report(attemptsOf({ loaded }, self, world, "passed").problems ?? []);
  const accesses: Access[] = [];
  const configured = configuredObject({ loaded, self, refreshed: undefined }, world, accesses, goOn);
  if (configured === undefined) return [];
  visit?.(loaded, subject, key, configured);
  const { marks } = configured;
  // A login that instances share is checked once.
  const config = withSharedLogin(configured.config, subject.host, share);
  const isData = resource.mode === "data";
  const invalid = isData
    ? provider.validateDataConfig(type.name, config)
    : provider.validateResourceConfig(type.name, config);
  report(withoutSecrets(invalid, config, marks));
  // There may be none.
  if (self === anySelf || isData) return [];
  const isFinal =
    accesses.length === 0 && loaded.lifecycle.ignoreChanges.length === 0 && isWhollyKnown(config);
  if (isFinal && invalid.length === 0) validated?.set(subject.address, { config, marks });
  const planned = identified(type, config, marks);
  return planned === undefined ? [] : [{ type, planned, marks, subject, loaded }];
}

/** Whether a problem is about something in which an error was found already. @param found also warnings, which do not count */
function alreadyReported(found: readonly Diagnostic[]): (problem: Diagnostic) => boolean {
  const byFile = new Map<SourceFile, SourceRange[]>();
  for (const { severity, range } of found) {
    if (severity !== "error" || range === undefined) continue;
    const ranges = byFile.get(range.file);
    if (ranges === undefined) byFile.set(range.file, [range]);
    else ranges.push(range);
  }
  return ({ range }) =>
    range !== undefined &&
    (byFile.get(range.file) ?? []).some((error) => range.start <= error.start && error.end <= range.end);
}

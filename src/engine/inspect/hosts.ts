/**
 * @module Lists the hosts in a configuration and their SSH settings without reading the state. It also determines which
 * unreachable hosts to skip.
 */

import { type Configuration, mayDecryptFiles } from "../../compiler/index.ts";
import {
  isUnreachable,
  type LoginSettingsProblem,
  type Provider,
  type ProviderSshSettings,
  resolveConfiguredLogin,
} from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import type { InventoryAdvice } from "../../host/inventory/inventory-advice.ts";
import { hasUnknownSecret, readExcludedHosts } from "../../host/login/index.ts";
import type { SessionPool } from "../../host/ssh/index.ts";
import { type InstanceKey, inModule } from "../../values/address.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { openLoginSecrets } from "../evaluate/ephemeral/open-login-secrets.ts";
import { walkCircuitLogins } from "../evaluate/hosts/circuit-logins.ts";
import { type HostDefinition, listHostDefinitions } from "../evaluate/hosts/host-definitions.ts";
import { isHostSelected } from "../evaluate/hosts/host-pattern.ts";
import { getInventory, Inventory } from "../evaluate/hosts/inventory.ts";
import { createLoginEvaluation, type LoginEvaluation } from "../evaluate/hosts/login-evaluation.ts";
import {
  type LoadedConfiguration,
  type LoadedResource,
  loadForEvaluation,
} from "../evaluate/load-configuration.ts";
import { walkConfigurations } from "../evaluate/modules/module-tree.ts";
import { createFunctions } from "../evaluate/names/functions.ts";
import { createScopeFactory } from "../evaluate/names/scope-factory.ts";
import { expandByHost } from "../evaluate/resources/expand-by-host.ts";
import { listInstanceKeys } from "../evaluate/resources/instance-expansion.ts";
import { circuitNames, getInstanceSubject } from "../evaluate/resources/instance-identity.ts";
import { configureProvider } from "../evaluate/resources/provider-config.ts";
import { unknownResources } from "../evaluate/resources/resource-values.ts";
import type { ShardBoundary } from "../evaluate/resources/shard-boundary.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import { isolateInvalidHosts, readHostData } from "../plan/read-host-data.ts";
import { createLoginLookup, toUsableLogin } from "../plan/ssh-settings-lookup.ts";
import { createSelection } from "../select/selection.ts";
import { type RunFilterOptions, splitPatterns } from "../select/selection-options.ts";
import { checkLimitPatterns } from "../select/unmatched-filters.ts";
import { findDownTargets } from "./down-targets.ts";

/** The resolved SSH connection settings of a host, in the form that the session pool accepts. */
type Login = Exclude<ReturnType<typeof resolveConfiguredLogin>, LoginSettingsProblem>;

interface CircuitAndHostName {
  readonly circuit: string;
  readonly host: string;
}

interface HostWithSshSettings extends CircuitAndHostName {
  readonly login: Login;
  /** Whether the host may be skipped if it is unreachable (`on_unreachable = "skip"`). */
  readonly isOptional: boolean;
  /** Set if no step of the circuit logs in to the host. */
  readonly hasNoSteps?: true;
}

/**
 * A host that the configuration manages. `login` holds its SSH settings, and is absent if some of them are unknown
 * until apply.
 */
export type TargetHost = HostWithSshSettings | CircuitAndHostName;

export interface HostListOptions {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** The values of input variables, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  /** Restricts the hosts to those of one shard. */
  readonly shard?: ShardBoundary | undefined;
  /** Set if the inventory is not named in a configuration that the user has written. */
  readonly inventoryAdvice?: InventoryAdvice | undefined;
}

/** A configuration that has been loaded to list its hosts. */
interface HostSource {
  readonly loaded: LoadedConfiguration;
  readonly provider: Provider;
  readonly problems: DiagnosticCollector;
  /** The errors in login secrets, which matter only if a selected host uses the secret. */
  readonly deferred: DiagnosticCollector;
}

/** @param ignoreUnsupportedBlocks whether blocks that require OpenTofu or Terraform are accepted */
function loadHostSource(
  options: HostListOptions & Partial<LoginEvaluation> & { readonly hasValidHosts?: boolean },
  ignoreUnsupportedBlocks = false,
): HostSource {
  const { configuration, provider, variables } = options;
  const problems = new DiagnosticCollector();
  const planTime = new Date();
  const functions = options.functions ?? createFunctions(configuration.directory, { planTime });
  const unobserved = loadForEvaluation(
    {
      configuration,
      schema: provider.schema,
      variables,
      functions,
      planTime,
      ignoreUnsupportedBlocks,
      hasValidHosts: options.hasValidHosts ?? false,
      shard: options.shard,
      runCache: options.shard?.runCache,
    },
    problems,
  );
  const loaded = problems.failed ? unobserved : (options.observe?.(unobserved) ?? unobserved);
  return { loaded, provider, problems, deferred: new DiagnosticCollector() };
}

/**
 * Lists the hosts of every `circuit` block in configuration order, without connecting to them. Each host's SSH settings
 * come from the first step in which they are fully known. With `needsLogin`, the hosts without steps are listed too, with
 * the settings of their circuit.
 * @param names filters such as `-limit`
 */
function listCircuitHosts(
  { loaded, provider, problems, deferred, needsLogin }: HostSource & { readonly needsLogin?: HostFilter },
  names?: RunFilterOptions,
): {
  readonly hosts: readonly HostWithSshSettings[];
  /** The hosts whose SSH settings are not known yet. */
  readonly withoutLogin: readonly CircuitAndHostName[];
  /** The hosts whose first step has unknown SSH settings, including those that use the settings of a later step. */
  readonly partlyUnknown: readonly CircuitAndHostName[];
  /** The first `ssh` block of each host whose login secrets are unknown. */
  readonly withoutSecrets: readonly Value[];
  /** The names of the hosts in the provider's `exclude_hosts`. */
  readonly excluded: ReadonlySet<string>;
  /** Returns the login of an instance, unless it is unknown or invalid. */
  findLogin(resource: string, key: InstanceKey): Login | undefined;
  readonly inventory: Inventory;
  readonly diagnostics: readonly Diagnostic[];
} {
  const { configuration } = loaded;
  let configured: ProviderSshSettings = { sshDefaults: undefined, circuitLogins: undefined };
  let excludedHosts = readExcludedHosts(undefined);
  const capturingProvider: Provider = {
    ...provider,
    configure: (config) => {
      const settings = isEntries(config.data) ? config.data : undefined;
      configured = { sshDefaults: settings?.get("ssh"), circuitLogins: settings?.get("circuit_logins") };
      excludedHosts = readExcludedHosts(config);
      return provider.configure(config);
    },
  };
  if (!problems.failed)
    configureProvider(
      withoutCredentials(configuration),
      loaded.evalContext,
      capturingProvider,
      problems,
      deferred,
    );
  if (problems.failed)
    return {
      hosts: [],
      withoutLogin: [],
      partlyUnknown: [],
      withoutSecrets: [],
      excluded: new Set(),
      findLogin: () => undefined,
      inventory: new Inventory(new Map()),
      diagnostics: problems.all,
    };
  const logins = createLoginLookup(loaded);
  const resolve = (ssh: Value | undefined): Login | undefined => {
    const login = ssh === undefined || isNull(ssh) ? undefined : resolveConfiguredLogin(configured, ssh);
    return login === undefined || "problem" in login ? undefined : login;
  };
  const selection = createSelection(names ?? {}, loaded, { resources: new Map() }, "normal");
  const found = new Map<string, HostWithSshSettings>();
  const unknown = new Map<string, CircuitAndHostName>();
  const withoutSecrets = new Map<string, Value>();
  const excluded = new Set<string>();
  const addHost = (
    target: CircuitAndHostName & Pick<HostWithSshSettings, "hasNoSteps">,
    ssh: Value | undefined,
  ): void => {
    const { circuit, host } = target;
    const login = resolve(ssh);
    if (login !== undefined) {
      const isOptional = loaded.circuits.get(circuit)?.circuit.skipsUnreachable === true;
      found.set(`${circuit}/${host}`, { ...target, login, isOptional });
    } else unknown.set(`${circuit}/${host}`, { circuit, host });
    if (!withoutSecrets.has(`${circuit}/${host}`) && hasUnknownSecret(configured.circuitLogins, ssh))
      withoutSecrets.set(`${circuit}/${host}`, ssh!);
  };
  for (const { address, key, subject } of walkInstances(loaded, problems)) {
    const { circuit, host } = subject;
    if (!selection.includes(address, subject)) continue;
    if (circuit === undefined || host === undefined || found.has(`${circuit}/${host}`)) continue;
    // The login of a delegated step leads to another machine.
    const hasCircuitLogin =
      needsLogin !== undefined && loaded.circuits.get(circuit)?.circuit.login !== undefined;
    if (hasCircuitLogin && isDelegated(loaded.resources.get(address)!)) continue;
    const isNeeded = needsLogin?.({ circuit, host }, getInventory(loaded)) ?? true;
    const ssh = isNeeded ? logins.forInstance(address, key) : undefined;
    if (
      excludedHosts.hasName(host) ||
      (excludedHosts.hasLogin(ssh) && !isDelegated(loaded.resources.get(address)!))
    )
      excluded.add(host);
    addHost({ circuit, host }, ssh);
  }
  if (needsLogin !== undefined)
    for (const { circuit, host, evaluate } of walkCircuitLogins(loaded)) {
      if (found.has(`${circuit}/${host}`) || unknown.has(`${circuit}/${host}`)) continue;
      const isNeeded = needsLogin({ circuit, host }, getInventory(loaded));
      const ssh = isNeeded ? toUsableLogin(evaluate((problem) => problems.report(problem))) : undefined;
      addHost({ circuit, host, hasNoSteps: true }, ssh);
    }
  return {
    hosts: [...found.values()],
    withoutLogin: [...unknown].flatMap(([endpoint, one]) => (found.has(endpoint) ? [] : [one])),
    partlyUnknown: [...unknown.values()],
    withoutSecrets: [...withoutSecrets.values()],
    excluded,
    findLogin: (resource, key) => resolve(logins.forInstance(resource, key)),
    inventory: getInventory(loaded),
    diagnostics: problems.all,
  };
}

/** Yields the instances that may provide the login of a host, in order of preference. */
function* walkInstances(loaded: LoadedConfiguration, problems: DiagnosticCollector) {
  const scopes = createScopeFactory(loaded.evalContext, unknownResources, (problem) =>
    problems.report(problem),
  );
  for (const { resource, module, uses } of sortDelegatedLast(listResourcesInSourceOrder(loaded))) {
    // The instances of a shared handler are keyed by its targets, which need not be hosts of the circuit.
    if (resource.origin?.isShared) continue;
    const { address } = resource;
    const scope = scopes.scope({}, undefined, module);
    // If the keys of a step depend on facts or reads, those resources provide the login of the host.
    const usesSteps = uses.some((one) => loaded.resources.get(one)?.resource.origin !== undefined);
    const { expansion, diagnostics } = expandByHost(resource, scope, () => (usesSteps ? [] : undefined));
    problems.reportAll(diagnostics);
    for (const key of expansion === undefined ? [] : listInstanceKeys(expansion))
      yield { address, key, subject: getInstanceSubject(resource, address, key, expansion) };
  }
}

interface HostSelection {
  readonly circuits: readonly string[];
  readonly limits: readonly string[];
  /** Whether the caller connects to the hosts. If not, no host has a `login`. Defaults to true. */
  readonly needsLogins?: boolean;
  /** Whether the hosts are a whole inventory, whose invalid records must not affect the other hosts. Defaults to false. */
  readonly isWholeInventory?: boolean;
}

export interface SelectedHosts {
  readonly hosts: readonly TargetHost[];
  /** The definition of each selected host in each selected circuit. */
  readonly definitions: readonly HostDefinition[];
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Returns the deduplicated hosts that match `-circuit` and `-limit`, without connecting to them. Reports an error if no
 * host matches. Encrypted files and variables without a default are required only if these hosts' logins use them.
 * The same applies to ephemeral resources. A host with an invalid record is reported and omitted (rule X6).
 */
export async function selectHosts(
  options: HostListOptions,
  { circuits, limits, needsLogins = true, isWholeInventory = false }: HostSelection,
): Promise<SelectedHosts> {
  const isSelected = createHostFilter(circuits, limits);
  const list = async (decrypts: boolean, toOpen?: readonly Value[]) => {
    const evaluation = createLoginEvaluation(
      options.configuration,
      options.variables,
      decrypts,
      options.inventoryAdvice,
    );
    const unread = loadHostSource({ ...options, ...evaluation, hasValidHosts: isWholeInventory });
    const checkHosts = isWholeInventory && !unread.problems.failed ? isolateInvalidHosts : readHostData;
    const loaded = await checkHosts(unread.loaded, options.provider, unread.problems, { limit: limits });
    const { all, failedHosts } = unread.problems;
    const isIsolated = failedHosts.size > 0 && !hasErrors(all.filter(({ host }) => host === undefined));
    const source = { ...unread, loaded, ...(isIsolated && { problems: new DiagnosticCollector() }) };
    const isValid = ({ host }: CircuitAndHostName) => !failedHosts.has(host);
    if (toOpen !== undefined) await openLoginSecrets(source, toOpen);
    const listed = listCircuitHosts({
      ...source,
      needsLogin: needsLogins ? isSelected : () => false,
    });
    const candidates = filterHosts(
      [...listed.hosts, ...listed.partlyUnknown],
      listed.inventory,
      circuits,
      limits,
    );
    const definitions = listHostDefinitions(loaded).filter((one) => isSelected(one, listed.inventory));
    const isComplete =
      !hasErrors(listed.diagnostics) &&
      (needsLogins
        ? candidates.hosts.filter(isValid).every((host) => "login" in host)
        : !definitions.some(({ address }) => isUnknown(address))) &&
      ((needsLogins && limits.length === 0) || listed.inventory.incomplete.length === 0);
    const unavailable = isComplete ? [] : evaluation.listUnavailable();
    const errors = unavailable.length === 0 && listed.withoutSecrets.length > 0 ? source.deferred.all : [];
    const rejected = isIsolated ? all : [];
    return {
      ...listed,
      definitions,
      isComplete,
      isValid,
      rejected,
      unavailable: [...unavailable, ...errors],
    };
  };
  const modules = [...walkConfigurations(options.configuration)];
  let result = await list(false);
  if (!result.isComplete && mayDecryptFiles(options.configuration)) result = await list(true);
  if (!result.isComplete && modules.some(({ configuration }) => configuration.ephemeralResources))
    result = await list(true, result.withoutSecrets);
  const { hosts, definitions, withoutLogin, inventory, diagnostics, unavailable, isValid, rejected } = result;
  if (unavailable.length > 0) return { hosts: [], definitions: [], diagnostics: unavailable };
  // After an error the host list may be incomplete, so return early instead of reporting misleading "unknown host"
  // errors.
  if (hasErrors(diagnostics))
    return { hosts: [], definitions: [], diagnostics: [...rejected, ...diagnostics] };
  const { hosts: selected, problem } = filterHosts([...hosts, ...withoutLogin], inventory, circuits, limits);
  return {
    hosts: selected.filter(isValid),
    definitions: definitions.filter(isValid),
    diagnostics: [...rejected, ...diagnostics, ...(problem === undefined ? [] : [problem])],
  };
}

type HostFilter = (host: CircuitAndHostName, inventory: Inventory) => boolean;

function createHostFilter(circuits: readonly string[], limits: readonly string[]): HostFilter {
  const patterns = splitPatterns(limits);
  return ({ circuit, host }, inventory) =>
    (circuits.length === 0 || circuitNames(circuit).some((name) => circuits.includes(name))) &&
    isHostSelected(patterns, host, inventory.groupsOf(host));
}

/** Filters hosts by the `-circuit` and `-limit` options and removes duplicates. */
function filterHosts(
  hosts: readonly TargetHost[],
  inventory: Inventory,
  circuits: readonly string[],
  limits: readonly string[],
) {
  const names = [...new Set(hosts.flatMap(({ circuit }) => circuitNames(circuit)))];
  const unknown = circuits.find((circuit) => !names.includes(circuit));
  if (hosts.length > 0 && unknown !== undefined) {
    const detail = `The configuration has no circuit named "${unknown}".${didYouMean(unknown, names)}`;
    return { hosts: [], problem: errorDiagnostic("unknown-circuit", "Unknown circuit", detail) };
  }
  const patterns = splitPatterns(limits);
  const all = [...new Set(hosts.map(({ host }) => host))];
  const [problem] = checkLimitPatterns(patterns, all, inventory);
  if (hosts.length > 0 && problem !== undefined) return { hosts: [], problem };
  const isSelected = createHostFilter(circuits, limits);
  const matching = hosts.filter((host) => isSelected(host, inventory));
  // A circuit that only declares a host must not replace the login of the circuit that manages it.
  const managed = new Set(matching.filter((one) => !("hasNoSteps" in one)).map(targetKey));
  const chosen = matching.filter((one) => !("hasNoSteps" in one && managed.has(targetKey(one))));
  const unique = new Map(chosen.map((one) => [targetKey(one), one]));
  // A host can be listed in several `circuit` blocks, and may be skipped only if all of them allow it. When removing
  // duplicates, keep the entry that does not allow skipping.
  for (const one of chosen) if ("login" in one && !one.isOptional) unique.set(targetKey(one), one);
  if (unique.size > 0) return { hosts: [...unique.values()] };
  const detail =
    hosts.length === 0
      ? "No hosts are defined, or their names are known only after an apply. Check the hosts of the circuits, or the inventory."
      : `No host matches the selection. Available hosts: ${all.join(", ")}.`;
  return {
    hosts: [],
    problem: errorDiagnostic("no-hosts-selected", "No hosts selected", detail),
  };
}

const targetKey = (target: TargetHost): string =>
  "login" in target
    ? `${target.host} ${target.login.address}:${target.login.port}`
    : `${target.host} of ${target.circuit}`;

/**
 * Returns a function that maps an address and port to a host name. Hosts whose connection settings are unknown before
 * planning are not found.
 */
export function createHostNameLookup(
  options: HostListOptions,
): (endpoint: SshAddressAndPort) => string | undefined {
  // Blocks that only an external engine supports must not prevent the evaluation of the hosts.
  const configuration = {
    ...options.configuration,
    unsupportedBlocks: [],
    backend: undefined,
    diagnostics: [],
  };
  const { hosts } = listCircuitHosts(loadHostSource({ ...options, configuration }));
  const names = new Map(hosts.toReversed().map(({ host, login }) => [endpointKey(login), host]));
  return (endpoint) => names.get(endpointKey(endpoint));
}

type SshAddressAndPort = Pick<Login, "address" | "port">;

const endpointKey = ({ address, port }: SshAddressAndPort): string => `${address}:${port}`;

/**
 * Returns the excluded and the unreachable hosts and targets to skip. A host is tested only if every selected `circuit` block that
 * lists it sets `on_unreachable = "skip"`. Configuration errors are ignored here, because planning reports them later.
 *
 * @param sessions the pool for the tests, or undefined if no host must be tested
 */
export async function findSkippedHosts(
  options: HostListOptions,
  names: RunFilterOptions,
  sessions: SessionPool | undefined,
): Promise<Pick<Required<RunFilterOptions>, "skipped" | "downTargets">> {
  const window = createHostLimiter();
  const unread = loadHostSource(options, true);
  // An external engine may be able to read a data source that fails here.
  const source = unread.problems.failed
    ? unread
    : { ...unread, loaded: await readHostData(unread.loaded, options.provider, new DiagnosticCollector()) };
  await openLoginSecrets(source);
  const { hosts, excluded, findLogin } = listCircuitHosts(source, names);
  const isDown = async (login: Login | undefined) =>
    sessions !== undefined && login !== undefined && (await isUnreachable(sessions.session(login)));
  const downTargets = source.problems.failed
    ? []
    : findDownTargets(
        source.loaded,
        names,
        async ({ resource, key, target }) => excluded.has(target) || isDown(findLogin(resource, key)),
      );
  const byName = Map.groupBy(hosts, ({ host }) => host);
  const skipped = [...byName].map(async ([host, entries]) => {
    if (excluded.has(host) || !entries.every(({ isOptional }) => isOptional)) return [];
    const unreachable = await window.run(host, () => Promise.all(entries.map(({ login }) => isDown(login))));
    return unreachable.includes(false) ? [] : [host];
  });
  return { skipped: [...excluded, ...(await Promise.all(skipped)).flat()], downTargets: await downTargets };
}

/** Moves steps that are delegated with `run_on` to the end, because their SSH settings belong to a different host. */
const sortDelegatedLast = (all: readonly LoadedResource[]): readonly LoadedResource[] =>
  all.toSorted((a, b) => Number(isDelegated(a)) - Number(isDelegated(b)));

const isDelegated = ({ resource }: LoadedResource): boolean => resource.origin?.runOn !== undefined;

/** Returns the resources in configuration order, grouped by module. */
const listResourcesInSourceOrder = ({ modules, resources }: LoadedConfiguration): readonly LoadedResource[] =>
  modules.flatMap(({ address, configuration }) =>
    configuration.resources.flatMap((resource) => resources.get(inModule(address, resource.address)) ?? []),
  );

/** Removes the steps' credentials from the provider block. Connecting to hosts must not decrypt or require them. */
const withoutCredentials = (configuration: Configuration): Configuration => ({
  ...configuration,
  providers: configuration.providers.map((block) => ({
    ...block,
    body: {
      ...block.body,
      items: block.body.items.filter(
        (item) => item.kind !== "attribute" || !["credentials", "circuit_credentials"].includes(item.name),
      ),
    },
  })),
});

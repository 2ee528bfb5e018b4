/**
 * @module The hosts of a configuration's circuits with their logins, without a state; and which of them a run skips.
 */

import type { Configuration } from "../compiler/index.ts";
import { configuredLogin, type NoLogin, type Provider, type ProviderLogins } from "../core/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { inModule } from "../values/address.ts";
import { groupBy } from "../values/group-by.ts";
import { isNull } from "../values/value.ts";
import { isEntries } from "../values/walk.ts";
import { Inventory, inventoryOf } from "./evaluate/hosts/inventory.ts";
import { type Loaded, type LoadedResource, load } from "./evaluate/load.ts";
import { configurationsOf } from "./evaluate/modules/module-tree.ts";
import { functionsFor } from "./evaluate/names/functions.ts";
import { createWorld } from "./evaluate/names/world.ts";
import { Problems } from "./evaluate/problems.ts";
import { expandResource, keysOf } from "./evaluate/resources/expansion.ts";
import { configureProvider } from "./evaluate/resources/provider-config.ts";
import { nothingKnown } from "./evaluate/resources/resource-values.ts";
import { subjectOf } from "./evaluate/resources/subject.ts";
import type { VariableInput } from "./evaluate/variables/variable-input.ts";
import { hostWindow } from "./plan/host-window.ts";
import { configuredLogins } from "./plan/logins.ts";
import type { SelectionNames } from "./select/names.ts";
import { selectionOf } from "./select/selection.ts";

/** As the session pool takes it. */
type Login = Exclude<ReturnType<typeof configuredLogin>, NoLogin>;

export interface HostName {
  readonly circuit: string;
  readonly host: string;
}

export interface CircuitHost extends HostName {
  readonly login: Login;
  /** Whether its circuit has `on_unreachable = "skip"`. */
  readonly isOptional: boolean;
}

export interface HostsOptions {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** Lowest precedence first. */
  readonly variables: readonly VariableInput[];
}

/**
 * Every host once for each circuit that has it, in the configuration's order, with the login of the first step on it
 * whose login is known. None is connected to.
 *
 * @param names only hosts that these choose, of a configuration for any engine
 */
export function circuitHosts(
  options: HostsOptions,
  names?: SelectionNames,
): {
  readonly hosts: readonly CircuitHost[];
  /** The hosts whose login is not known yet. */
  readonly withoutLogin: readonly HostName[];
  readonly inventory: Inventory;
  readonly diagnostics: readonly Diagnostic[];
} {
  const { configuration, provider, variables } = options;
  const problems = new Problems();
  const planTime = new Date();
  const functions = functionsFor(configuration.directory, { planTime });
  const loaded = load(
    {
      configuration,
      schema: provider.schema,
      variables,
      functions,
      planTime,
      passesForeign: names !== undefined,
    },
    problems,
  );
  let configured: ProviderLogins = { sshDefaults: undefined, circuitLogins: undefined };
  const keeping: Provider = {
    ...provider,
    configure: (config) => {
      const settings = isEntries(config.data) ? config.data : undefined;
      configured = { sshDefaults: settings?.get("ssh"), circuitLogins: settings?.get("circuit_logins") };
      return provider.configure(config);
    },
  };
  if (!problems.failed) configureProvider(configuration, loaded.surroundings, keeping, problems);
  if (problems.failed)
    return { hosts: [], withoutLogin: [], inventory: new Inventory(new Map()), diagnostics: problems.all };
  const world = createWorld(loaded.surroundings, nothingKnown, (problem) => problems.report(problem));
  const logins = configuredLogins(loaded);
  const selection = selectionOf(names ?? {}, loaded, { resources: new Map() }, "normal");
  const found = new Map<string, CircuitHost>();
  const unknown = new Map<string, HostName>();
  for (const { resource, module } of ownLoginsFirst(inSourceOrder(loaded))) {
    const scope = world.scope({}, undefined, module);
    const { expansion, diagnostics } = expandResource(resource, scope);
    problems.reportAll(diagnostics);
    for (const key of expansion === undefined ? [] : keysOf(expansion)) {
      const subject = subjectOf(resource, resource.address, key, expansion);
      const { circuit, host } = subject;
      if (!selection.includes(resource.address, subject)) continue;
      if (circuit === undefined || host === undefined || found.has(`${circuit}/${host}`)) continue;
      const ssh = logins.of(resource.address, key);
      const login = ssh === undefined || isNull(ssh) ? undefined : configuredLogin(configured, ssh);
      if (login !== undefined && !("problem" in login)) {
        const isOptional = loaded.circuits.get(circuit)?.circuit.skipsUnreachable === true;
        found.set(`${circuit}/${host}`, { circuit, host, login, isOptional });
      } else unknown.set(`${circuit}/${host}`, { circuit, host });
    }
  }
  return {
    hosts: [...found.values()],
    withoutLogin: [...unknown].flatMap(([endpoint, one]) => (found.has(endpoint) ? [] : [one])),
    inventory: inventoryOf(loaded),
    diagnostics: problems.all,
  };
}

/**
 * The hosts that a run leaves out: they do not answer, and each chosen circuit that has them says `on_unreachable = "skip"`.
 * Costs nothing where no circuit does. What is wrong with the configuration is left for the run to report.
 */
export async function skippedHosts(
  options: HostsOptions,
  names: SelectionNames,
  isUnreachable: (login: Login) => Promise<boolean>,
): Promise<readonly string[]> {
  const circuits = [...configurationsOf(options.configuration)].flatMap(
    ({ configuration }) => configuration.circuits,
  );
  if (!circuits.some(({ skipsUnreachable }) => skipsUnreachable)) return [];
  const window = hostWindow();
  const byName = groupBy(circuitHosts(options, names).hosts, ({ host }) => host);
  const skipped = [...byName].map(async ([host, entries]) => {
    if (!entries.every(({ isOptional }) => isOptional)) return [];
    const away = await window.run(host, () => Promise.all(entries.map(({ login }) => isUnreachable(login))));
    return away.includes(false) ? [] : [host];
  });
  return (await Promise.all(skipped)).flat();
}

/** A step with `run_on` logs in to another host than its own. */
const ownLoginsFirst = (all: readonly LoadedResource[]): readonly LoadedResource[] =>
  all.toSorted((a, b) => Number(isDelegated(a)) - Number(isDelegated(b)));

const isDelegated = ({ resource }: LoadedResource): boolean => resource.origin?.runOn !== undefined;

/** The resources in the order of the configuration, module after module. */
const inSourceOrder = ({ modules, resources }: Loaded): readonly LoadedResource[] =>
  modules.flatMap(({ address, configuration }) =>
    configuration.resources.flatMap((resource) => resources.get(inModule(address, resource.address)) ?? []),
  );

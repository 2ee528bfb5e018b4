/** @module Implements `conn3x import`, which adds one existing object to the state without creating a plan. */

import { type Configuration, findDeclaredProviderSource } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  formatResourceAddress,
  instanceAddress,
  parseAddress,
  splitResourceAddress,
} from "../../values/address.ts";
import { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { openEphemeralResources } from "../evaluate/ephemeral/open-ephemeral-resources.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../evaluate/names/early-scopes.ts";
import { expandResource, hasKey } from "../evaluate/resources/instance-expansion.ts";
import { configureProvider, listProviderExpressions } from "../evaluate/resources/provider-config.ts";
import type { VariableInput } from "../evaluate/variables/input-value.ts";
import type { EventSink } from "../event.ts";
import { loadWithHostData } from "../plan/read-host-data.ts";
import { createLoginLookup } from "../plan/ssh-settings-lookup.ts";
import { type ImportTarget, importNotConfiguredError, importObject } from "../plan/stored/imports.ts";
import { refresh, refreshedToStateInstance } from "../plan/stored/refresh.ts";
import { findRunOnceHosts, keepRunOnceHosts, listRunOnceSteps } from "../plan/stored/run-once-hosts.ts";
import { editState } from "../state/edit.ts";
import { peekState } from "../state/read-without-lock.ts";
import type { StateInstance } from "../state/state.ts";
import type { StateLocation } from "../state/state-backend.ts";
import { stepAddressExample } from "../step-address.ts";

export interface ImportOptions {
  readonly configuration: Configuration;
  readonly provider: Provider;
  /** The values of input variables, lowest precedence first. */
  readonly variables: readonly VariableInput[];
  readonly statePath: StateLocation;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
  /** The address of the new instance, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly id: string;
  readonly events: EventSink;
}

/**
 * Imports an object as an `import` block would, without changing the host. The next plan shows any difference between
 * the object and the configuration. The state is written only if the import succeeds.
 *
 * @returns the errors and warnings
 */
export async function importInstance(options: ImportOptions): Promise<readonly Diagnostic[]> {
  const { configuration, provider, variables, statePath, lockTimeout } = options;
  const problems = new DiagnosticCollector();
  const target = parseImportTarget(options, problems);
  const planTime = new Date();
  const stateless = await loadWithHostData({ configuration, provider, variables }, planTime, problems);
  const needsState = !problems.failed && listRunOnceSteps(stateless).length > 0;
  const { file } = needsState ? await peekState(statePath) : {};
  const loaded = file ? keepRunOnceHosts(stateless, findRunOnceHosts(stateless, file)) : stateless;
  await openEphemeralResources(loaded, provider, problems, () => [
    listProviderExpressions(loaded.evalContext),
  ]);
  if (!problems.failed) configureProvider(configuration, loaded.evalContext, provider, problems);
  if (!problems.failed && target !== undefined) checkConfigured(target, loaded, problems);
  if (problems.failed || target === undefined) return problems.all;
  const providerSource = findDeclaredProviderSource(configuration);
  const acceptsSharded = configuration.fleet !== undefined;
  const terms = { path: statePath, operation: "import", lockTimeout, providerSource, acceptsSharded };
  return editState(terms, async (store) => {
    const { resource, key } = target;
    if (store.state.get(resource, key) !== undefined)
      problems.report(addressInUseError(instanceAddress(resource, key)));
    const instance = problems.failed ? undefined : await readImported(target, loaded, options, problems);
    if (problems.failed || instance === undefined) return problems.all;
    const { module, type, name } = splitResourceAddress(resource);
    store.put(type, name, instance, module);
    return problems.all;
  });
}

/** Parses the address to import to. Reports an error and returns undefined if the address is invalid. */
export function parseImportTarget(
  { address, id }: Pick<ImportOptions, "address" | "id">,
  problems: DiagnosticCollector,
): ImportTarget | undefined {
  const parsed = parseAddress(address);
  if (parsed !== undefined) return { resource: formatResourceAddress(parsed), key: parsed.key, id };
  const quotes = /\[[^"\d]/.test(address)
    ? ` Your shell may have removed the quotes around the key. Write the address as '${address.replace(/\[(.*?)\]/g, '["$1"]')}'.`
    : "";
  const detail = `${address} is not of the form TYPE.NAME, TYPE.NAME["KEY"] or module.NAME.TYPE.NAME.${quotes || ` ${stepAddressExample}`}`;
  problems.report(errorDiagnostic("invalid-resource-address", "Invalid resource address", detail));
  return undefined;
}

/**
 * Reports an error if the import target is not in the configuration. If the resource's `count` or `for_each` is not
 * known yet, the instance key is not checked until the next plan.
 */
export function checkConfigured(
  target: ImportTarget,
  loaded: LoadedConfiguration,
  problems: DiagnosticCollector,
): void {
  const configured = loaded.resources.get(target.resource);
  if (configured === undefined) {
    problems.report(importNotConfiguredError(target));
    return;
  }
  const { resource, module } = configured;
  const scopes = getEarlyScopes(loaded.evalContext);
  const { expansion } = expandResource(resource, scopes.scope({}, undefined, module));
  if (expansion !== undefined && !hasKey(expansion, target.key))
    problems.report(importNotConfiguredError(target));
}

/** Imports an object and refreshes it in the same way as a plan does. */
async function readImported(
  target: ImportTarget,
  loaded: LoadedConfiguration,
  { provider, events }: ImportOptions,
  problems: DiagnosticCollector,
): Promise<StateInstance | undefined> {
  const { resource, key } = target;
  const logins = createLoginLookup(loaded);
  const instance = await importObject(target, loaded, logins, provider, problems);
  if (instance === undefined) return undefined;
  const stored = { ...splitResourceAddress(resource), instances: new Map([[key, instance]]) };
  const found = await refresh(
    {
      loaded,
      provider,
      resources: new Map([[resource, stored]]),
      reads: () => true,
      imports: new Map([[instanceAddress(resource, key), target]]),
      logins,
      events,
    },
    problems,
  );
  const read = found.get(resource)?.get(key);
  return read === undefined ? undefined : refreshedToStateInstance(read, loaded);
}

const addressInUseError = (address: string): Diagnostic =>
  errorDiagnostic(
    "address-in-use",
    "Address already in use",
    `${address} is already in the state. To import another object, declare a new step or resource for it.`,
    { address },
  );

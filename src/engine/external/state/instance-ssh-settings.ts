/**
 * @module Chooses the SSH settings for refreshing or deleting resources under OpenTofu or Terraform. They pass the
 * provider only the settings in the state, which may be outdated, for example after a host key has changed. The
 * settings from the current configuration are used instead.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import {
  type InstanceKey,
  instanceAddress,
  resourceAddress,
  splitResourceAddress,
} from "../../../values/address.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import type { Value } from "../../../values/value.ts";
import { valuesEqual } from "../../../values/value-equality.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getInstanceSubject } from "../../evaluate/resources/instance-identity.ts";
import { createValueInterner, loginKey } from "../../plan/objects/value-interner.ts";
import { createLoginLookup } from "../../plan/ssh-settings-lookup.ts";
import { hostAddressChangedWarning, previousEndpoint } from "../../plan/stored/host-address-changes.ts";
import { applyCountMoves, applyMovedBlocks, collectMovedBlocks } from "../../plan/stored/moved-blocks.ts";
import { emptyStateFile, MutableState } from "../../state/state.ts";
import type { EngineStateInstance } from "./state-instances.ts";

/** The address of an instance in the state. */
export interface StateInstanceAddress {
  /** The address of the instance's resource. */
  readonly resource: string;
  readonly key: InstanceKey;
}

/** The SSH settings from the configuration, which override the possibly outdated settings in the state. */
export interface ConfiguredSshOverride {
  /** The configured `ssh` block, with its sensitive and ephemeral marks removed. */
  readonly login: Value;
  /** The warning to report if the host's address has changed since the object was created. */
  readonly moved?: Diagnostic;
}

/**
 * Looks up the currently configured SSH settings for a resource instance in the state.
 * @param object the instance's attributes in the state, with sensitivity marks removed
 * @returns the settings, or undefined if the settings in the state should be used
 */
export type InstanceSshSettingsResolver = (
  address: StateInstanceAddress,
  object: Value,
) => ConfiguredSshOverride | undefined;

/**
 * Creates a function that looks up the currently configured SSH settings for a resource instance in the state.
 * @param isDestroy whether this is a destroy plan. If it is and a host's address has changed, the old settings are used
 *   so that resources are deleted from the original machine.
 */
export function createStoredLoginResolver(
  loaded: LoadedConfiguration,
  isDestroy: boolean,
): InstanceSshSettingsResolver {
  const logins = createLoginLookup(loaded);
  const share = createValueInterner();
  return ({ resource, key }, object) => {
    const subject = getInstanceSubject(loaded.resources.get(resource)?.resource, resource, key);
    const configured = logins.forInstance(resource, key) ?? logins.forRemovedInstance(subject, object);
    const storedLogin = getPath(object, at("ssh"));
    if (configured === undefined || (storedLogin !== undefined && valuesEqual(configured, storedLogin)))
      return undefined;
    const from = previousEndpoint(object, configured);
    if (isDestroy && from !== undefined) return undefined;
    const login = share(loginKey(subject.host), configured);
    const moved = hostAddressChangedWarning({ subject, before: object, login, movedFrom: from });
    return moved === undefined ? { login } : { login, moved };
  };
}

/**
 * Creates a function that maps a stored address to its address after `moved` blocks have been applied. The engine
 * applies these moves before it reads any instance.
 */
export function createMoveResolver(
  stored: readonly EngineStateInstance[],
  loaded: LoadedConfiguration,
): (address: StateInstanceAddress) => StateInstanceAddress {
  const state = new MutableState(emptyStateFile);
  for (const { resource, key, type, name, ...one } of stored)
    state.put(
      type,
      name,
      { ...one, key, tainted: false, dependencies: [], createBeforeDestroy: false },
      splitResourceAddress(resource).module,
    );
  const blocks = collectMovedBlocks(loaded.configuration);
  // Ignore errors in `moved` blocks here, because OpenTofu or Terraform reports them.
  const { moves } = applyCountMoves(applyMovedBlocks(state, blocks, new DiagnosticCollector()), loaded);
  const currentAddresses = new Map(
    [...moves.values()].map(({ from, to }) => [
      instanceAddress(from.resource, from.key),
      { resource: resourceAddress(to), key: to.key },
    ]),
  );
  return (address) => currentAddresses.get(instanceAddress(address.resource, address.key)) ?? address;
}

/**
 * A factory that takes all instances in the state and returns a function that looks up the SSH settings for refreshing
 * each one.
 */
export type RefreshSshResolverFactory = (
  stored: readonly EngineStateInstance[],
) => (one: EngineStateInstance, object: Value) => ConfiguredSshOverride | undefined;

/**
 * Creates the lookup for the SSH settings that a refresh uses. It applies `moved` blocks first, so that renamed
 * instances are found in the configuration.
 */
export const createReadLoginResolver =
  (loaded: LoadedConfiguration, isDestroy: boolean): RefreshSshResolverFactory =>
  (stored) => {
    const logins = createStoredLoginResolver(loaded, isDestroy);
    const currentAddresses = createMoveResolver(stored, loaded);
    return (one, object) => logins(currentAddresses(one), object);
  };

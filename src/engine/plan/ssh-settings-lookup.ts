/**
 * @module Determines the SSH settings for refreshing and deleting objects. The current configuration is preferred to
 * the state whenever it can be evaluated before planning.
 */

import { isDelegated } from "../../core/index.ts";
import { getEndpoint, type SshEndpoint, trustSettings } from "../../host/login/index.ts";
import { type DriftMode, parseDriftPolicy } from "../../revision/drift-policy.ts";
import type { InstanceKey } from "../../values/address.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { containsAnyMark, unmarkDeep } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isElements, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { markedStrings, registerSensitiveSettings } from "../../values/secrets/secret-registry.ts";
import { dynamicType } from "../../values/type.ts";
import { objectValue, unknownValue, type Value } from "../../values/value.ts";
import type { LoadedConfiguration, LoadedResource } from "../evaluate/load-configuration.ts";
import { getEarlyScopes } from "../evaluate/names/early-scopes.ts";
import { CachingEvaluator } from "../evaluate/resources/cached-evaluation.ts";
import {
  expandResource,
  getInstanceBindings,
  hasKey,
  type InstanceExpansion,
  listInstanceKeys,
} from "../evaluate/resources/instance-expansion.ts";
import {
  circuitNames,
  getInstanceSubject,
  type InstanceIdentity,
} from "../evaluate/resources/instance-identity.ts";

/** Looks up the `ssh` settings and the drift mode with which a refresh reads an instance. */
export interface SshSettingsLookup {
  /** Returns an instance's configured SSH settings, or undefined if they cannot be evaluated before planning. */
  forInstance(resource: string, key: InstanceKey): Value | undefined;
  /** Returns an instance's configured drift mode, or undefined if the instance is not configured. */
  findDriftMode(resource: string, key: InstanceKey): DriftMode | "unknown" | undefined;
  /**
   * Returns the SSH settings for a host in the named `circuit` block, taken from the first step in which they are fully
   * known. The name may omit the module path.
   */
  forHost(circuit: string, host: string): Value | undefined;
  /**
   * Returns SSH settings for an instance that was removed from the configuration. Its stored credentials may have been
   * rotated, so they are borrowed from another step on the same host. The host is matched by name, or by address if it
   * was renamed. The become settings and command timeout still come from the state. So do the trusted accounts,
   * together with those that all remaining steps of the host trust.
   *
   * @param stored the instance's object in the state
   */
  forRemovedInstance(subject: InstanceIdentity, stored: Value): Value | undefined;
}

interface InstanceRef {
  /** The resource address, without the instance key. */
  readonly address: string;
  readonly key: InstanceKey;
}

export function createLoginLookup(loaded: LoadedConfiguration): SshSettingsLookup {
  const scopes = getEarlyScopes(loaded.evalContext);
  const evaluator = new CachingEvaluator(scopes);
  const expansions = new Map<string, InstanceExpansion | undefined>();
  const getExpansion = ({ resource, module }: LoadedResource): InstanceExpansion | undefined => {
    const { address } = resource;
    return expansions.getOrInsertComputed(
      address,
      () => expandResource(resource, scopes.scope({}, undefined, module)).expansion,
    );
  };
  const evaluateLogin = (address: string, key: InstanceKey): Value | undefined => {
    const resource = loaded.resources.get(address);
    const ssh = resource?.decoder.blocks.get("ssh");
    if (resource === undefined || ssh === undefined) return undefined;
    const expansion = getExpansion(resource);
    if (expansion === undefined || !hasKey(expansion, key)) return undefined;
    let failed = false;
    const login = evaluator.decodeLogin(resource, getInstanceBindings(expansion, key), [], ({ severity }) => {
      failed ||= severity === "error";
    });
    return failed ? undefined : toUsableLogin(login);
  };
  const circuits = new Map<string, ReadonlyMap<string, readonly InstanceRef[]>>();
  /**
   * Groups the resource instances of a `circuit` block by host, keeping only the first instance of each step on a host.
   */
  const instancesByHost = (circuit: string): ReadonlyMap<string, readonly InstanceRef[]> => {
    const known = circuits.get(circuit);
    if (known !== undefined) return known;
    const byHost = new Map<string, InstanceRef[]>();
    for (const [address, loadedResource] of loaded.resources) {
      const origin = loadedResource.resource.origin?.circuit;
      if (origin === undefined || !circuitNames(origin).includes(circuit)) continue;
      const expansion = getExpansion(loadedResource);
      for (const key of expansion === undefined ? [] : listInstanceKeys(expansion)) {
        const { host } = getInstanceSubject(loadedResource.resource, address, key, expansion);
        if (host === undefined) continue;
        const others = byHost.getOrInsert(host, []);
        if (others.at(-1)?.address !== address) others.push({ address, key });
      }
    }
    circuits.set(circuit, byHost);
    return byHost;
  };
  function* evaluateLogins(instances: readonly InstanceRef[] = []): Iterable<Value> {
    for (const { address, key } of instances) {
      const login = evaluateLogin(address, key);
      if (login !== undefined) yield login;
    }
  }
  const endpoints = new Map<string, ReadonlyMap<SshEndpoint, Value>>();
  /** Returns the SSH settings of each host in a `circuit` block, keyed by address and port. */
  const byEndpoint = (circuit: string): ReadonlyMap<SshEndpoint, Value> => {
    const known = endpoints.get(circuit);
    if (known !== undefined) return known;
    const found = new Map<SshEndpoint, Value>();
    for (const instances of instancesByHost(circuit).values()) {
      const [login] = evaluateLogins(instances);
      const endpoint = getEndpoint(login);
      if (login !== undefined && endpoint !== undefined && !found.has(endpoint)) found.set(endpoint, login);
    }
    endpoints.set(circuit, found);
    return found;
  };
  return {
    forInstance: evaluateLogin,
    findDriftMode(address, key) {
      const resource = loaded.resources.get(address);
      if (resource === undefined) return undefined;
      const [hasBlock, expansion] = [hasDriftBlock(resource), getExpansion(resource)];
      if (expansion !== undefined && !hasKey(expansion, key)) return undefined;
      if (!hasBlock || expansion === undefined) return hasBlock ? "unknown" : "enabled";
      const scope = scopes.scope(getInstanceBindings(expansion, key), [], resource.module);
      let value = unknownValue(dynamicType);
      resource.decoder.decodeFields((name, read) => {
        if (name === "drift") value = unmarkDeep(read(scope, () => undefined)).value;
        return value;
      });
      return isWhollyKnown(value) ? parseDriftPolicy(new Map([["drift", value]])).mode : "unknown";
    },
    forHost(circuit, host) {
      const [first] = evaluateLogins(instancesByHost(circuit).get(host));
      return first;
    },
    forRemovedInstance({ circuit, host }, stored) {
      const old = getPath(stored, at("ssh"));
      const endpoint = getEndpoint(old);
      if (circuit === undefined || host === undefined || old === undefined || endpoint === undefined)
        return undefined;
      const listLogins = () => evaluateLogins(instancesByHost(circuit).get(host));
      for (const login of listLogins())
        if (getEndpoint(login) === endpoint)
          return withSharedTrust(withStoredStepSettings(old, login), listLogins);
      const renamed = byEndpoint(circuit).get(endpoint);
      if (renamed !== undefined) return withStoredStepSettings(old, renamed);
      // Another port of the same address leads to the host itself or to another target.
      if (isDelegated(stored)) return undefined;
      // The removal itself may close the old port. It checks that the new one leads to the same machine.
      const [moved] = listLogins();
      const isSame = (name: string) => getPath(moved!, at(name))?.data === getPath(old, at(name))?.data;
      return moved && isSame("address") && isSame("host_id")
        ? withSharedTrust(withStoredStepSettings(old, moved), listLogins)
        : undefined;
    },
  };
}

const hasDriftBlock = memoize(({ resource }: LoadedResource) =>
  resource.body.items.some(
    (item) => item.kind === "block" && (item.labels[0]?.value ?? item.type) === "drift",
  ),
);

/** Returns an `ssh` block without its marks, or undefined if a part of it is unknown. */
export const toUsableLogin = memoize((login: Value) =>
  isWhollyKnown(login) ? withoutMarks(login) : undefined,
);

function withoutMarks(login: Value): Value {
  if (!containsAnyMark(login)) return login;
  registerSensitiveSettings(markedStrings(login));
  return unmarkDeep(login).value;
}

/** The SSH settings that an individual step may override: privilege escalation, the command timeout and trust. */
const stepLoginSettings = new Set([
  "become",
  "become_user",
  "become_method",
  "command_timeout",
  ...trustSettings,
]);

/**
 * Returns the current SSH settings (`login`), but keeps the {@link stepLoginSettings} from the state
 * (`old`).
 */
function withStoredStepSettings(old: Value, login: Value): Value {
  if (!isEntries(old.data) || !isEntries(login.data)) return login;
  const own = [...old.data].filter(([name]) => stepLoginSettings.has(name));
  return objectValue(new Map([...login.data, ...own]));
}

/**
 * Adds the accounts that all of a host's logins trust. These come from the circuit or the host, which are the places
 * where a user can still allow the removal of a step.
 */
const withSharedTrust = (login: Value, listLogins: () => Iterable<Value>): Value =>
  trustSettings.reduce((result, name) => {
    const shared = findSharedAccounts(listLogins(), name);
    const stored = listAccounts(result, name);
    const added = shared.filter((account) => !includesAccount(stored, account));
    return added.length === 0
      ? result
      : setPath(result, at(name), (list) => ({ ...list, data: [...stored, ...added] }));
  }, login);

function findSharedAccounts(logins: Iterable<Value>, name: string): readonly Value[] {
  let shared: readonly Value[] | undefined;
  for (const login of logins) {
    const accounts = listAccounts(login, name);
    shared = shared?.filter((account) => includesAccount(accounts, account)) ?? accounts;
    if (shared.length === 0) break;
  }
  return shared ?? [];
}

function listAccounts(login: Value, name: string): readonly Value[] {
  const data = getPath(login, at(name))?.data;
  return data !== undefined && isElements(data) ? data : [];
}

const includesAccount = (accounts: readonly Value[], account: Value): boolean =>
  accounts.some(({ data }) => data === account.data);

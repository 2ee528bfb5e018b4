/**
 * @module Determines the logins for refreshing and deleting objects. They come from the current configuration whenever
 * it can be evaluated before planning.
 */

import { type Endpoint, getEndpoint } from "../../host/login/index.ts";
import type { InstanceKey } from "../../values/address.ts";
import { containsHidden, unmarkDeep } from "../../values/marks.ts";
import { at } from "../../values/path.ts";
import { markedStrings, registerSensitiveSettings } from "../../values/secrets/secret-registry.ts";
import { objectValue, type Value } from "../../values/value.ts";
import { getPath, isEntries, isWhollyKnown } from "../../values/walk.ts";
import type { Loaded, LoadedResource } from "../evaluate/load.ts";
import { createWorld } from "../evaluate/names/world.ts";
import { type Expansion, expandResource, hasKey, keysOf, selfOf } from "../evaluate/resources/expansion.ts";
import { nothingKnown } from "../evaluate/resources/resource-values.ts";
import { circuitNames, type Subject, subjectOf } from "../evaluate/resources/subject.ts";

/** Looks up the `ssh` settings in the current configuration. */
export interface Logins {
  /** Returns the configured login of an instance, or undefined if it cannot be evaluated before planning. */
  of(resource: string, key: InstanceKey): Value | undefined;
  /**
   * Returns the login for a circuit's host, taken from the first step whose login is known. The circuit name may omit
   * the module path.
   */
  ofHost(circuit: string, host: string): Value | undefined;
  /**
   * Returns a current login for an instance that was removed from the configuration, because the stored keys may have
   * been rotated. The login is borrowed from another instance of the same circuit on the same host, which is matched by
   * name or, after a rename, by address. The become settings and command timeout are taken from the stored object.
   *
   * @param stored the instance's object in the state
   */
  besides(subject: Subject, stored: Value): Value | undefined;
}

interface Instance {
  /** The address of its resource. */
  readonly address: string;
  readonly key: InstanceKey;
}

export function configuredLogins(loaded: Loaded): Logins {
  // Evaluation errors are ignored here because they are reported when the instance is planned.
  const world = createWorld({ ...loaded.surroundings, fixed: new Map() }, nothingKnown, () => undefined);
  const expansions = new Map<string, Expansion | undefined>();
  const expansionOf = ({ resource, module }: LoadedResource): Expansion | undefined => {
    const { address } = resource;
    if (!expansions.has(address)) {
      expansions.set(address, expandResource(resource, world.scope({}, undefined, module)).expansion);
    }
    return expansions.get(address);
  };
  const loginOf = (address: string, key: InstanceKey): Value | undefined => {
    const resource = loaded.resources.get(address);
    const ssh = resource?.decoder.blocks.get("ssh");
    if (resource === undefined || ssh === undefined) return undefined;
    const expansion = expansionOf(resource);
    if (expansion === undefined || !hasKey(expansion, key)) return undefined;
    let failed = false;
    const scope = world.scope(selfOf(expansion, key), undefined, resource.module);
    const login = ssh.decode(scope, ({ severity }) => {
      failed ||= severity === "error";
    });
    return failed || !isWhollyKnown(login) ? undefined : withoutMarks(login);
  };
  const circuits = new Map<string, ReadonlyMap<string, readonly Instance[]>>();
  /** Returns a circuit's instances grouped by host, with one instance per step. */
  const instancesOf = (circuit: string): ReadonlyMap<string, readonly Instance[]> => {
    const known = circuits.get(circuit);
    if (known !== undefined) return known;
    const byHost = new Map<string, Instance[]>();
    for (const [address, loadedResource] of loaded.resources) {
      const origin = loadedResource.resource.origin?.circuit;
      if (origin === undefined || !circuitNames(origin).includes(circuit)) continue;
      const expansion = expansionOf(loadedResource);
      for (const key of expansion === undefined ? [] : keysOf(expansion)) {
        const { host } = subjectOf(loadedResource.resource, address, key, expansion);
        if (host === undefined) continue;
        const others = byHost.get(host);
        if (others === undefined) byHost.set(host, [{ address, key }]);
        else if (others.at(-1)!.address !== address) others.push({ address, key });
      }
    }
    circuits.set(circuit, byHost);
    return byHost;
  };
  function* loginsOf(instances: readonly Instance[] = []): Iterable<Value> {
    for (const { address, key } of instances) {
      const login = loginOf(address, key);
      if (login !== undefined) yield login;
    }
  }
  const endpoints = new Map<string, ReadonlyMap<Endpoint, Value>>();
  /** Returns the logins of a circuit's hosts, indexed by endpoint. */
  const byEndpoint = (circuit: string): ReadonlyMap<Endpoint, Value> => {
    const known = endpoints.get(circuit);
    if (known !== undefined) return known;
    const found = new Map<Endpoint, Value>();
    for (const instances of instancesOf(circuit).values()) {
      const [login] = loginsOf(instances);
      const endpoint = getEndpoint(login);
      if (login !== undefined && endpoint !== undefined && !found.has(endpoint)) found.set(endpoint, login);
    }
    endpoints.set(circuit, found);
    return found;
  };
  return {
    of: loginOf,
    ofHost(circuit, host) {
      const [first] = loginsOf(instancesOf(circuit).get(host));
      return first;
    },
    besides({ circuit, host }, stored) {
      const old = getPath(stored, at("ssh"));
      const endpoint = getEndpoint(old);
      if (circuit === undefined || host === undefined || old === undefined || endpoint === undefined)
        return undefined;
      for (const login of loginsOf(instancesOf(circuit).get(host)))
        if (getEndpoint(login) === endpoint) return actingAs(old, login);
      const renamed = byEndpoint(circuit).get(endpoint);
      return renamed && actingAs(old, renamed);
    },
  };
}

function withoutMarks(login: Value): Value {
  if (!containsHidden(login)) return login;
  registerSensitiveSettings(markedStrings(login));
  return unmarkDeep(login).value;
}

/** The login settings that a step may override: privilege escalation and the command timeout. */
const actor = new Set(["become", "become_user", "become_method", "command_timeout"]);

/** Returns `login` with the become settings and command timeout of `old`. */
function actingAs(old: Value, login: Value): Value {
  if (!isEntries(old.data) || !isEntries(login.data)) return login;
  const own = [...old.data].filter(([name]) => actor.has(name));
  return objectValue(new Map([...login.data, ...own]));
}

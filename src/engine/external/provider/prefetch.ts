/**
 * @module Speeds up the refresh by reading all resources on a host at once.
 * OpenTofu reads a resource only after its dependencies, so twenty consecutive steps would need twenty SSH round trips.
 * Instead, the first read for a host fetches all of that host's resources, and later reads use the cached responses.
 * Each response is used only once, because a repeated read needs current data.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { prepareUpgradedState } from "../../../../provider/server/wire/upgraded-state.ts";
import type { Provider, ReadRequest, ReadResponse } from "../../../core/index.ts";
import { maxStringKeyLength } from "../../../values/memoize.ts";
import { getPath } from "../../../values/nested-values.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { withoutConcealedMarks } from "../../../values/schema/sensitive-paths.ts";
import type { Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import { readSensitivePaths } from "../../state/sensitive-paths.ts";
import type { ConfiguredSshOverride, RefreshSshResolverFactory } from "../state/instance-ssh-settings.ts";
import type { EngineStateInstance } from "../state/state-instances.ts";

/**
 * Prepares the read requests for all instances in the state. Call it before the engine starts, so that this work is done
 * while the engine is still loading the configuration.
 * @param decoder any provider. It does not have to be configured.
 * @param stored the instances in the state, or an empty list if the state cannot be read
 * @param logins looks up the configured SSH settings. By default, the settings in the state are used.
 * @param signal stops the preparation, which would otherwise delay the exit of a failed run
 * @returns a function that wraps the provider of one connection from OpenTofu or Terraform, so that the first read for a
 *   host also prefetches every other resource on that host
 */
export function preparePrefetch(
  decoder: Provider,
  stored: Promise<readonly EngineStateInstance[]>,
  logins: RefreshSshResolverFactory = () => () => undefined,
  signal?: AbortSignal,
): (provider: Provider) => Provider {
  const upgraded: UpgradedObjects = new Map();
  const build = () =>
    stored.then((instances) => buildPrefetchIndex(decoder, instances, logins, upgraded, signal));
  let prepared: Promise<PrefetchGroupLookup> | undefined = build();
  // Prevent an unhandled rejection. The first read still receives the error.
  prepared.catch(() => undefined);
  // The reads consume the index to free its memory, so a later plan in the same run needs a new one.
  const takeIndex = (): Promise<PrefetchGroupLookup> => {
    const index = prepared ?? build();
    prepared = undefined;
    return index;
  };
  return (provider) => withUpgradedObjects(withPrefetch(provider, takeIndex), upgraded);
}

/** The objects that were upgraded for the prefetch and that the engine has not requested yet, by their JSON text. */
type UpgradedObjects = Map<string, { readonly stored: EngineStateInstance; readonly value: Value }>;

/** Wraps a provider so that it does not decode the prefetched objects a second time. */
const withUpgradedObjects = (provider: Provider, upgraded: UpgradedObjects): Provider => ({
  ...provider,
  upgradeState(type, version, json) {
    const found = upgraded.get(json);
    if (found?.stored.type !== type || found.stored.schemaVersion !== version)
      return provider.upgradeState(type, version, json);
    upgraded.delete(json);
    return { value: found.value, diagnostics: [] };
  },
});

function withPrefetch(provider: Provider, takeIndex: () => Promise<PrefetchGroupLookup>): Provider {
  let index: Promise<PrefetchGroupLookup> | undefined;
  const responses = new Map<string, Promise<ReadResponse>>();
  const startedGroups = new Set<string>();

  return {
    ...provider,
    async readResource(request) {
      // OpenTofu connects to the provider several times, and most of those connections never read a resource.
      index ??= takeIndex();
      const known = await index;
      const key = requestKey(request.type, request.current, request.private);
      const group = known.groups.get(key);
      if (group !== undefined && !startedGroups.has(group)) {
        startedGroups.add(group);
        const members = known.members.get(group) ?? [];
        known.members.delete(group);
        for (const other of members) {
          const response = readWithLogin(provider, other.request, known.logins.get(other.key));
          // Prevent an unhandled rejection. The read that consumes this response still receives the error.
          response.catch(() => undefined);
          responses.set(other.key, response);
        }
      }
      const response = responses.get(key);
      responses.delete(key);
      return response ?? readWithLogin(provider, request, known.logins.get(key));
    },
  };
}

async function readWithLogin(
  provider: Provider,
  request: ReadRequest,
  stored: ConfiguredSshOverride | undefined,
): Promise<ReadResponse> {
  if (stored === undefined) return provider.readResource(request);
  const response = await provider.readResource({ ...request, login: stored.login });
  if (stored.moved === undefined) return response;
  // The host's address was changed, which explains why a different machine responded. Report the address change instead
  // of the provider's diagnostics about a rebuilt host.
  const reported = response.rebuilt === true ? [] : response.diagnostics;
  return { ...response, diagnostics: [...reported, stored.moved] };
}

interface ResourcePrefetchRequest {
  readonly key: string;
  readonly request: ReadRequest;
}

interface PrefetchGroupLookup {
  /**
   * Maps each read request to the group that it is prefetched with. There is one group per provider configuration and
   * host.
   */
  readonly groups: ReadonlyMap<string, string>;
  /** The read requests that have not been sent yet, grouped by provider configuration and host. */
  readonly members: Map<string, readonly ResourcePrefetchRequest[]>;
  /** The configured SSH settings that override outdated ones in the state, keyed by read request. */
  readonly logins: ReadonlyMap<string, ConfiguredSshOverride>;
}

/** Limits the memory for encoded states, as the total length of their JSON. Further states are encoded on request. */
const maxPreparedLength = 2_000_000;

async function buildPrefetchIndex(
  provider: Provider,
  instances: readonly EngineStateInstance[],
  readLogins: RefreshSshResolverFactory,
  upgraded: UpgradedObjects,
  signal: AbortSignal | undefined,
): Promise<PrefetchGroupLookup> {
  const groups = new Map<string, string>();
  const members = new Map<string, ResourcePrefetchRequest[]>();
  const logins = new Map<string, ConfiguredSshOverride>();
  if (instances.length === 0) return { groups, members, logins };
  const resolveLogin = readLogins(instances);
  let preparedLength = 0;
  for (const stored of instances) {
    // The engine requests the schema and validates the configuration in the meantime, and must not wait for the index.
    await nextTurn();
    signal?.throwIfAborted();
    const schema = provider.schema.resources.get(stored.type);
    if (schema === undefined) continue;
    const { value } = provider.upgradeState(stored.type, stored.schemaVersion, stored.attributes);
    if (value === undefined) continue;
    const request = {
      type: stored.type,
      current: value,
      private: stored.private,
      sensitivePaths: withoutConcealedMarks(schema, readSensitivePaths(stored.sensitivePaths)).map(
        ({ path }) => path,
      ),
    };
    const key = requestKey(request.type, request.current, request.private);
    const configured = resolveLogin(stored, value);
    if (configured !== undefined) logins.set(key, configured);
    const login = configured?.login ?? getPath(value, [{ attribute: "ssh" }]);
    const group = `${stored.provider} ${login === undefined ? "" : valueKey(login)}`;
    groups.set(key, group);
    if (stored.attributes.length <= maxStringKeyLength) {
      upgraded.set(stored.attributes, { stored, value });
      preparedLength += stored.attributes.length;
      if (preparedLength <= maxPreparedLength) prepareUpgradedState(value, schemaType(schema));
    }
    members.getOrInsert(group, []).push({ key, request });
  }
  return { groups, members, logins };
}

const requestKey = (type: string, current: Value, data: Uint8Array): string =>
  `${type} ${valueKey(current)} ${Buffer.from(data).toString("base64")}`;

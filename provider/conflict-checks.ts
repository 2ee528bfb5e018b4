/**
 * @module Detects resource instances that manage the same object on a host with conflicting settings. OpenTofu plans
 * instances one at a time, so only the provider can compare them.
 *
 * The plugin protocol does not send resource addresses. Errors therefore describe both instances by type, ID and
 * settings, and OpenTofu adds the address of the instance that was planned second.
 */
import {
  createConflictIndex,
  enforcedSettings,
  type ObjectConflictDetector,
  type PlanRequest,
  type PlanResponse,
  type Provider,
  type RealNames,
} from "../src/core/index.ts";
import { hasErrors } from "../src/diagnostics/diagnostic.ts";
import { getHostIdentity } from "../src/host/login/index.ts";
import { getPath } from "../src/values/nested-values.ts";
import { at } from "../src/values/path.ts";
import { isConfigurable } from "../src/values/schema/schema.ts";
import { isNull, type Value } from "../src/values/value.ts";

/**
 * Wraps a provider so that planning a resource instance fails if an earlier instance manages the same host object with
 * conflicting settings.
 *
 * @param conflicts the instances planned so far, shared by all providers in a run
 * @param isActive returns whether to run the check. A caller that checks the complete plan afterwards can turn it off.
 */
export function withConflictChecks(
  provider: Provider,
  conflicts: ObjectConflictDetector,
  isActive: () => boolean = () => true,
): Provider {
  /**
   * Other names for each host object, such as a path with its symlinks resolved. They are collected during the refresh
   * and keyed by {@link hostObjectKey}.
   */
  const namesFromReads = new Map<string, RealNames>();
  return {
    ...provider,
    async readResource(request) {
      const response = await provider.readResource(request);
      const key = hostObjectKey(request.type, response.state);
      if (response.realNames !== undefined) namesFromReads.set(key, response.realNames);
      return response;
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      if (!isActive() || isNull(request.config) || hasErrors(response.diagnostics)) return response;
      const realNames =
        response.realNames ?? namesFromReads.get(hostObjectKey(request.type, response.planned));
      const found = conflicts.add(toConflictEntry(provider, request, response, realNames), request.config);
      return found.length === 0
        ? response
        : { ...response, diagnostics: [...response.diagnostics, ...found] };
    },
  };
}

/**
 * Adds checks for conflicting resources, and resets them each time the provider is configured. OpenTofu reconfigures
 * the provider between plan and apply. Without the reset, a resource that is planned in both phases would conflict with
 * itself.
 */
export function withConflictChecksPerWalk(provider: Provider): Provider {
  let walk = withConflictChecks(provider, createConflictIndex());
  return {
    ...provider,
    configure(config) {
      walk = withConflictChecks(provider, createConflictIndex());
      return provider.configure(config);
    },
    readResource: (request) => walk.readResource(request),
    planResource: (request) => walk.planResource(request),
  };
}

function toConflictEntry(
  { schema }: Provider,
  { type, config }: PlanRequest,
  { planned, currentFiles, addSecrets }: PlanResponse,
  realNames: RealNames | undefined,
) {
  const kind = schema.resources.get(type)!;
  const wanted = enforcedSettings(kind, config);
  const settings = [...wanted].filter(
    (name) =>
      isConfigurable(kind.attributes[name]!) &&
      kind.attributes[name]!.observed &&
      !isNull(getPath(config, at(name))!),
  );
  const id = getPath(planned, at("id"))?.data;
  return {
    type: { name: type, schema: kind },
    planned,
    marks: [],
    subject: { address: `${type} ${typeof id === "string" ? `"${id}" ` : ""}(${settings.join(", ")})` },
    wanted,
    currentFiles,
    addSecrets,
    ...(realNames === undefined ? {} : { realNames }),
  };
}

/** Returns a key that identifies an object by its type, ID and host. Other settings do not affect the key. */
export const hostObjectKey = (type: string, object: Value): string =>
  JSON.stringify([type, getPath(object, at("id"))?.data, getHostIdentity(getPath(object, at("ssh")))]);

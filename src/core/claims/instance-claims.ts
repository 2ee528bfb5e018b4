/** @module Collects the claims and the file edit of a planned or stored instance. */
import { formatEndpoint, getEndpoint, getHostIdentity } from "../../host/login/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { getIdHooks } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isUnknown } from "../../values/value.ts";
import type { InstanceObjectIdentity } from "../objects/object-identity.ts";
import { isSkipped, type PlannedInstance } from "../objects/planned-instance.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type Claim, listObjectClaims, listPathClaims, type PathClaim } from "./old-claims.ts";

/** An instance whose claims can be compared with those of other instances. */
export type Claimant = InstanceObjectIdentity & Pick<PlannedInstance, "wanted" | "addSecrets">;

/** The host of an instance. */
interface ClaimHost {
  /** A key that identifies the host by its address, port and jump hosts. */
  readonly host: string;
  /** The address and port of the host, for use in messages. */
  readonly hostName: string;
}

/** A claim together with the instance that makes it. */
export interface InstanceClaim<I extends Claimant> extends Claim, ClaimHost {
  readonly instance: I;
}

/** An instance that edits part of a file. */
export interface FileEditor<I extends Claimant> extends ClaimHost {
  readonly instance: I;
  readonly kind: AnyStepImplementation;
  readonly object: PlainObject;
  /** The path as it is configured. */
  readonly path: string;
  /** A key that identifies the file by its resolved path and its host. */
  readonly file: string;
}

/** Returns the host of an instance, or undefined if the instance may be skipped or its host or ID is unknown. */
function getClaimHost(kind: AnyStepImplementation, { planned }: Claimant): ClaimHost | undefined {
  const fields = getFields(planned);
  if (fields === undefined || isSkipped(planned)) return undefined;
  const when = fields.get("when");
  if (when !== undefined && isUnknown(when)) return undefined;
  const endpoint = getEndpoint(fields.get("ssh"));
  if (endpoint === undefined || !getIdHooks(kind).from.every((name) => isWhollyKnown(fields.get(name)!)))
    return undefined;
  return { host: getHostIdentity(fields.get("ssh"))!, hostName: formatEndpoint(endpoint) };
}

/**
 * Calls a hook of an instance's kind, and returns the results that the instance enforces. A result is left out if its
 * setting is externally managed, or has a value that was only read from the host.
 */
function collectEnforced<I extends Claimant, T extends { readonly setting: string }>(
  instance: I,
  list: (kind: AnyStepImplementation, object: PlainObject, names: Claimant["realNames"]) => readonly T[],
): readonly (T & ClaimHost & { readonly instance: I })[] {
  const { type, planned, realNames, wanted } = instance;
  const kind = kinds.get(type.name);
  if (kind?.role !== "step" || kind.occupies.claims === undefined) return [];
  const host = getClaimHost(kind, instance);
  const { mode, ignore } = parseDriftPolicy(getFields(planned) ?? new Map());
  if (host === undefined || mode !== "enabled") return [];
  const isFromHost = (setting: string) =>
    type.schema.attributes[setting]?.computed && wanted?.has(setting) === false;
  return list(kind, plainObject(planned), realNames)
    .filter(({ setting }) => !ignore.has(setting) && !isFromHost(setting))
    .map((claim) => ({ ...claim, ...host, instance }));
}

/** Returns the claims that an instance declares. */
export const getClaims = <I extends Claimant>(instance: I): readonly InstanceClaim<I>[] =>
  collectEnforced(instance, listObjectClaims);

/** Returns the requirements that an instance declares for paths that are not in its settings. */
export const getDeclaredPathClaims = (instance: Claimant): readonly PathClaim[] =>
  collectEnforced(instance, listPathClaims);

/**
 * Returns the edit that an instance makes to a file, as a list of at most one element. The list is empty if any drift
 * is tolerated, because the instance then does not repeat its edit.
 */
export function getFileEditors<I extends Claimant>(instance: I): readonly FileEditor<I>[] {
  const kind = kinds.get(instance.type.name);
  if (kind?.role !== "step" || kind.occupies.editedFile === undefined) return [];
  const host = getClaimHost(kind, instance);
  const { mode, ignore } = parseDriftPolicy(getFields(instance.planned) ?? new Map());
  if (host === undefined || mode !== "enabled" || ignore.size > 0) return [];
  const planned = plainObject(instance.planned);
  const object = instance.addSecrets?.(planned) ?? planned;
  const path = kind.occupies.editedFile!(toObjectRequest(kind, object));
  const file = `${removeExtraSlashes(instance.realNames?.[path] ?? path)} ${host.host}`;
  return [{ ...host, instance, kind, object, path, file }];
}

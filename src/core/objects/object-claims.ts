/**
 * @module Prevents the removal of one resource from deleting a host object, such as a file, that another resource still
 * manages. All engines use these rules.
 *
 * Both declared and removed objects are mapped to lookup keys. A removal affects a declared object if they share a key.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { formatId, getIdHooks } from "../../resources/framework/instance-id.ts";
import { kinds } from "../../resources/index.ts";
import type { KeepOnHostReason } from "../../revision/plan-decision.ts";
import { getFields, isEquivalentOnHost } from "../../revision/proposed-new-state.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { withAncestors } from "../../values/host-path.ts";
import { getPath, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, stringValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { createSharedEditFinder } from "../claims/edit-conflicts.ts";
import { indexDeclaredClaims } from "../claims/shared-claims.ts";
import { indexDeclaredEntries } from "../claims/shared-entries.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { removalDeletesData } from "./data-loss-warning.ts";
import { type InstanceObjectIdentity, possibleIdentities } from "./object-identity.ts";
import { getPathClaims, type PathRequirement } from "./path-conflicts.ts";
import { isSkipped } from "./planned-instance.ts";

/** The stored or planned value of a resource instance, with sensitivity marks removed. */
export interface ManagedObject extends InstanceObjectIdentity {
  /**
   * The address of the instance or, if the address is unknown, any string that distinguishes it from other instances.
   */
  readonly address: string;
  /** The host's name in the `hosts` setting of the `circuit` block. */
  readonly host?: string | undefined;
  /** Whether the instance has no planned change, so that the apply will not restore its object. Defaults to false. */
  readonly isUnchanged?: boolean;
}

/** The reason why an object, such as a file, is left on the host although its resource is destroyed. */
export interface ObjectRetentionReason {
  /**
   * The address of the resource instance that still manages the object or something inside it. In a replacement, this
   * can be the destroyed instance's own address, either because of `create_before_destroy` or because the new name
   * refers to the same data.
   */
  readonly retainedBy: string;
  readonly keeps: Extract<KeepOnHostReason, "shared" | "same_object" | "managed_contents">;
}

/**
 * An index for finding removals that would delete an object that is still managed. Entries can be added in any order.
 */
export class ManagedObjectRegistry {
  readonly #declared = new Map<string, ManagedObject[]>();
  readonly #removed = new Map<string, ManagedObject[]>();

  /**
   * Registers an object that must exist after the apply.
   * @returns the previously registered removals that would delete it
   */
  declare(object: ManagedObject): readonly ManagedObject[] {
    return addAndMatch(object, declaredKeys(object), this.#declared, this.#removed);
  }

  /**
   * Registers a planned removal.
   * @returns the previously registered objects that it would delete
   */
  remove(object: ManagedObject): readonly ManagedObject[] {
    return addAndMatch(object, removedKeys(object), this.#removed, this.#declared);
  }
}

/**
 * Determines which removed objects must stay on their host because an instance still declares them.
 *
 * @param removed stored objects that the plan removes
 * @param declared planned objects, including unchanged ones
 * @param unselected the objects of the instances that a partial run excludes. They only prevent removals that delete data,
 *   because the next complete run restores any other object.
 * @returns for each removed object the reason to keep it, or undefined if it may be deleted
 */
export function findRetentions(
  removed: readonly RemovedObject[],
  declared: readonly ManagedObject[],
  unselected: readonly ManagedObject[] = [],
): readonly (ObjectRetentionReason | undefined)[] {
  const retentions = matchDeclared(removed, declared);
  if (unselected.length === 0) return retentions;
  const forUnselected = matchDeclared(removed, unselected);
  return removed.map(
    ({ type, planned }, i) =>
      retentions[i] ?? (removalDeletesData(type.name, planned) ? forUnselected[i] : undefined),
  );
}

type RemovedObject = ManagedObject & { readonly isDeletedLast?: boolean };

function matchDeclared(
  removed: readonly RemovedObject[],
  declared: readonly ManagedObject[],
): readonly (ObjectRetentionReason | undefined)[] {
  const claims = new ManagedObjectRegistry();
  for (const object of declared) claims.declare(object);
  const { findHolder } = indexDeclaredClaims(declared);
  const findSharedEdit = createSharedEditFinder(declared);
  const { findHolder: findSharedEntry } = indexDeclaredEntries(declared);
  return removed.map((object) => {
    const holders = claims
      .remove(object)
      .filter(
        (one) => one.address !== object.address || object.isDeletedLast || isAliasOnlyChange(object, one),
      );
    const keys = new Set(objectKeys(object));
    const same = holders.filter((one) => objectKeys(one).some((key) => keys.has(key)));
    const other = same.find(({ address }) => address !== object.address);
    if (other !== undefined) return { retainedBy: other.address, keeps: "shared" };
    if (same.length > 0) return { retainedBy: object.address, keeps: "same_object" };
    if (holders[0] !== undefined) return { retainedBy: holders[0].address, keeps: "managed_contents" };
    const sharer = findHolder(object) ?? findSharedEdit(object) ?? findSharedEntry(object);
    if (sharer !== undefined && sharer.address !== object.address)
      return { retainedBy: sharer.address, keeps: "shared" };
    const presumed = findPresumedHolder(object, declared);
    return (
      presumed && {
        retainedBy: presumed.address,
        keeps: presumed.address === object.address ? "same_object" : "shared",
      }
    );
  });
}

/**
 * Looks for an instance that probably manages the same data, such as a database, under a different ID. This heuristic
 * prevents data loss if the IDs could not be resolved on the host, for example with `-refresh=false`.
 */
function findPresumedHolder(
  removed: ManagedObject,
  declared: readonly ManagedObject[],
): ManagedObject | undefined {
  const { name } = removed.type;
  const kind = kinds.get(name);
  const presumed = kind && getIdHooks(kind).presumed;
  if (presumed === undefined || !removalDeletesData(name, removed.planned)) return undefined;
  const presumedKeys = (object: ManagedObject) =>
    identityKeys(withId(object, presumed(toObjectRequest(kind!, plainObject(object.planned)))));
  const keys = new Set(presumedKeys(removed));
  return declared.find(
    (one) =>
      one.type.name === name &&
      (one.realNames === undefined || removed.realNames === undefined) &&
      !isSkipped(one.planned) &&
      isWhollyKnown(field(one, "id")) &&
      isAliasOnlyChange(removed, one) &&
      presumedKeys(one).some((key) => keys.has(key)),
  );
}

/**
 * Checks whether a replacement only refers to the same data by a different name, in which case the data must not be
 * deleted. If the ID is unchanged, as with `-replace`, the deletion is intentional. A `mount` step declares no data
 * loss, but unmounting erases a tmpfs.
 */
export const isAliasOnlyChange = (old: ManagedObject, replacement: ManagedObject): boolean =>
  !valuesEqual(field(old, "id"), field(replacement, "id")) &&
  (old.type.name === "conn3x_mount" || removalDeletesData(old.type.name, old.planned));

function addAndMatch(
  object: ManagedObject,
  keys: readonly string[],
  own: Map<string, ManagedObject[]>,
  opposite: ReadonlyMap<string, readonly ManagedObject[]>,
): readonly ManagedObject[] {
  for (const key of new Set(keys)) if (own.get(key)?.push(object) === undefined) own.set(key, [object]);
  const matches = new Set(keys.flatMap((key) => opposite.get(key) ?? []));
  return [...matches].filter((other) => !differsOutsideId(object, other) && !writesOtherFiles(object, other));
}

function declaredKeys(object: ManagedObject): readonly string[] {
  if (isSkipped(object.planned)) return [];
  const paths = pathClaims(object).filter(({ fileType }) => fileType !== "absent" && fileType !== "nothing");
  return [
    ...identityKeys(object),
    ...paths.flatMap(fileKeys),
    ...paths.flatMap((claim) =>
      spellings(claim)
        .flatMap(withAncestors)
        .map((path) => treeKey(path, claim)),
    ),
  ];
}

function removedKeys(object: ManagedObject): readonly string[] {
  // Only the object's primary path counts: the path in its ID, or its only file, as for a sudoers step. Sharing a
  // secondary path with another step is no reason to keep the whole object.
  const claims = pathClaims(object);
  const paths = claims.filter(
    ({ configured, whole }) => configured === field(object, "id").data || (whole && claims.length === 1),
  );
  const trees = removalDeletesData(object.type.name, object.planned)
    ? paths.filter(({ fileType }) => fileType === "directory")
    : [];
  return [
    ...identityKeys(object),
    ...paths.flatMap(fileKeys),
    ...trees.flatMap((claim) => spellings(claim).map((path) => treeKey(path, claim))),
  ];
}

/**
 * Returns the lookup keys that identify a managed object, such as a file, excluding the keys for its parent
 * directories.
 */
const objectKeys = (object: ManagedObject): readonly string[] => [
  ...identityKeys(object),
  ...pathClaims(object).flatMap(fileKeys),
];

/**
 * Returns the keys that identify an object on its host. One key uses the host's connection details. A second uses the
 * host's name, so that the object still matches if the jump host changes in the same run.
 */
function identityKeys(object: ManagedObject): readonly string[] {
  const identities = [...possibleIdentities(object), ...equivalentIdentities(object)];
  if (identities.length === 0) return [];
  const jumpPath = getHostIdentity(getPath(object.planned, at("ssh")));
  const routes = object.host === undefined ? [jumpPath] : [jumpPath, `host ${object.host}`];
  return identities.flatMap((identity) => routes.map((route) => `${identity} ${route}`));
}

function equivalentIdentities(object: ManagedObject): readonly string[] {
  const kind = kinds.get(object.type.name);
  const equivalent = kind && getIdHooks(kind).equivalent;
  if (equivalent === undefined || typeof getFields(object.planned)?.get("id")?.data !== "string") return [];
  const id = equivalent(toObjectRequest(kind!, plainObject(object.planned)));
  return id === undefined ? [] : possibleIdentities(withId(object, id));
}

const withId = (object: ManagedObject, id: string): ManagedObject => ({
  ...object,
  planned: setPath(object.planned, at("id"), () => stringValue(id)),
});

const pathClaims = (object: ManagedObject): readonly PathRequirement[] =>
  getPathClaims({ ...object, marks: [], subject: object });

const spellings = ({ path, written }: PathRequirement): readonly string[] => [path, written];

/**
 * Returns path-based keys for a step that manages a whole file. The keys omit the resource type, so that a `file` step
 * and a `download` step with the same path match.
 */
const fileKeys = (claim: PathRequirement): readonly string[] =>
  claim.whole === undefined ? [] : spellings(claim).map((path) => `file ${path} ${claim.host}`);

const treeKey = (path: string, { host }: PathRequirement): string => `tree ${path} ${host}`;

const field = ({ planned }: ManagedObject, name: string): Value => getFields(planned)!.get(name)!;

/**
 * Checks whether two objects differ in an identifying setting that is not part of their ID, such as the `engine` of a
 * volume.
 */
function differsOutsideId(a: ManagedObject, b: ManagedObject): boolean {
  if (a.type.name !== b.type.name) return false;
  const { schema } = a.type;
  return attributeEntries(schema).some(([name, attribute]) => {
    if (!attribute.identity || (schema.attributes.id?.reveals?.includes(name) ?? true)) return false;
    const values = [field(a, name), field(b, name)] as const;
    const isSet = (value: Value) =>
      isWhollyKnown(value) && (!isNull(value) || attribute.default !== undefined);
    return values.every(isSet) && !isEquivalentOnHost(attribute, ...values, undefined);
  });
}

/**
 * Checks whether two objects with the same ID are stored in different files, such as the files of a kernel module whose
 * name is spelled with `-` and with `_`.
 */
function writesOtherFiles(a: ManagedObject, b: ManagedObject): boolean {
  if (a.type.name !== b.type.name || a.type.schema.paths === undefined) return false;
  const [own, other] = [a, b].map((one) =>
    // A path in a setting can be another name for the same file, such as a swap file behind a link.
    pathClaims(one).flatMap(({ whole, path, setting }) =>
      whole && one.type.schema.attributes[setting]?.occupies === undefined ? [path] : [],
    ),
  );
  return own!.length > 0 && other!.length > 0 && !own!.some((path) => other!.includes(path));
}

/**
 * Returns the configuration with its `id` filled in. Returns undefined if the ID is not known yet or `when` is false.
 */
export function configuredWithId(type: string, config: Value): Value | undefined {
  const kind = kinds.get(type);
  const fields = getFields(config)!;
  if (kind === undefined || isSkippedByCondition(fields) === true) return undefined;
  if (!getIdHooks(kind).from.every((name) => isWhollyKnown(fields.get(name)!))) return undefined;
  return setPath(config, at("id"), () => stringValue(formatId(kind, plainObject(config))));
}

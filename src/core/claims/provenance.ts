/**
 * @module Passes the record that Conn3x created an object to every instance that claims the object (G4). The last of
 * those instances then deletes it, whichever one created it.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import { type ClaimKey, serializeClaimKey } from "../../resources/framework/claim.ts";
import type { ReadResult, RealNames } from "../../resources/framework/fact-query.ts";
import { toObjectRequest, toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import { createsContainer } from "../../resources/framework/step-lifecycle.ts";
import { applyEdit } from "../../resources/framework/text/file-edit.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { cachesResults } from "../caching/same-settings.ts";
import { canonicalId } from "../objects/object-identity.ts";
import { getKeepReason } from "../objects/object-removal.ts";
import type { PlanRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { decodePlanned, encodePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, lastApplied, noPrivateData, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  inheritDirectories,
  isCreatedDirectory,
  type ProvenanceScope,
  shareDirectories,
  useDirectories,
} from "./created-directories.ts";
import { type Claim, listObjectClaims, listPathClaims } from "./old-claims.ts";

const getCreatedKeys = ({ context, session }: ProvenanceScope): Set<string> =>
  context.plannedChanges.created(getHostIdentity(session));

/**
 * Returns the keys under which an instance's object and the file that it edits are recorded. Each has a key for the
 * configured name and one for the resolved name, because a saved plan is applied without resolving all names again.
 */
function getKeys({ context, session, kind }: ProvenanceScope, object: PlainObject) {
  const names = context.names.of(getHostIdentity(session));
  const spell = (prefix: string, name: string) => [
    `${prefix} ${name}`,
    `${prefix} ${canonicalId(name, names)}`,
  ];
  const { id, on_remove, state } = object;
  const ownsObject =
    context.engine !== "standalone" &&
    typeof id === "string" &&
    on_remove !== undefined &&
    state !== "absent";
  const container =
    kind.occupies.container?.(toObjectRequest(kind, object)) ??
    kind.occupies.editedFile?.(toObjectRequest(kind, object));
  return {
    object: ownsObject ? [...spell(kind.type, id), ...listEntryKeys(kind, object, names)] : [],
    container: container?.startsWith("/")
      ? spell("file", removeExtraSlashes(container))
      : container !== undefined
        ? [`${kind.type} container ${container}`]
        : ownsObject
          ? spell(`${kind.type} container`, id)
          : [],
  };
}

/**
 * Returns a key for each entry that an instance adds to a file. The key holds the text of the entry, so that it is the
 * same for steps of different kinds, such as `sysctl` and `line`.
 */
function listEntryKeys(
  kind: AnyStepImplementation,
  object: PlainObject,
  names: RealNames | undefined,
): readonly string[] {
  const { editedFile } = kind.occupies;
  const entries = editedFile
    ? [
        {
          path: editedFile(toObjectRequest(kind, object)),
          edit: (content: Buffer) => applyEdit(kind, object, content),
        },
      ]
    : listPathClaims(kind, object, names).filter(({ listItems }) => listItems === undefined);
  return entries.flatMap(({ path, edit }) => {
    const text = edit?.(Buffer.alloc(0));
    return text?.length ? [getEntryKey(path, text)] : [];
  });
}

const getEntryKey = (path: string, text: Buffer): string => `entry ${removeExtraSlashes(path)} ${text}`;

/** Returns the list items of an instance with the keys of their entries. Each item has its own origin. */
function listItemKeys({ context, session, kind }: ProvenanceScope, object: PlainObject) {
  if (kind.occupies.members === undefined || context.engine === "standalone") return [];
  return listPathClaims(kind, object, context.names.of(getHostIdentity(session))).flatMap(
    ({ path, listItems }) =>
      listItems?.().map(({ item, edit }) => ({ item, key: getEntryKey(path, edit(Buffer.alloc(0))) })) ?? [],
  );
}

/** Returns the list items of an instance, such as SSH keys, whose entries Conn3x has added for a step of any kind. */
export const listCreatedItems = (scope: ProvenanceScope, object: PlainObject): readonly string[] =>
  listItemKeys(scope, object).flatMap(({ item, key }) => (getCreatedKeys(scope).has(key) ? item : []));

/** Returns the key that records that Conn3x gave everything below a claim's key the claim's value. */
const getRecursiveKey = (key: ClaimKey, value: Claim["value"]): string =>
  `below ${serializeClaimKey(key)} ${value}`;

/** Returns the claims of an instance, if they can share their provenance with other instances. */
const listOwnedClaims = (
  { context, session, kind }: ProvenanceScope,
  object: PlainObject,
): readonly Claim[] =>
  context.engine !== "standalone"
    ? listObjectClaims(kind, object, context.names.of(getHostIdentity(session)))
    : [];

/** Checks whether Conn3x created an instance's object for a recursive claim, such as a grant on all tables. */
const isCreatedByRecursiveClaim = (scope: ProvenanceScope, object: PlainObject): boolean =>
  listOwnedClaims(scope, object).some(
    ({ key, value, identifies }) =>
      identifies && getCreatedKeys(scope).has(getRecursiveKey(key.slice(0, -1), value)),
  );

/** Checks whether the file or directory of a delivering step exists because one of its later edits created it. */
const isCreatedByLaterEdit = (scope: ProvenanceScope, { path: root, later_edits }: PlainObject): boolean =>
  parseLaterEdits(later_edits).some(
    ({ path }) =>
      getCreatedKeys(scope).has(`file ${path}`) &&
      (path === removeExtraSlashes(String(root)) || isCreatedDirectory(scope, String(root))),
  );

/** Returns the key that records that Conn3x created the object of an identifying claim. */
const getPartKey = (key: ClaimKey): string => `part ${serializeClaimKey(key)}`;

/** Checks whether Conn3x created everything that exists below a recursive claim, such as a grant on a single table. */
function consistsOfCreatedParts(scope: ProvenanceScope, object: PlainObject, facts: unknown): boolean {
  const parts = scope.kind.occupies.existingParts?.({ facts }) ?? [];
  const isCreated = ({ key, scope: extent }: Claim) =>
    extent === "recursive" && parts.every((part) => getCreatedKeys(scope).has(getPartKey([...key, part])));
  return parts.length > 0 && listOwnedClaims(scope, object).some(isCreated);
}

/** Records which objects Conn3x created for an instance, so that other instances in this run can inherit them. */
export function recordProvenance(scope: ProvenanceScope, object: PlainObject, data: PrivateData): void {
  // The user has released these objects from Conn3x's ownership.
  if (object.on_remove === "keep") return;
  const [created, keys] = [getCreatedKeys(scope), getKeys(scope, object)];
  if (data.existedBefore === false) {
    for (const key of keys.object) created.add(key);
    for (const claim of listOwnedClaims(scope, object))
      if (claim.scope === "recursive") created.add(getRecursiveKey(claim.key, claim.value));
      else if (claim.identifies) created.add(getPartKey(claim.key));
  }
  for (const { item, key } of listItemKeys(scope, object))
    if (data.added?.includes(item) ?? data.existedBefore === false) created.add(key);
  if (data.holderMade === true) for (const key of keys.container) created.add(key);
  for (const key of data.parents ?? []) created.add(key);
}

/**
 * Records the provenance of an instance that is being planned, and the directories that its stored and planned objects
 * need. Does nothing if the host's address is unknown.
 *
 * @param data the decoded private data of the stored object
 */
export function recordPlannedProvenance(
  context: ProviderContext,
  kind: Kind,
  { prior, login, forgets = false }: PlanRequest,
  planned: Value,
  data: PrivateData,
): void {
  if (kind.role === "action") return;
  const plannedScope = isApplied(planned) ? findScope(context, kind, getSshBlock(planned)) : undefined;
  if (plannedScope !== undefined)
    recordWhenNeeded(plannedScope, () => useDirectories(plannedScope, planned, noPrivateData));
  const scope = isApplied(prior) ? findScope(context, kind, login ?? getSshBlock(prior)) : undefined;
  if (scope === undefined) return;
  recordWhenNeeded(scope, () => {
    const stored = plainObject(prior);
    const keeps = forgets ? "forgotten" : getKeepReason(kind, stored, data, planned);
    if (keeps !== "no_object") useDirectories(scope, prior, data, keeps !== undefined && !isApplied(planned));
    if (forgets) return;
    // The refreshed object may show an entry that was added manually.
    recordProvenance(scope, plainObject(lastApplied(prior, data)), data);
    if (keeps !== "on_remove") shareDirectories(scope, data);
  });
}

const isApplied = (object: Value): boolean => !isNull(object) && !wasSkipped(getFields(object));

/** The hooks of a plug-in run at once, so that their failures are reported for the right instance. */
function recordWhenNeeded({ context, session, kind }: ProvenanceScope, record: () => void): void {
  if (cachesResults(kind)) context.plannedChanges.defer(getHostIdentity(session), record);
  else record();
}

/**
 * Adds the directories that Conn3x has already created to the private data of a planned create. Their only other record
 * may be gone by the time of the apply, for example if the object was deleted manually and is now created again.
 */
export function planInheritedDirectories(
  context: ProviderContext,
  kind: Kind,
  { planned, facts }: { readonly planned: Value; readonly facts: unknown },
  bytes: Uint8Array,
): Uint8Array {
  if (kind.role === "action" || wasSkipped(getFields(planned))) return bytes;
  const scope = findScope(context, kind, getSshBlock(planned));
  const data = decodePrivate(kind.schema, bytes);
  const directories = scope && inheritDirectories(scope, planned, facts, data);
  if (!directories?.size) return bytes;
  return encodePlanned(kind.schema, { ...data, directories }, decodePlanned(bytes));
}

/** Returns undefined if the host's address is unknown. */
function findScope(
  context: ProviderContext,
  kind: AnyStepImplementation,
  login: Value | undefined,
): ProvenanceScope | undefined {
  const session = findSession(context, login);
  return session && { context, session, kind };
}

/** Forgets an object that is being deleted, because an object that later appears in its place has another origin. */
export function forgetProvenance(scope: ProvenanceScope, object: PlainObject): void {
  for (const key of getKeys(scope, object).object) getCreatedKeys(scope).delete(key);
}

/**
 * Completes the private data of a new instance with the objects that Conn3x created for other instances, and with the
 * parents that this instance is about to create.
 *
 * @param found the facts that were read before the apply
 */
export function inheritProvenance(
  scope: ProvenanceScope,
  desired: PlainObject,
  found: ReadResult<unknown>,
  data: PrivateData,
): PrivateData {
  if (found.state !== "present") return data;
  const [created, keys] = [getCreatedKeys(scope), getKeys(scope, desired)];
  const parents = (scope.kind.occupies.parents?.(toReadRequest(scope.kind, desired, found.facts)) ?? [])
    .map(({ key, exists }) => ({ key: serializeClaimKey(key), exists }))
    // The data of a resumed create lists the parents that the interrupted run created.
    .filter(({ key, exists }) => !exists || created.has(key) || data.parents?.includes(key))
    .map(({ key }) => key);
  const isCreatedParent =
    scope.kind.type === "conn3x_directory" && isCreatedDirectory(scope, String(desired.path));
  return {
    ...data,
    ...(isCreatedByLaterEdit(scope, desired) && { existedBefore: false }),
    ...(isCreatedByRecursiveClaim(scope, desired) && { existedBefore: false }),
    ...(consistsOfCreatedParts(scope, desired, found.facts) && { existedBefore: false }),
    ...((isCreatedParent || keys.object.some((key) => created.has(key))) && { existedBefore: false }),
    ...(keys.container.some((key) => created.has(key)) && { holderMade: true }),
    ...(parents.length > 0 && { parents }),
  };
}

/** Returns the private data of an updated instance, with a new origin for its container if the update has changed it. */
export function updateProvenance(
  scope: ProvenanceScope,
  [prior, desired]: readonly [PlainObject, PlainObject],
  found: ReadResult<unknown>,
  data: PrivateData,
): PrivateData {
  const { container } = scope.kind.occupies;
  if (container?.(toObjectRequest(scope.kind, prior)) === container?.(toObjectRequest(scope.kind, desired)))
    return data;
  const isInherited = getKeys(scope, desired).container.some((key) => getCreatedKeys(scope).has(key));
  return { ...data, holderMade: isInherited || createsContainer(scope.kind, found) === true };
}

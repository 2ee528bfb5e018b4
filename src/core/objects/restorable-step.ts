/** @module Determines whether a handler can restore the change of a step, and whether it has done so (rule C24). */
import type { RestoreMarker } from "../../host/shell/restore/restore-markers.ts";
import { printRestored, selectLines } from "../../host/shell/restore/restore-store.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import { networkOnlySuffix, remoteHandlerName } from "../../resources/framework/network-services.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { getFields, isElements } from "../../values/nested-values.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { Value } from "../../values/value.ts";
import {
  declaresAbsence,
  isNetworkObject,
  isRestorableObject,
  stopsUnitOnRemoval,
} from "../guards/kind-safeguards.ts";
import type { StepScope } from "../ownership/step-scope.ts";

const readRestoredBy = (object: Value): readonly string[] | undefined => {
  const names = getFields(object)?.get("restored_by")?.data ?? null;
  return isElements(names) ? names.flatMap(({ data }) => (typeof data === "string" ? data : [])) : undefined;
};

/** Returns the names in `restored_by` that apply to an object, or undefined if it notifies no handler that restores its files. */
export function listRestoringHandlers(object: Value): readonly string[] | undefined {
  const all = readRestoredBy(object);
  if (all === undefined) return undefined;
  const names = all.filter((name) => {
    if (name === remoteHandlerName) return false;
    return !name.endsWith(networkOnlySuffix) || isNetworkObject(object);
  });
  const areAllExcluded = names.length === 0 && all.length > 0;
  return areAllExcluded ? undefined : names;
}

/** Checks whether a step notifies a handler on another host that has not opted out of the rollback (rule C27). */
export const notifiesRemoteHandler = (object: Value): boolean =>
  readRestoredBy(object)?.includes(remoteHandlerName) === true;

/** Returns the name under which a handler's steps save their files, or undefined if it restores none. */
export function getRestoreName(handler: Value): string | undefined {
  const fields = getFields(handler);
  if (fields?.get("restore_on_failure")?.data === false) return undefined;
  const name = fields?.get("restore_name")?.data;
  return typeof name === "string" ? name : undefined;
}

/** The number of characters at the start of a directory's name that depend only on the handler's circuit. */
const circuitLength = 6;

/** Returns the name of a handler's directory on the host. */
export const getStoreName = (handler: string): string =>
  computeShortHash(handler.split("/")[0]!).slice(0, circuitLength) +
  computeShortHash(handler).slice(circuitLength);

export const isOfSameCircuit = (store: string, other: string): boolean =>
  store.startsWith(other.slice(0, circuitLength));

/** Returns the names of the host's directories in which a step saves its files. */
export const listStores = (object: Value): readonly string[] =>
  listRestoringHandlers(object)?.map(getStoreName) ?? [];

/** Checks whether a step saves its files for a handler. */
export const savesFiles = (kind: Kind, object: Value): boolean =>
  Boolean(listRestoringHandlers(object)?.length) && kind.role === "step" && isRestorableObject(kind, object);

/** Checks whether the steps of a kind manage whole files, as opposed to a part of their content or metadata. */
export const ownsFiles = (kind: Kind): boolean =>
  kind.role === "step" && kind.occupies.editedFile === undefined && !getPathTraits(kind.schema).amends;

/** Checks whether the removal of a step can be restored. */
export const savesRemoval = (kind: Kind, object: Value): boolean =>
  savesFiles(kind, object) && !stopsUnitOnRemoval(kind as StepKind, object);

/** Returns the name of a step's marker. It depends on the object, so it survives a rename and the loss of the instance. */
export const getMarkerName = (type: string, id: unknown): string => computeShortHash(`${type} ${String(id)}`);

/** Returns the name of the marker for the files that an update has removed from a step, such as the entries of a tree. */
export const getReleaseMarkerName = (type: string, id: unknown): string =>
  getMarkerName(`${type} released`, id);

/** Returns the marker of an object whose change a handler had restored when this run identified the host. */
export function findRestoredMarker(
  { context, session, kind }: StepScope,
  object: Value,
): RestoreMarker | undefined {
  const markers = context.machines.getRestoreMarkers(session);
  if (markers.length === 0) return undefined;
  const name = getMarkerName(kind.type, getFields(object)?.get("id")?.data);
  const stores = listStores(object);
  return markers.find(
    ({ state, step, store }) => state === "restored" && step === name && stores.includes(store),
  );
}

/**
 * Returns the markers of the removals that a step takes back by managing their object, which makes it the creator. A
 * returned file may have had a step of another kind. A step that deletes the object only repeats the removal.
 */
export function listRemovalMarkers(
  { context, session, kind }: StepScope,
  object: Value,
): readonly RestoreMarker[] {
  if (declaresAbsence(kind.type, object)) return [];
  const id = getFields(object)?.get("id")?.data;
  const isPath = ownsFiles(kind) && String(id).startsWith("/");
  return context.machines.getRestoreMarkers(session).filter(({ state, step, to }) => {
    if (to !== "gone") return false;
    const hasType = (type: string) => getMarkerName(type, id) === step;
    if (hasType(kind.type)) return true;
    return isPath && state === "restored" && [...context.kinds.keys()].some(hasType);
  });
}

/** Returns the directories with a restored removal that a step may overwrite, although it does not notify their handlers. */
export function listOverwrittenStores(
  { context, session, kind }: StepScope,
  object: Value,
): readonly string[] {
  if (kind.delivery === undefined) return [];
  const stores = context.machines
    .getRestoreMarkers(session)
    .flatMap(({ state, to, store }) => (state === "restored" && to === "gone" ? store : []));
  return [...new Set(stores)].filter((store) => !listStores(object).includes(store));
}

/**
 * Rewords the plan lines of a removal if the files differ from the last apply only because a handler has restored them.
 *
 * @throws HostError if the host cannot be queried
 */
export async function attributeToRestore(
  scope: StepScope,
  prior: Value,
  lines: readonly string[],
): Promise<readonly string[]> {
  const marker = findRestoredMarker(scope, prior);
  if (marker === undefined || lines.length === 0) return lines;
  if (selectLines(await queryRestoredFiles(scope, marker), "edited").length > 0) return lines;
  return lines.map((line) => line.replace(/modified on the host.*/, "restored after its handler failed"));
}

/**
 * Returns the files of a step to which a restore has returned the content of an earlier apply, and that have not changed since.
 *
 * @throws HostError if the host cannot be queried
 */
export async function listRevertedFiles(scope: StepScope, prior: Value): Promise<ReadonlySet<string>> {
  const marker = findRestoredMarker(scope, prior);
  // Without a revision, the old versions may be someone else's.
  if (marker === undefined || marker.from === "none") return new Set();
  return new Set(selectLines(await queryRestoredFiles(scope, marker), "restored"));
}

async function queryRestoredFiles({ session }: StepScope, { store, step }: RestoreMarker): Promise<string> {
  const query = printRestored({ stores: [store] }, step);
  return (await session.query(query, { purpose: "check the restored files" })).stdout.toString("utf8");
}

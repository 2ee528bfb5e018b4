/** @module Determines whether a handler can restore the change of a step, and whether it has done so (rule C24). */
import type { RestoreMarker } from "../../host/shell/restore/restore-markers.ts";
import { printEdited } from "../../host/shell/restore/restore-store.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { getFields, isElements } from "../../values/nested-values.ts";
import { computeShortHash } from "../../values/sha256.ts";
import type { Value } from "../../values/value.ts";
import { isRestorableObject } from "../guards/kind-safeguards.ts";
import type { StepScope } from "../ownership/step-scope.ts";

/** Returns the `restored_by` of an object, or undefined if it notifies no handler with `restore_on_failure`. */
export function listRestoringHandlers(object: Value): readonly string[] | undefined {
  const names = getFields(object)?.get("restored_by")?.data ?? null;
  return isElements(names) ? names.flatMap(({ data }) => (typeof data === "string" ? data : [])) : undefined;
}

/** Returns the names of the host's directories in which a step saves its files. */
export const listStores = (object: Value): readonly string[] =>
  listRestoringHandlers(object)?.map((name) => computeShortHash(name)) ?? [];

/** Checks whether a step saves its files for a handler. */
export const savesFiles = (kind: Kind, object: Value): boolean =>
  Boolean(listRestoringHandlers(object)?.length) && kind.role === "step" && isRestorableObject(kind, object);

/** Checks whether the steps of a kind manage whole files, as opposed to a part of their content or metadata. */
export const ownsFiles = (kind: Kind): boolean =>
  kind.role === "step" && kind.occupies.editedFile === undefined && !getPathTraits(kind.schema).amends;

/** Checks whether the removal of a step can be restored. Without the step, a handler can only repeat a deletion. */
export const savesRemoval = (kind: Kind, object: Value): boolean =>
  savesFiles(kind, object) && ownsFiles(kind);

/**
 * Returns the name of a step's marker. It depends on the object, so it survives a rename and the loss of the instance, and
 * passes to a step of any kind that manages the same path.
 */
export const getMarkerName = (kind: Kind, id: unknown): string =>
  computeShortHash(ownsFiles(kind) && String(id).startsWith("/") ? String(id) : `${kind.type} ${String(id)}`);

/** Returns the markers that an object had when this run identified the host. */
function listOwnMarkers({ context, session, kind }: StepScope, object: Value): readonly RestoreMarker[] {
  const markers = context.machines.getRestoreMarkers(session);
  const name = markers.length > 0 && getMarkerName(kind, getFields(object)?.get("id")?.data);
  return markers.filter(({ step }) => step === name);
}

/** Returns the marker of an object whose change one of its handlers has restored. */
export const findRestoredMarker = (scope: StepScope, object: Value): RestoreMarker | undefined =>
  listOwnMarkers(scope, object).find(
    ({ state, store }) => state === "restored" && listStores(object).includes(store),
  );

/** Returns the directories of the handlers that have saved an object for its removal. A step that finds it is its creator. */
export const listRemovingStores = (scope: StepScope, object: Value): readonly string[] =>
  listOwnMarkers(scope, object).flatMap(({ to, store }) => (to === "gone" ? store : []));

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
  const query = printEdited({ stores: listStores(prior) }, marker.step);
  const { stdout } = await scope.session.query(query, { purpose: "check the restored files" });
  if (stdout.length > 0) return lines;
  return lines.map((line) => line.replace(/modified on the host.*/, "restored after its handler failed"));
}

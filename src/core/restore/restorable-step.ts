/** @module Determines whether a handler can restore the change of a step, and whether it has done so (rule C24). */
import type { RestoreMarker } from "../../host/shell/restore/restore-markers.ts";
import { printEdited, toStoreName } from "../../host/shell/restore/restore-store.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { getFields, isElements } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { isRestorableObject } from "../guards/kind-safeguards.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ProviderContext } from "../provider-context.ts";

/** Returns the `restored_by` of an object, or undefined if it notifies no handler with `restore_on_failure`. */
export function listRestoringHandlers(object: Value): readonly string[] | undefined {
  const names = getFields(object)?.get("restored_by")?.data ?? null;
  return isElements(names) ? names.flatMap(({ data }) => (typeof data === "string" ? data : [])) : undefined;
}

/** Checks whether a step saves its files for a handler. */
export const savesFiles = (kind: Kind, object: Value): boolean =>
  Boolean(listRestoringHandlers(object)?.length) && kind.role === "step" && isRestorableObject(kind, object);

/** Returns the name of a step's marker. It depends on the object, so it survives a rename and the loss of the instance. */
export const getMarkerName = (type: string, id: unknown): string => toStoreName(`${type} ${String(id)}`);

/** Returns the marker of an object whose change a handler had restored when this run identified the host. */
export function findRestoredMarker(
  { machines }: ProviderContext,
  session: ReadOnlySession,
  type: string,
  object: Value,
): RestoreMarker | undefined {
  const markers = machines.getRestoreMarkers(session);
  if (markers.length === 0) return undefined;
  const handlers = listRestoringHandlers(object)?.map(toStoreName);
  const name = getMarkerName(type, getFields(object)?.get("id")?.data);
  return markers.find(
    ({ state, step, handler }) => state === "restored" && step === name && handlers?.includes(handler),
  );
}

/**
 * Rewords the plan lines of a removal if the files differ from the last apply only because a handler has restored them.
 *
 * @throws HostError if the host cannot be queried
 */
export async function attributeToRestore(
  { context, session, kind }: StepScope,
  prior: Value,
  lines: readonly string[],
): Promise<readonly string[]> {
  const marker = findRestoredMarker(context, session, kind.type, prior);
  if (marker === undefined || lines.length === 0) return lines;
  const query = printEdited(listRestoringHandlers(prior)!, marker.step);
  const { stdout } = await session.query(query, { purpose: "check the restored files" });
  if (stdout.length > 0) return lines;
  return lines.map((line) => line.replace(/modified on the host.*/, "restored after its handler failed"));
}

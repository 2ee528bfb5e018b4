/** @module Accounts for later edits in the plans of the delivering step and of the editing steps. */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import {
  findOutdatedFiles,
  isLastingEdit,
  isSameEdit,
  type LaterEdit,
  parseLaterEdits,
} from "../../resources/framework/later-edits.ts";
import { getOwnPath, getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { getLaterEdits } from "./conceal-edits.ts";
import { setsPermissions, toEditStep } from "./edit-step.ts";
import { getDeliveries } from "./get-deliveries.ts";

/**
 * Returns the schema with which to decide the action of a step. A change of `later_edits` normally only changes the
 * state. It changes the host, and so the revision, if a file must be delivered again to undo an edit.
 */
export function getPlanSchema(
  { schema }: Kind,
  prior: Value,
  config: Value,
  data: PrivateData,
): ResourceSchema {
  const undoesEdits =
    listFilesToRestore(prior, config, data).length > 0 || listEndedOverrides(prior, config).length > 0;
  if (!undoesEdits) return schema;
  const { attributes } = schema;
  return {
    ...schema,
    attributes: { ...attributes, later_edits: { ...attributes.later_edits!, hostEffect: true } },
  };
}

/** Returns the normalised paths of the files that a stored step has delivered and later steps have edited. */
export const listEditedDeliveries = (
  schema: ResourceSchema,
  stored: Value,
  privateData: Uint8Array,
): readonly string[] =>
  getLaterEdits(stored) === null ? [] : [...(decodePrivate(schema, privateData).editedFiles?.keys() ?? [])];

/** Returns the paths of the files that a step must deliver again to undo an edit. */
function listFilesToRestore(prior: Value, after: Value, { editedFiles }: PrivateData): readonly string[] {
  if (editedFiles === undefined) return [];
  return findOutdatedFiles(getLaterEdits(prior), getLaterEdits(after)).filter((path) => {
    const record = editedFiles.get(path);
    return record !== undefined && record.delivered !== record.edited;
  });
}

/** Returns the overrides of permissions that were changed or removed, so that the step's own values may apply again. */
const listEndedOverrides = (prior: Value, after: Value): readonly LaterEdit[] =>
  parseLaterEdits(getLaterEdits(prior)).filter(
    (edit) =>
      !parseLaterEdits(getLaterEdits(after)).some((other) => isSameEdit(edit, other)) &&
      setsPermissions(edit) &&
      !isLastingEdit(edit, plainObject(after)),
  );

/**
 * Registers the files that a planned step restores. The editing steps are planned afterwards. Their removal then changes
 * the host, even if they would otherwise leave their edit in place.
 */
export function recordPlannedRestores(
  context: ProviderContext,
  prior: Value,
  planned: Value,
  data: PrivateData,
): void {
  if (getLaterEdits(prior) === null || isNull(planned) || wasSkipped(getFields(planned))) return;
  const session = findSession(context, getSshBlock(planned));
  if (session === undefined) return;
  const undone = listEndedOverrides(prior, planned).filter((edit) => !toEditStep(edit)!.kind.delete);
  for (const path of [...listFilesToRestore(prior, planned, data), ...undone.map((edit) => edit.path)])
    getDeliveries(context, session).restoring.add(path);
}

/** Returns the normalised path that a step delivers or edits, or undefined if the object is null or its path is unknown. */
export const getStepPath = (object: Value): string | undefined =>
  isNull(object) ? undefined : getOwnPath(plainObject(object));

/**
 * Checks whether a step edits a file that this run will deliver again, or has delivered again without the step's edit.
 *
 * @param phase `pending` or `restoring` during the plan, and `restored` during the apply
 */
export function editsDeliveredFile(
  context: ProviderContext,
  kind: Kind,
  object: Value,
  phase: "pending" | "restoring" | "restored",
): boolean {
  if (!getPathTraits(kind.schema).amends || isNull(object)) return false;
  const session = findSession(context, getSshBlock(object));
  const paths = session && context.plannedChanges.on(getRoute(session)).deliveries?.[phase];
  return paths?.has(getStepPath(object) ?? "") === true;
}

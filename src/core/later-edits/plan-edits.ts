/** @module Accounts for later edits in the plans of the delivering step and of the editing steps. */
import type { Kind } from "../../resources/framework/kind.ts";
import { findOutdatedFiles } from "../../resources/framework/later-edits.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { getPathOccupant } from "../../values/schema/file-roles.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import type { PrivateData } from "../stored/private-data.ts";
import { getLaterEdits } from "./conceal-edits.ts";

/**
 * Returns the schema with which to decide the action of a step. A change of `later_edits` normally only changes the
 * state. It changes the host, and so the revision, if a file must be delivered again to undo an edit.
 */
export function getPlanSchema(
  { schema }: Kind,
  prior: Value,
  config: Value,
  { editedFiles }: PrivateData,
): ResourceSchema {
  if (editedFiles === undefined) return schema;
  const records = findOutdatedFiles(getLaterEdits(prior), getLaterEdits(config)).flatMap(
    (path) => editedFiles.get(path) ?? [],
  );
  if (records.every(({ delivered, edited }) => delivered === edited)) return schema;
  const { attributes } = schema;
  return {
    ...schema,
    attributes: { ...attributes, later_edits: { ...attributes.later_edits!, hostEffect: true } },
  };
}

/**
 * Checks whether a step edits a file that this run will deliver again, or has delivered again without the step's edit.
 *
 * @param phase `pending` during the plan, and `restored` during the apply
 */
export function editsDeliveredFile(
  context: ProviderContext,
  kind: Kind,
  object: Value,
  phase: "pending" | "restored",
): boolean {
  if (context.deliveries.isEmpty || !getPathOccupant(kind.schema)?.amends) return false;
  const path = getFields(object)?.get("path")?.data;
  if (typeof path !== "string") return false;
  const session = findSession(context, getSshBlock(object));
  return session !== undefined && context.deliveries.on(session)[phase].has(removeExtraSlashes(path));
}

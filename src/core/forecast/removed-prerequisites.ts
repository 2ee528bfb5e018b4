/**
 * @module Finds the steps that only change the metadata of a file, such as `acl`, although the plan deletes that file.
 * Such a step may be unchanged, in which case the apply would succeed and every later plan would fail (G1).
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { getPathOccupant } from "../../values/schema/file-roles.ts";
import { type Footprint, indexDeletedFiles, mayAffect } from "./footprint.ts";

/** Checks whether the steps of a resource type change the metadata of a file that they do not create. */
export function amendsMetadata(type: string): boolean {
  const schema = kinds.get(type)?.schema;
  const amends = schema && getPathOccupant(schema)?.amends;
  return amends === "permissions" || amends === "capabilities";
}

/**
 * Returns a function that reports a step whose file is deleted, unless a change of the plan may create the file again.
 *
 * @param removed the objects that the plan deletes
 * @param applied the objects that the plan creates or updates
 */
export function createPrerequisiteCheck(
  removed: readonly Footprint[],
  applied: readonly Footprint[],
): (step: Footprint) => Diagnostic | undefined {
  const isDeleted = indexDeletedFiles(removed);
  const mayBeCreated = (step: Footprint): boolean =>
    applied.some(
      (one) =>
        (one.host ?? step.host) === step.host &&
        mayAffect(one, step, { type: "paths", aspect: "existence" }, false),
    );
  return (step) => {
    const missing = step.claims.find(({ mustExist, path, host }) => mustExist && isDeleted(path, host));
    if (missing === undefined || mayBeCreated(step)) return undefined;
    return errorDiagnostic(
      "file-not-found",
      "File not found",
      `This step needs ${missing.configured}, but the plan deletes that path together with the step that created it. Remove this step as well, or first apply on_remove = "keep" in the other step.`,
      { attribute: at(missing.setting) },
    );
  };
}

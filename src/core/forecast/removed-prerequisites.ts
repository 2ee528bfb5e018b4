/**
 * @module Finds the steps that change an existing file, such as `acl` or `line`, although the plan deletes that file.
 * Such a step may be unchanged, in which case the apply would succeed and every later plan would fail (G1).
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { groupBy } from "../../values/group-by.ts";
import { isWithin } from "../../values/host-path.ts";
import { at } from "../../values/path.ts";
import { getPathOccupant } from "../../values/schema/file-roles.ts";
import type { PathRequirement } from "../objects/path-conflicts.ts";
import { type Footprint, indexDeletedFiles, mayAffect, needsExistingFile } from "./footprint.ts";

/** Checks whether the steps of a resource type change the metadata or a part of a file. */
export function amendsFile(type: string): boolean {
  const schema = kinds.get(type)?.schema;
  return schema !== undefined && getPathOccupant(schema)?.amends !== undefined;
}

/** Checks whether the engine replaces an edit because the step that delivered its file deletes that file. */
export const isOrphanedEdit = ({ reasons }: Decision): boolean =>
  reasons.some(({ kind }) => kind === "no_longer_delivered");

/**
 * Returns a function that reports a step whose file is deleted, unless a change of the plan may create the file again.
 * Its parameter `listApplied` returns the objects that may be created or updated in time on the host of the step.
 *
 * @param removed the objects that the plan deletes
 */
export function createPrerequisiteCheck(
  removed: readonly Footprint[],
): (step: Footprint, decision: Decision, listApplied: () => readonly Footprint[]) => Diagnostic | undefined {
  const isDeleted = indexDeletedFiles(removed);
  const deliveries = groupBy(
    removed.flatMap(({ claims }) => claims.filter(({ delivers }) => delivers)),
    ({ host }) => host,
  );
  const isInRemovedDelivery = ({ host, written }: PathRequirement): boolean =>
    deliveries.get(host)?.some((root) => isWithin(written, root.written)) === true;
  return (step, decision, listApplied) => {
    // The settings of a step that fills a directory do not show which of the files in it are its own.
    const isMissing = (claim: PathRequirement) =>
      isDeleted(claim.path, claim.host) || (isOrphanedEdit(decision) && isInRemovedDelivery(claim));
    const mayCreate = (one: Footprint) => mayAffect(one, step, { type: "paths", aspect: "existence" }, false);
    const missing = step.claims.find((claim) => needsExistingFile(claim) && isMissing(claim));
    if (missing === undefined || listApplied().some(mayCreate)) return undefined;
    return errorDiagnostic(
      "file-not-found",
      "File not found",
      `This step needs ${missing.configured}, but the plan deletes that path together with the step that created it. Remove this step as well, or first apply on_remove = "keep" in the other step.`,
      { attribute: at(missing.setting) },
    );
  };
}

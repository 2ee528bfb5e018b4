/**
 * @module Detects steps that replace a file of an `archive` or `git` step. The files of those steps are listed only on
 * the host, so a conflict is detected once the step reports the file as changed and is about to restore it.
 */
import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { at } from "../../values/path.ts";
import { getDeliveredName } from "../../values/schema/file-roles.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import {
  adviseOnLaterEdit,
  hasSensitivePath,
  isKeptEdit,
  knownSetting,
  type PathRequirement,
} from "./path-conflicts.ts";
import {
  describeInstance,
  diagnosticLocation,
  isEnforced,
  type PlannedInstance,
} from "./planned-instance.ts";

/** Returns an error for each step that would change a file again after another step has restored it. */
export const findUnlistedFileConflicts = (claims: readonly PathRequirement[]): readonly Diagnostic[] =>
  claims.flatMap((restorer) => {
    const paths = listRestoredPaths(restorer);
    if (paths.length === 0) return [];
    return claims.flatMap((other) => {
      if (other.host !== restorer.host || other.instance === restorer.instance) return [];
      const path = paths.find((one) => changesFile(other, one, restorer));
      return path === undefined ? [] : [restoredFileError(restorer, other, path)];
    });
  });

function listRestoredPaths({ restores, instance, path: root }: PathRequirement): readonly string[] {
  if (restores === undefined || instance.existing === undefined || !isEnforced(instance, restores)) return [];
  const names = knownSetting(instance.existing.object, restores);
  if (!Array.isArray(names) || names.length === 0) return [];
  // A changed setting may resolve the conflict. Otherwise the next plan reports it.
  if (hasChangedSettings(instance, instance.existing.object)) return [];
  return names.map(String).map((name) => (name.startsWith("/") ? name : `${root}/${name}`));
}

const hasChangedSettings = ({ type, planned }: PlannedInstance, existing: Value): boolean =>
  Object.entries(type.schema.attributes).some(
    ([name, attribute]) =>
      isConfigurable(attribute) &&
      !isDeepStrictEqual(knownSetting(planned, name), knownSetting(existing, name)),
  );

function changesFile(other: PathRequirement, path: string, restorer: PathRequirement): boolean {
  const name = getDeliveredName(other.path, path);
  if (name === undefined || other.instance.wanted?.size === 0) return false;
  if (other.fileType === "absent") return true;
  if (name !== "")
    return isEnforced(other.instance, "source") && other.entries?.().get(name)?.fileType === "file";
  return (
    other.whole !== undefined ||
    other.fileType === "link" ||
    (other.amends === "content" && !isKeptEdit(restorer, other))
  );
}

function restoredFileError(restorer: PathRequirement, other: PathRequirement, path: string): Diagnostic {
  const shown = [restorer, other].some(hasSensitivePath) ? "a file" : path;
  return errorDiagnostic(
    "conflicting-file-contents",
    "Conflicting file contents",
    `On ${formatEndpoint(other.endpoint)}, ${describeInstance(restorer.instance)} delivers ${shown}, and ${describeInstance(other.instance)} changes it, so they would revert each other's changes in every run. Add the file to the "exclude" list of the archive, set local_changes = "keep" for a checkout, or use another path.${adviseOnLaterEdit(restorer, other)}`,
    { ...diagnosticLocation(other.instance), attribute: at(other.setting) },
  );
}

/** @module Detects steps that put something into a directory before a step that needs it empty, such as a first clone. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { getDeliveredName } from "../../values/schema/file-roles.ts";
import { hasSensitivePath, knownSetting, type PathRequirement } from "./path-conflicts.ts";
import { createsObject, describeInstance, diagnosticLocation, precedes } from "./planned-instance.ts";

/**
 * Returns an error for each new object whose directory an earlier step of the same run fills. If the directory is
 * already occupied, the step reports that itself.
 */
export function findEmptyDirectoryConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const byHost = groupBy(claims, ({ host }) => host);
  return claims
    .filter(({ startsEmpty, instance }) => startsEmpty && createsObject(instance))
    .flatMap((directory) => {
      const earlier = byHost.get(directory.host)!.find((other) => createsEntryBefore(other, directory));
      return earlier === undefined ? [] : [occupiedDirectoryError(earlier, directory)];
    });
}

function createsEntryBefore(other: PathRequirement, { path, instance }: PathRequirement): boolean {
  const name = getDeliveredName(path, other.path);
  if (name === undefined || !["file", "directory", "link"].includes(other.fileType)) return false;
  // A step of the same kind shares the object.
  if (name === "" && (!other.fills || other.instance.type.name === instance.type.name)) return false;
  if (name !== "" && other.amends !== undefined && knownSetting(other.instance.planned, "create") !== true)
    return false;
  return precedes(other.instance, instance);
}

function occupiedDirectoryError(earlier: PathRequirement, directory: PathRequirement): Diagnostic {
  const path = [earlier, directory].some(hasSensitivePath) ? "its directory" : directory.written;
  return errorDiagnostic(
    "conflicting-path-types",
    "Conflicting path types",
    `On ${formatEndpoint(directory.endpoint)}, ${describeInstance(directory.instance)} requires ${path} to be empty or absent at first, but ${describeInstance(earlier.instance)} creates an entry in it earlier. Change the order of the two steps.`,
    { ...diagnosticLocation(directory.instance), attribute: at(directory.setting) },
  );
}

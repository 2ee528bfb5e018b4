/** @module Detects resources of different types that set conflicting modes or owners on the same path. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { hasConflictingValues } from "./object-identity.ts";
import { describePath, hasSensitivePath, type PathRequirement } from "./path-conflicts.ts";
import { describeInstance, diagnosticLocation } from "./planned-instance.ts";

/**
 * Returns an error for each step that sets a mode or owner on a path that another step creates with a different mode or
 * owner.
 */
export function findAttributeConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const adjusters = claims.filter(({ adjusts }) => adjusts !== undefined);
  if (adjusters.length === 0) return [];
  const pathOnHost = ({ path, host }: PathRequirement) => `${path} ${host}`;
  // A resource's mode and owner apply only to its `path` setting, not to any other paths that it manages.
  const creators = groupBy(
    claims.filter(({ adjusts, setting }) => adjusts === undefined && setting === "path"),
    pathOnHost,
  );
  return adjusters.flatMap((adjuster) =>
    (creators.get(pathOnHost(adjuster)) ?? []).flatMap((creator) => {
      const name = adjuster.adjusts?.find((one) =>
        hasConflictingValues(adjuster.instance, creator.instance, one),
      );
      return name === undefined ? [] : [attributeConflictError(creator, adjuster, name)];
    }),
  );
}

function attributeConflictError(
  creator: PathRequirement,
  adjuster: PathRequirement,
  name: string,
): Diagnostic {
  const path = [creator, adjuster].some(hasSensitivePath) ? "the same path" : describePath(adjuster, creator);
  return errorDiagnostic(
    "conflicting-path-attributes",
    "Conflicting path attributes",
    `On ${formatEndpoint(adjuster.endpoint)}, ${describeInstance(creator.instance)} and ${describeInstance(adjuster.instance)} set different values for the ${name} of ${path}, so they would revert each other's change in every run. Set the ${name} in only one of them.`,
    { ...diagnosticLocation(adjuster.instance), attribute: at(name) },
  );
}

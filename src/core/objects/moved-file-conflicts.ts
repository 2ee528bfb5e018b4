/** @module Detects a step that moves away a file which another step needs, if no third step supplies a new one. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { withAncestors } from "../../values/host-path.ts";
import { at } from "../../values/path.ts";
import { describePath, hasSensitivePath, type PathRequirement } from "./path-conflicts.ts";
import { describeInstance, diagnosticLocation } from "./planned-instance.ts";

/**
 * Returns an error for each needed file that the plan moves away.
 *
 * @param claims the requirements of all instances. A comparison in pairs would miss the step that supplies the new file.
 */
export function findMovedFileConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const byHost = groupBy(claims, ({ host }) => host);
  return claims
    .filter(({ movesAway, instance }) => movesAway && instance.decision?.action !== "none")
    .flatMap((mover) => {
      const local = byHost.get(mover.host)!;
      const user = local.find(({ mustExist, path }) => mustExist && path === mover.path);
      const isSupplied = local.some((claim) => maySupply(claim, mover.path));
      return user === undefined || isSupplied ? [] : [movedFileError(mover, user)];
    });
}

const maySupply = ({ path, fileType, fills, entries }: PathRequirement, wanted: string): boolean =>
  path === wanted
    ? fileType === "file" || fileType === "link"
    : (fills === true || entries !== undefined) && withAncestors(wanted).includes(path);

function movedFileError(mover: PathRequirement, user: PathRequirement): Diagnostic {
  const path = [mover, user].some(hasSensitivePath) ? "a file" : describePath(user, mover);
  return errorDiagnostic(
    "conflicting-path-types",
    "Conflicting path types",
    `On ${formatEndpoint(user.endpoint)}, ${describeInstance(user.instance)} requires ${path} to be present, but ${describeInstance(mover.instance)} moves it away. Add a file or link step that supplies a new file at that path, or change the path of one of the steps.`,
    { ...diagnosticLocation(user.instance), attribute: at(user.setting) },
  );
}

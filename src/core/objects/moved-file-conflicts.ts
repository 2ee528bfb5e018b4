/** @module Detects a step that moves away a file which another step needs, if no third step supplies a new one. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { kinds } from "../../resources/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { withAncestors } from "../../values/host-path.ts";
import { at } from "../../values/path.ts";
import { getFootprint } from "../forecast/footprint.ts";
import { describePath, hasSensitivePath, type PathRequirement } from "./path-conflicts.ts";
import {
  createsObject,
  describeInstance,
  diagnosticLocation,
  isSkipped,
  type PlannedInstance,
  precedes,
} from "./planned-instance.ts";

/**
 * Returns an error for each needed file that the plan moves away.
 *
 * @param claims the requirements of all instances. A comparison in pairs would miss the step that supplies the new file.
 */
export function findMovedFileConflicts(
  claims: readonly PathRequirement[],
  instances: readonly PlannedInstance[],
): readonly Diagnostic[] {
  // Adopting or updating an object does not move the file again.
  const movers = claims.filter(({ movesAway, instance }) => movesAway && createsObject(instance));
  if (movers.length === 0) return [];
  const byHost = groupBy(claims, ({ host }) => host);
  const writers = groupBy(
    instances.filter(mayWriteAnyFile),
    ({ type, planned }) => getFootprint(type.name, planned, undefined).host,
  );
  return movers.flatMap((mover) => {
    const local = byHost.get(mover.host)!;
    const user = local.find(({ mustExist, path }) => mustExist && path === mover.path);
    if (user === undefined) return [];
    const isSupplied =
      local.some((claim) => maySupply(claim, mover.path)) ||
      writers.get(mover.host)?.some((writer) => mayRunBetween(writer, mover, user));
    return isSupplied ? [] : [movedFileError(mover, user)];
  });
}

const mayRunBetween = (step: PlannedInstance, first: PathRequirement, last: PathRequirement): boolean =>
  !precedes(step, first.instance) && !precedes(last.instance, step);

/** Checks whether a step makes a change with unlimited reach, as a command does. */
function mayWriteAnyFile({ type, planned, decision }: PlannedInstance): boolean {
  const kind = kinds.get(type.name);
  return (
    kind?.role === "step" &&
    kind.occupies.reach === undefined &&
    decision?.action !== "none" &&
    !isSkipped(planned)
  );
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

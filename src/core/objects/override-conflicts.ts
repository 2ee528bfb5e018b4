/**
 * @module Detects a step that writes a file whose settings take precedence over the drop-in file of another step. The
 * other step could never have its effect (G1 and G2).
 */
import { posix } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { groupBy } from "../../values/group-by.ts";
import { hasSensitivePath, knownSetting, type PathRequirement } from "./path-conflicts.ts";
import { areUnchanged, describeInstance, diagnosticLocation } from "./planned-instance.ts";

const getDirectoryKey = ({ path, host }: PathRequirement): string => `${posix.dirname(path)} ${host}`;

/** Checks whether the settings of a step alone determine its file, without tolerated drift or later edits. */
function determinesContent({ instance: { planned } }: PathRequirement): boolean {
  const { mode, ignore } = parseDriftPolicy(getFields(planned)!);
  const edits = parseLaterEdits(knownSetting(planned, "later_edits"));
  return mode === "enabled" && ignore.size === 0 && edits.length === 0;
}

const overrides = (other: PathRequirement, dropIn: PathRequirement): boolean =>
  other.whole?.text !== undefined &&
  !areUnchanged(other.instance, dropIn.instance) &&
  dropIn.isOverriddenBy!(posix.basename(other.path), other.whole.text) &&
  [other, dropIn].every(determinesContent);

/** Returns an error for each drop-in file that is overridden by the file of another step in the same directory. */
export function findOverrideConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const dropIns = claims.filter(({ isOverriddenBy }) => isOverriddenBy !== undefined);
  if (dropIns.length === 0) return [];
  const byDirectory = groupBy(claims, getDirectoryKey);
  return dropIns.flatMap((dropIn) => {
    const winner = byDirectory.get(getDirectoryKey(dropIn))!.find((other) => overrides(other, dropIn));
    return winner === undefined ? [] : [overriddenError(dropIn, winner)];
  });
}

const overriddenError = (dropIn: PathRequirement, winner: PathRequirement): Diagnostic =>
  errorDiagnostic(
    "conflicting-claims",
    "Steps contradict each other",
    `On ${formatEndpoint(dropIn.endpoint)}, ${describeInstance(winner.instance)} writes ${hasSensitivePath(winner) ? "a file" : winner.written}, which overrides a setting of ${describeInstance(dropIn.instance)} with a different value. The host cannot satisfy both steps. Make their values agree, or keep the setting in only one step.`,
    diagnosticLocation(dropIn.instance),
  );

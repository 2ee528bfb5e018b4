/**
 * @module Detects a step that lets other users modify a file with managed capabilities. The `capabilities` kind refuses to
 * grant them to such a file, so no apply could restore them once they are lost.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { groupBy } from "../../values/group-by.ts";
import { withAncestors } from "../../values/host-path.ts";
import { grantsWriteAccess } from "../forecast/untrusted-paths.ts";
import { hasSensitivePath, type PathRequirement } from "./path-conflicts.ts";
import { describeInstance, diagnosticLocation, precedes } from "./planned-instance.ts";

/** Returns an error for each file that would be left with capabilities that no later apply can restore. */
export function findCapabilityConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const granters = claims.filter(({ amends, mustExist }) => amends === "capabilities" && mustExist);
  if (granters.length === 0) return [];
  const changing = groupBy(claims.filter(grantsNewAccess), ({ path, host }) => `${path} ${host}`);
  return granters.flatMap((granter) => {
    // If the capabilities have to be granted after the other change, their own plan check reports the problem.
    const isRefusedAlready = (other: PathRequirement) =>
      hasOperations(granter) && precedes(other.instance, granter.instance);
    const other = withAncestors(granter.path)
      .flatMap((path) => changing.get(`${path} ${granter.host}`) ?? [])
      .find((one) => !isRefusedAlready(one));
    return other === undefined ? [] : [capabilityConflictError(granter, other)];
  });
}

const hasOperations = ({ instance: { decision } }: PathRequirement): boolean =>
  decision?.action !== "none" && !isUpToDate(decision);

/** Checks whether a change lets another user modify its path, although the step's stored object did not. */
function grantsNewAccess(claim: PathRequirement): boolean {
  if (!hasOperations(claim) || !grantsWriteAccess(claim, ["root"])) return false;
  const { instance } = claim;
  if (instance.decision?.action !== "update" || instance.existing === undefined || claim.grants) return true;
  return !grantsWriteAccess({ ...claim, instance: { ...instance, planned: instance.existing.object } }, [
    "root",
  ]);
}

function capabilityConflictError(granter: PathRequirement, other: PathRequirement): Diagnostic {
  const path = [granter, other].some(hasSensitivePath) ? "a file" : granter.path;
  return errorDiagnostic(
    "conflicting-path-attributes",
    "Conflicting path attributes",
    `On ${formatEndpoint(granter.endpoint)}, ${describeInstance(granter.instance)} grants capabilities to ${path}, and ${describeInstance(other.instance)} lets users other than root change or replace that file. They could then run any program with the capabilities. Keep the file and its directories writable only by root, or use AmbientCapabilities in a systemd unit instead.`,
    diagnosticLocation(other.instance),
  );
}

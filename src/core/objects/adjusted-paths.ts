/** @module Detects instances of different kinds that set different modes or owners for the same path. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import { named, pointing } from "./holder.ts";
import { disagree } from "./same-object.ts";
import { type Claim, hidesPath, spelled } from "./shared-paths.ts";

/**
 * Returns an error for each instance that adjusts a path's mode or ownership in conflict with the instance that creates
 * the path.
 */
export function adjustmentConflicts(claims: readonly Claim[]): readonly Diagnostic[] {
  const adjusters = claims.filter(({ adjusts }) => adjusts !== undefined);
  if (adjusters.length === 0) return [];
  const pathOnHost = ({ path, host }: Claim) => `${path} ${host}`;
  // A kind's mode and owner apply only to its `path` setting, not to any other paths that it manages.
  const makers = groupBy(
    claims.filter(({ adjusts, setting }) => adjusts === undefined && setting === "path"),
    pathOnHost,
  );
  return adjusters.flatMap((adjuster) =>
    (makers.get(pathOnHost(adjuster)) ?? []).flatMap((maker) => {
      const name = adjuster.adjusts?.find((one) => disagree(adjuster.holder, maker.holder, one));
      return name === undefined ? [] : [conflict(maker, adjuster, name)];
    }),
  );
}

function conflict(maker: Claim, adjuster: Claim, name: string): Diagnostic {
  const path = [maker, adjuster].some(hidesPath) ? "the same path" : spelled(adjuster, maker);
  return errorDiagnostic(
    "conflicting-path-attributes",
    "Conflicting path attributes",
    `On ${formatEndpoint(adjuster.endpoint)}, ${named(maker.holder)} and ${named(adjuster.holder)} set different values for the ${name} of ${path}, so they would revert each other's change in every run. Set the ${name} in only one of them.`,
    { ...pointing(adjuster.holder), attribute: at(name) },
  );
}

/**
 * @module Finds out whether a package that must be installed depends on one that must be absent. A dry run alone cannot
 * show this, because it does not distinguish a dependency from a recommendation or from one of several alternatives.
 */
import {
  availablePackages,
  type Diagnostic,
  dependingOn,
  knownStrings,
  type Planned,
  persistentErrorAt,
  raw,
  type Script,
  script,
} from "../../framework/index.ts";
import { getNameSetting, isRemoval } from "./package-names.ts";
import type { PackageSettings } from "./schema.ts";
import type { PackageChange, PackageManager } from "./shared/package-manager.ts";
import type { PackageDryRunResult } from "./shared/transaction.ts";

/** The number of dependent packages that a removal checks. Each one needs a dry run. */
const maxCheckedDependants = 3;

/** Returns the packages that the other steps of the circuit keep absent. */
export const listAbsentPackages = (planned: Planned<PackageSettings>): readonly string[] => [
  ...new Set([...knownStrings(planned.removed_earlier), ...knownStrings(planned.removed_later)]),
];

/**
 * Returns a script that prints `conflict NAME` for each package that rules out a change. It needs the dry run in
 * `$c3x_list`, and starts another one only if that result gives a reason to.
 *
 * For an installation, these are the packages in `absent` that it needs. For a removal, they are the packages that the
 * dry run also removes, and that cannot be kept.
 */
export function queryConflicts(
  { conflictCheck }: PackageManager,
  { verb, packages }: PackageChange,
  absent: readonly string[],
): Script {
  if (conflictCheck === undefined || (verb === "install" && absent.length === 0)) return raw(":");
  const { isInstalled, provesConflict } = conflictCheck;
  const own = packages.map(({ name, version }) => (version === undefined ? name : `${name}=${version}`));
  return verb === "install"
    ? script`for c3x_absent in ${absent}; do
  printf '%s\n' "$c3x_list" | cut -f 1,2 | grep -qxF "install	$c3x_absent" || ${isInstalled(raw('"$c3x_absent"'))} || continue
  if (${provesConflict(script`${own}`, raw('"$c3x_absent"'))}); then printf 'conflict\t%s\n' "$c3x_absent"; fi
done`
    : script`for c3x_dependant in $(printf '%s\n' "$c3x_list" | c3x_others | awk '$1 == "remove" && ++n <= ${String(maxCheckedDependants)} { print $2 }'); do
  if (${provesConflict(raw('"$c3x_dependant"'), script`${own}`)}); then printf 'conflict\t%s\n' "$c3x_dependant"; fi
done`;
}

/**
 * Rejects an installation that needs a package which another step keeps absent, because the two would never converge.
 * An earlier step can resolve the error by adding a repository with a version that has other dependencies.
 */
export function checkAbsentDependencies(
  planned: Planned<PackageSettings>,
  simulation: PackageDryRunResult | undefined,
): readonly Diagnostic[] {
  if (isRemoval(planned) || simulation?.conflicts === undefined) return [];
  const [own, needed] = [simulation.of.join(", "), simulation.conflicts.join(", ")];
  return [
    dependingOn(
      [availablePackages],
      persistentErrorAt(
        getNameSetting(planned),
        "absent-package-required",
        "Dependency is declared absent",
        `The package manager cannot install ${own} without ${needed}, which another package step in this circuit removes. The host cannot satisfy both steps. Remove one of them.`,
      ),
    ),
  ];
}

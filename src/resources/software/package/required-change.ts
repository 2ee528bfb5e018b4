/**
 * @module Determines which packages must be installed or removed, and whether any of them are on hold
 * (`apt-mark hold`).
 */

import { isDeepStrictEqual } from "node:util";
import { definiteValue, isSameSet, type Planned, type Stored } from "../../framework/index.ts";
import { getSourcePath } from "./package-file.ts";
import { getPackageNames, getWantedVersion, isRemoval } from "./package-names.ts";
import type { PackageSettings } from "./schema.ts";
import type {
  InstalledPackageSnapshot,
  InstallPreferences,
  PackageChange,
} from "./shared/package-manager.ts";
import type { PackageDryRunResult } from "./shared/transaction.ts";
import { isInState, listPackagesToInstall } from "./status-to-attributes.ts";

/**
 * Returns the installation or removal that the host needs, or undefined if the packages are up to date. Removing a
 * virtual package never removes its providers.
 *
 * @param prior the prior state. Without it, a package file of the installed version is never installed again.
 */
export function findRequiredChange(
  planned: Planned<PackageSettings>,
  facts: InstalledPackageSnapshot,
  prior?: Stored<PackageSettings>,
): PackageChange | undefined {
  const removes = isRemoval(planned);
  const differing = removes
    ? [...facts.packages]
        .filter(([, packageState]) => !isInState(planned.state, packageState))
        .map(([name]) => name)
    : listPackagesToInstall(planned, facts);
  const reinstalls = differing.length === 0 && facts.file !== undefined && hasNewFile(planned, prior);
  const names = reinstalls ? getPackageNames(planned) : differing;
  if (names.length === 0) return undefined;
  return {
    verb: !removes ? "install" : planned.state === "purged" ? "purge" : "remove",
    packages: names.map((name) => ({
      name,
      version: removes ? undefined : (facts.file?.version ?? getWantedVersion(planned, name)),
    })),
    path: getSourcePath(planned),
    ...(reinstalls && { reinstalls }),
    overridesHold: names.some((name) => facts.packages.get(name)!.held),
    preferences: removes ? undefined : getPreferences(planned),
  };
}

/** Checks whether the step's package file has been exchanged. A rebuilt package often keeps its version. */
const hasNewFile = (planned: Planned<PackageSettings>, prior: Stored<PackageSettings> | undefined): boolean =>
  planned.matches_source === true &&
  typeof prior?.host_source === "string" &&
  (planned.host_source !== prior.host_source ||
    (planned.triggers !== null && !isDeepStrictEqual(planned.triggers, prior.triggers)));

/** Returns the step's preferences for an installation, or undefined if it has none. */
export function getPreferences(planned: Planned<PackageSettings>): InstallPreferences | undefined {
  const [recommends, release] = [
    definiteValue(planned.install_recommends),
    definiteValue(planned.default_release),
  ];
  return recommends === undefined && release === undefined ? undefined : { recommends, release };
}

/**
 * Returns the dry-run result if it covers exactly the packages that need to change, and undefined otherwise. The two
 * can differ, because the dry run starts before virtual and nonexistent packages have been identified.
 */
export function findMatchingSimulation(
  planned: Planned<PackageSettings>,
  facts: InstalledPackageSnapshot & { readonly simulation?: PackageDryRunResult },
): PackageDryRunResult | undefined {
  const { simulation, packages } = facts;
  const names = findRequiredChange(planned, facts)?.packages.map(({ name }) => name) ?? [];
  const isKnown = isRemoval(planned) || names.every((name) => packages.get(name)!.available?.length !== 0);
  return simulation !== undefined && isKnown && isSameSet(names, simulation.of) ? simulation : undefined;
}

/**
 * Returns the packages in a change that were put on hold outside Conn3x, for example with `apt-mark hold`. A hold
 * counts as external if neither the current nor the last applied configuration sets `hold`.
 *
 * @param prior the prior state, in which `hold` is null unless it was configured
 */
export function findExternalHolds(
  planned: Planned<PackageSettings>,
  change: PackageChange,
  facts: InstalledPackageSnapshot,
  prior: Stored<PackageSettings> | undefined,
): readonly string[] {
  if (typeof planned.hold === "boolean" || prior?.hold === true) return [];
  return change.packages.map(({ name }) => name).filter((name) => facts.packages.get(name)!.held);
}

/** Returns the error detail for packages that were held outside Conn3x. */
export const describeExternalHolds = (
  names: readonly string[],
  planned: Planned<PackageSettings>,
): string => {
  const problem = `${names.join(", ")} ${names.length === 1 ? "has" : "have"} a hold that Conn3x did not set`;
  return isRemoval(planned)
    ? `On the host, ${problem}. Set hold = false to release the hold and remove the ${names.length === 1 ? "package" : "packages"}.`
    : `On the host, ${problem}. Set hold = true to change the version and keep the hold, or hold = false to release the hold.`;
};

/**
 * Returns the packages to mark as manually installed, so that an autoremove keeps them. A virtual package is replaced
 * by the packages that provide it.
 */
export function listPackagesToMarkManual(
  planned: Planned<PackageSettings>,
  facts: InstalledPackageSnapshot,
  change: PackageChange | undefined,
): readonly string[] {
  if (planned.automatic !== false || isRemoval(planned)) return [];
  const changed = new Set(change?.packages.map(({ name }) => name));
  return getPackageNames(planned).flatMap((name) => {
    const packageState = facts.packages.get(name)!;
    if (packageState.automatic !== true || changed.has(name)) return [];
    return packageState.state === "installed" ? [name] : packageState.providers;
  });
}

/** @module Converts the package status found on the host into the resource's attribute values. */
import type { PartialValues, Planned, Stored } from "../../framework/index.ts";
import { getSourcePath } from "./package-file.ts";
import { getPackageNames, getWantedVersion, isRemoval } from "./package-names.ts";
import type { PackageInstallState, PackageSettings } from "./schema.ts";
import { matchesVersion } from "./schema.ts";
import type { InstalledPackageSnapshot, PackageState } from "./shared/package-manager.ts";

/** Checks whether a package is in the desired state, regardless of its version. */
export function isInState(state: Planned<PackageSettings>["state"], packageState: PackageState): boolean {
  switch (state) {
    case "absent":
      return packageState.state === "absent" || packageState.state === "configured";
    case "purged":
      return packageState.state === "absent";
    default:
      return (
        packageState.state === "installed" ||
        (packageState.state !== "broken" && packageState.providers.length > 0)
      );
  }
}

/**
 * Converts the state of the packages on the host to attribute values. If the step sets `name`, drift appears as a
 * different `state`. If it sets `names`, the drifted packages are omitted from that list. `versions` has the
 * installed versions, and omits the packages that are not installed.
 */
export function observePackages(
  settings: Stored<PackageSettings>,
  { packages, file }: InstalledPackageSnapshot,
): PartialValues<PackageSettings> {
  const states = [...packages.values()];
  const drifted = [...packages]
    .filter(([, packageState]) => !isInState(settings.state, packageState))
    .map(([name]) => name);
  const holds = new Set(states.map(({ held }) => held));
  const marks = {
    // If only some packages are held, neither value describes the host.
    hold: holds.size > 1 ? null : (states[0]?.held ?? settings.hold ?? false),
    automatic: observeAutomatic(states, settings),
  };
  if (settings.versions) {
    const versions = Object.entries(settings.versions).flatMap(([name, wanted]) => {
      const version = observeVersion(wanted, packages.get(name)!.version);
      return version === null || drifted.includes(name) ? [] : [[name, version] as const];
    });
    return { ...marks, versions: Object.fromEntries(versions), version: null };
  }
  if (settings.name === null)
    return {
      ...marks,
      names: (settings.names ?? []).filter((name) => !drifted.includes(name)),
      version: null,
    };
  const only = states[0]!;
  return {
    ...marks,
    state: drifted.length === 0 ? settings.state : installStates[only.state],
    version: observeVersion(settings.version, only.version),
    matches_source:
      getSourcePath(settings) === undefined
        ? null
        : !file || only.version === null || file.version === only.version,
  };
}

/**
 * Returns the value to report for the `automatic` attribute, or null if the step removes its packages. If the package
 * manager did not report which packages were installed automatically, the value from the state is kept.
 */
function observeAutomatic(
  states: readonly PackageState[],
  settings: Stored<PackageSettings>,
): boolean | null {
  if (isRemoval(settings)) return null;
  const reported = states.flatMap(({ automatic }) => automatic ?? []);
  return reported.length === 0 ? (settings.automatic ?? false) : reported.includes(true);
}

const installStates: Readonly<Record<PackageState["state"], PackageInstallState>> = {
  installed: "present",
  broken: "broken",
  configured: "absent",
  absent: "absent",
};

const observeVersion = (wanted: string | null, version: string | null): string | null =>
  wanted !== null && version !== null && matchesVersion(wanted, version) ? wanted : version;

/** Returns the names of the packages that are missing or have a different version than the settings or the file require. */
export function listPackagesToInstall(
  planned: Planned<PackageSettings>,
  { packages, file }: InstalledPackageSnapshot,
): readonly string[] {
  return getPackageNames(planned).filter((name) => {
    const packageState = packages.get(name)!;
    if (!isInState(planned.state, packageState)) return true;
    if (file && planned.matches_source === true && file.version !== packageState.version) return true;
    const wanted = getWantedVersion(planned, name);
    return wanted !== undefined && !matchesVersion(wanted, packageState.version ?? "");
  });
}

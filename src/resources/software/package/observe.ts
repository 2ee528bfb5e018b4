/** @module Converts the state of packages on the host into values of the step's settings. */
import type { PartialValues, Planned, Stored } from "../../framework/index.ts";
import type { Inventory, PackageState } from "./manager.ts";
import { isRemoval, namesOf } from "./names.ts";
import type { InstallState, PackageSettings } from "./schema.ts";
import { fitsVersion } from "./schema.ts";

/** Checks whether a package is in the desired state, regardless of its version. */
export function isInState(state: Planned<PackageSettings>["state"], one: PackageState): boolean {
  switch (state) {
    case "absent":
      return one.state === "absent" || one.state === "configured";
    case "purged":
      return one.state === "absent";
    default:
      return one.state === "installed" || (one.state !== "broken" && one.providers.length > 0);
  }
}

/**
 * Returns the observed values of the settings. Drift appears in `state` for a single package, and as a missing element
 * of `names` for several packages.
 */
export function observePackages(
  settings: Stored<PackageSettings>,
  { packages }: Inventory,
): PartialValues<PackageSettings> {
  const states = [...packages.values()];
  const drifted = [...packages].filter(([, one]) => !isInState(settings.state, one)).map(([name]) => name);
  const marks = {
    hold: states.length > 0 && states.every((one) => one.held),
    automatic: observeAutomatic(states, settings),
  };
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
  };
}

/**
 * Returns the observed value of `automatic`. It is null for a removal, and keeps its stored value if the package
 * manager did not report the mark.
 */
function observeAutomatic(
  states: readonly PackageState[],
  settings: Stored<PackageSettings>,
): boolean | null {
  if (isRemoval(settings)) return null;
  const reported = states.flatMap(({ automatic }) => automatic ?? []);
  return reported.length === 0 ? (settings.automatic ?? false) : reported.includes(true);
}

const installStates: Readonly<Record<PackageState["state"], InstallState>> = {
  installed: "present",
  broken: "broken",
  configured: "absent",
  absent: "absent",
};

const observeVersion = (wanted: string | null, version: string | null): string | null =>
  wanted !== null && version !== null && fitsVersion(wanted, version) ? wanted : version;

/** Returns the names of the packages that are missing or have a different version than the configured one. */
export function toInstall(planned: Planned<PackageSettings>, { packages }: Inventory): readonly string[] {
  return namesOf(planned).filter((name) => {
    const one = packages.get(name)!;
    if (!isInState(planned.state, one)) return true;
    return typeof planned.version === "string" && !fitsVersion(planned.version, one.version ?? "");
  });
}

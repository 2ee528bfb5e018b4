/** @module Determines the package change that a host needs, and the holds that block it. */

import { isSameSet, type Planned, type Stored } from "../../framework/index.ts";
import type { Change, Inventory } from "./manager.ts";
import { isRemoval, namesOf } from "./names.ts";
import { isInState, toInstall } from "./observe.ts";
import type { PackageSettings } from "./schema.ts";
import type { Simulation } from "./transaction.ts";

/**
 * Returns the installation or removal that the host needs, or undefined if the packages are up to date. Removing a
 * virtual package never removes its providers.
 */
export function neededChange(planned: Planned<PackageSettings>, facts: Inventory): Change | undefined {
  const removes = isRemoval(planned);
  const names = removes
    ? [...facts.packages].filter(([, one]) => !isInState(planned.state, one)).map(([name]) => name)
    : toInstall(planned, facts);
  if (names.length === 0) return undefined;
  const version = !removes && typeof planned.version === "string" ? { version: planned.version } : {};
  return {
    verb: !removes ? "install" : planned.state === "purged" ? "purge" : "remove",
    packages: names.map((name) => ({ name, ...version })),
    overHold: names.some((name) => facts.packages.get(name)!.held),
  };
}

/**
 * Returns the simulation if it covered exactly the required change, and undefined otherwise. The simulation runs in the
 * same request as the details query. It may therefore include a name that turns out to be a virtual or unknown package,
 * in which case its result does not apply.
 */
export function simulationOf(
  planned: Planned<PackageSettings>,
  facts: Inventory & { readonly simulation?: Simulation },
): Simulation | undefined {
  const { simulation, packages } = facts;
  const names = neededChange(planned, facts)?.packages.map(({ name }) => name) ?? [];
  const isKnown = isRemoval(planned) || names.every((name) => packages.get(name)!.available?.length !== 0);
  return simulation !== undefined && isKnown && isSameSet(names, simulation.of) ? simulation : undefined;
}

/**
 * Returns the packages in a change that were held outside Conn3x. A hold counts as external if the configuration does
 * not set `hold` and did not set it in the last apply.
 *
 * @param prior the stored object, in which `hold` is null unless the configuration had set it
 */
export function heldByOthers(
  planned: Planned<PackageSettings>,
  change: Change,
  facts: Inventory,
  prior: Stored<PackageSettings> | undefined,
): readonly string[] {
  if (typeof planned.hold === "boolean" || prior?.hold === true) return [];
  return change.packages.map(({ name }) => name).filter((name) => facts.packages.get(name)!.held);
}

/** Returns the error detail for packages that were held outside Conn3x. */
export const heldText = (names: readonly string[], planned: Planned<PackageSettings>): string => {
  const what = `${names.join(", ")} ${names.length === 1 ? "has" : "have"} a hold that Conn3x did not set`;
  return isRemoval(planned)
    ? `On the host, ${what}. Set hold = false to release and remove ${names.length === 1 ? "it" : "them"}.`
    : `On the host, ${what}. Set hold = true to change the version and keep the hold, or hold = false to release the hold.`;
};

/** Returns the packages to mark as manually installed. For a virtual package, these are its providers. */
export function toKeep(
  planned: Planned<PackageSettings>,
  facts: Inventory,
  change: Change | undefined,
): readonly string[] {
  if (planned.automatic !== false || isRemoval(planned)) return [];
  const changed = new Set(change?.packages.map(({ name }) => name));
  return namesOf(planned).flatMap((name) => {
    const one = facts.packages.get(name)!;
    if (one.automatic !== true || changed.has(name)) return [];
    return one.state === "installed" ? [name] : one.providers;
  });
}

/**
 * @module Describes how a package change affects packages that the step does not name, and checks whether those side
 * effects are allowed.
 */

import {
  at,
  availablePackages,
  type Diagnostic,
  dependingOn,
  errorDiagnostic,
  knownStrings,
  type Planned,
  type PlannedRemovals,
  type SideEffects,
  warningDiagnostic,
} from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { getNameSetting, getPackageNames } from "./package-names.ts";
import { findMatchingSimulation, findRequiredChange } from "./required-change.ts";
import type { PackageSettings } from "./schema.ts";
import { matchesAnyPattern } from "./shared/matches-any-pattern.ts";
import type { PackageDryRunResult, PackageSideEffect } from "./shared/transaction.ts";

const getEffects = (simulation: PackageDryRunResult | undefined): readonly PackageSideEffect[] =>
  simulation !== undefined && "effects" in simulation ? simulation.effects : [];

/**
 * Describes how an installation or removal would affect other packages, listing removals first. Returns undefined if
 * the dry run failed or was skipped.
 *
 * @param allowed names and patterns of the packages that may be removed
 */
export function listSideEffects(
  simulation: PackageDryRunResult | undefined,
  allowed: readonly string[],
  isRemoval = false,
): SideEffects | undefined {
  if (simulation === undefined || "impossible" in simulation) return undefined;
  const { effects } = simulation;
  const text = (["remove", "clean", "change", "install"] as const).flatMap((word) =>
    effects.filter(({ action }) => action === word).map(describeEffect),
  );
  const installs = effects.flatMap(({ action, name }) => (action === "install" ? [name] : []));
  return {
    text,
    ...(isRemoval && installs.length > 0 && { installs }),
    removes: listRemovedPackages(simulation).filter((name) => matchesAnyPattern(allowed, name)),
  };
}

function describeEffect(effect: PackageSideEffect): string {
  switch (effect.action) {
    case "install":
      return `installs ${effect.name} ${effect.version}`.trimEnd();
    case "remove":
      return `removes ${effect.name} ${effect.version}`.trimEnd();
    case "clean":
      return `${`removes ${effect.name} ${effect.version}`.trimEnd()}, which is no longer needed`;
    case "change":
      return `changes ${effect.name}${effect.from === "" ? "" : ` from ${effect.from}`} to ${effect.to}`;
    case "held":
      return `changes ${effect.name}, which is held`;
  }
}

/** Returns the packages that a change removes although the step does not name them. */
export const listRemovedPackages = (simulation: PackageDryRunResult | undefined): readonly string[] =>
  getEffects(simulation).flatMap(({ action, name }) => (action === "remove" ? [name] : []));

/**
 * Returns the other packages that a step changes or relies on. Returns undefined if the dry run failed, or if another
 * choice of packages, such as a new provider of a dependency, could spare those that it removes.
 */
export function listInvolvedPackages(
  planned: Planned<PackageSettings>,
  facts: PackageFacts,
): readonly string[] | undefined {
  // An earlier step can replace a package file.
  if (planned.state === "latest" || planned.host_source) return undefined;
  const providers = [...facts.packages.values()].flatMap((one) => one.providers);
  if (findRequiredChange(planned, facts) === undefined) return providers;
  const simulation = findMatchingSimulation(planned, facts);
  if (simulation === undefined || "impossible" in simulation || facts.interrupted) return undefined;
  const { effects, conflicts = [] } = simulation;
  const isAvoidable = effects.some(
    ({ action, name }) => (action === "remove" || action === "held") && !conflicts.includes(name),
  );
  return isAvoidable ? undefined : [...providers, ...effects.map(({ name }) => name)];
}

type AllowedPackageRemovals = Pick<Planned<PackageSettings>, "allow_removal" | "removed_later">;

/** Returns the names and patterns of the packages that a step may remove as a side effect. */
export const listRemovablePatterns = (
  planned: AllowedPackageRemovals,
  named: ReadonlySet<string>,
): readonly string[] => [
  ...new Set([...knownStrings(planned.allow_removal), ...knownStrings(planned.removed_later), ...named]),
];

/**
 * Returns the packages that an apply may remove as a side effect. If the plan showed removals, only those are allowed,
 * plus any packages that other steps remove explicitly.
 */
export const listAllowedRemovals = (
  planned: AllowedPackageRemovals,
  { named, shown }: PlannedRemovals,
): readonly string[] =>
  shown === undefined ? listRemovablePatterns(planned, named) : [...new Set([...shown, ...named])];

/** Returns the packages that a removal may install, which are those that the plan showed. Undefined allows all. */
export const listAllowedInstalls = ({
  shown,
  shownInstalls = [],
}: PlannedRemovals): readonly string[] | undefined => (shown === undefined ? undefined : shownInstalls);

/**
 * Reports removals that are not allowed, changes to held packages, and a failed simulation.
 *
 * @param hasOtherChanges whether the plan has other changes for the host; they may affect the outcome, so errors become
 *   warnings
 */
export function checkSideEffects(
  planned: Planned<PackageSettings>,
  simulation: PackageDryRunResult | undefined,
  { named }: PlannedRemovals,
  hasOtherChanges: boolean,
): readonly Diagnostic[] {
  const allowed = listRemovablePatterns(planned, named);
  const unrequested = listRemovedPackages(simulation)
    .filter((name) => !matchesAnyPattern(allowed, name))
    .sort();
  const held = getEffects(simulation).flatMap(({ action, name }) => (action === "held" ? [name] : []));
  const diagnostic = hasOtherChanges ? warningDiagnostic : errorDiagnostic;
  const attribute = at(getNameSetting(planned));
  const consequence = hasOtherChanges
    ? "The apply will fail at this step unless an earlier change resolves the conflict. "
    : "";
  const heldAdvice =
    planned.hold === true
      ? "To change the packages together, list all of them in the versions setting of one step."
      : `Release ${held.length === 1 ? "it" : "them"} with hold = false in a separate package step.`;
  const subject = getPackageNames(planned).join(", ");
  return [
    ...(unrequested.length === 0
      ? []
      : [
          dependingOn(
            ["inputs", availablePackages],
            diagnostic(
              "unrequested-package-removal",
              "Change would remove other packages",
              `To change ${subject}, the package manager would also remove ${unrequested.join(", ")}. ${consequence}To allow the removal, list ${unrequested.length === 1 ? "that package" : "those packages"} in a package step with state = "absent", or set allow_removal = [${unrequested.map((name) => JSON.stringify(name)).join(", ")}].`,
              { attribute },
            ),
          ),
        ]),
    ...(held.length === 0
      ? []
      : [
          dependingOn(
            ["inputs", availablePackages],
            diagnostic(
              "held-package-change",
              "Change would affect held packages",
              `To change ${subject}, the package manager would also have to change ${held.join(", ")}, which ${held.length === 1 ? "is" : "are"} held on the host. ${consequence}${heldAdvice}`,
              { attribute },
            ),
          ),
        ]),
    ...(simulation !== undefined && "impossible" in simulation
      ? [
          warningDiagnostic(
            "package-simulation-failed",
            "Failed to simulate the package change",
            `The package manager cannot change ${subject} in the current state of the host: ${simulation.impossible}`,
            { attribute },
          ),
        ]
      : []),
  ];
}

/** @module Implements `state = "latest"` of `conn3x_package`. */

import type { PlannedClaims } from "../../framework/index.ts";
import {
  asRefusal,
  at,
  availablePackages,
  type CheckRequest,
  type Desired,
  type Diagnostic,
  definiteValue,
  dependingOn,
  type FollowUpHooks,
  lines,
  type Operation,
  type PartialValues,
  type PlannedRemovals,
  type PlanRequest,
  type SettingsDiff,
  type Stored,
  script,
  Unknown,
  warningDiagnostic,
} from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { getNameSetting, getPackageNames, type PackageSelection } from "./package-names.ts";
import { findRequiredChange, getPreferences } from "./required-change.ts";
import type { PackageSettings } from "./schema.ts";
import { listRemovablePatterns } from "./side-effects.ts";
import { buildUpgradeOperations } from "./upgrade/upgrade-operations.ts";
import {
  adviseOnListFailure,
  findForbiddenRemovals,
  findUpgradeLockout,
  isUpgradePlanned,
  planUpgrade,
  warnAboutBlocked,
  warnAboutSources,
} from "./upgrade/upgrade-plan.ts";
import { parseUpgrade, queryUpgrade, upgradeQueryTimeout } from "./upgrade/upgrade-query.ts";
import { changesVersionSources } from "./upgrade/version-sources.ts";

type DetailsQuery = FollowUpHooks<PackageSettings, PackageFacts>;

const separator = "package-details";

/** Extends the follow-up query of `conn3x_package` with the query for upgrades. */
export const withLatestVersions = (details: DetailsQuery): DetailsQuery => ({
  buildProbe(request) {
    const { settings, facts, purpose } = request;
    const probe = details.buildProbe(request);
    if (settings.state !== "latest" || facts.packages.size === 0) return probe;
    const states = [...facts.packages];
    const installed = states.filter(
      ([, { state, held }]) => state === "installed" && (!held || settings.hold === false),
    );
    const scope = {
      names: installed.map(([name]) => name),
      overridesHold: installed.some(([, { held }]) => held),
      preferences: getPreferences(settings),
    };
    // A refresh reports a missing package as drift in `state` or `names`.
    const missing = purpose === "refresh" ? [] : states.filter(([, { version }]) => version === null);
    const query = queryUpgrade(
      facts.manager,
      settings,
      purpose,
      scope,
      missing.map(([name]) => name),
    );
    if (query === undefined) return probe;
    const parts = [query, script`echo ${separator}`, ...(probe?.type === "script" ? [probe.script] : [])];
    return { type: "slow", script: lines(parts), timeout: upgradeQueryTimeout };
  },
  parse({ response, facts }) {
    const output = response.stdout.toString("utf8");
    if (!output.startsWith("upgrade-")) return details.parse({ response, facts });
    const upgrade = parseUpgrade(facts.manager, output);
    const stdout = Buffer.from(output.split(`\nupgrade-end\n${separator}\n`)[1] ?? "");
    return { ...details.parse({ response: { ...response, stdout }, facts }), upgrade };
  },
});

/** Plans the attributes of an upgrade, and returns whether packages may be upgraded. */
export function planLatest(diff: SettingsDiff<PackageSettings>): boolean {
  if (diff.isIgnored("state") && diff.get("state") === "latest") return false;
  const state = diff.get("state");
  const isRetargeted = (["name", "names", "state"] as const).some((name) => diff.hasEffectiveChange(name));
  if (state === "latest")
    return planUpgrade(diff, isRetargeted || (diff.config("hold") === false && diff.hasChange("hold")));
  for (const name of ["package_changes", "pending_changes"] as const)
    if (state instanceof Unknown) diff.setNewComputed(name);
    else diff.setNew(name, null);
  return false;
}

/** Returns the changes of the upgrade. They stay unknown if the run also changes a repository or a pin. */
export function predictLatest({
  known,
  facts,
  mayBeSkipped,
  plannedClaims,
}: PlanRequest<PackageSettings> & {
  readonly facts: PackageFacts | undefined;
  readonly plannedClaims?: PlannedClaims | undefined;
}): PartialValues<PackageSettings> {
  if (facts === undefined || known === undefined || mayBeSkipped) return {};
  return changesVersionSources(plannedClaims) || facts.upgrade?.isInconclusive
    ? {}
    : { package_changes: facts.upgrade?.available };
}

/** Reports the removals that the upgrade needs, and the reasons why upgrades may be missing from the plan. */
export function checkLatest({
  planned,
  facts,
  prior,
  context,
}: CheckRequest<PackageSettings, PackageFacts>): readonly Diagnostic[] {
  if (planned.state !== "latest") return [];
  const changes = definiteValue(planned.package_changes);
  if (changes !== undefined && !isUpgradePlanned({ package_changes: changes }, prior)) return [];
  if (changes === undefined && changesVersionSources(context?.plannedClaims)) return [];
  const all = changes ?? facts.upgrade?.available ?? [];
  const allowed = listRemovablePatterns(planned, context?.removals.named ?? new Set());
  return [
    ...findForbiddenRemovals(all, allowed),
    ...findUpgradeLockout(all, context),
    // The refresh has already reported the other warnings for an existing step.
    ...(prior?.state === "latest" || findRequiredChange(planned, facts)
      ? warnAboutBlocked(facts.upgrade)
      : warnAboutLatest(planned, facts)),
  ];
}

/** Warns if packages cannot follow the latest version. */
export function warnAboutLatest(
  settings: Pick<PlanRequest<PackageSettings>["planned"], keyof PackageSelection | "state" | "hold">,
  { packages, upgrade }: PackageFacts,
): readonly Diagnostic[] {
  if (settings.state !== "latest") return [];
  const held = [...packages].filter(([, { held }]) => held && settings.hold !== false).map(([name]) => name);
  const warn = (code: string, summary: string, detail: string) => [
    warningDiagnostic(code, summary, detail, { attribute: at(getNameSetting(settings)) }),
  ];
  return [
    ...(upgrade?.isInconclusive ? [] : warnAboutSources(upgrade)),
    ...warnAboutBlocked(upgrade),
    ...(held.length === 0
      ? []
      : warn(
          "package-held",
          "Package is held",
          `Conn3x does not upgrade held packages: ${held.join(", ")}. Set hold = false to release the hold.`,
        )),
    ...(upgrade?.failure === undefined || upgrade.blocked
      ? []
      : warn(
          "package-simulation-failed",
          "Failed to simulate the package change",
          `The package manager cannot upgrade the packages in the current state of the host: ${upgrade.failure}`,
        )),
  ];
}

/** Returns the error for packages that only seem to be up to date. An earlier step may still repair their repository. */
const refuseUnknownVersion = (desired: Desired<PackageSettings>, listFailure = ""): Operation =>
  dependingOn([availablePackages], {
    do: "refuse",
    code: "latest-version-unknown",
    summary: "Failed to determine the latest version",
    detail: `The package list for ${getPackageNames(desired).join(", ")} could not be downloaded. ${adviseOnListFailure(listFailure)}`,
  } as const);

/**
 * Returns the operations that install the latest versions. Returns undefined if there are no versions to install, in
 * which case missing packages are installed as with `state = "present"`.
 */
export function upgradeToLatest(
  desired: Desired<PackageSettings>,
  facts: PackageFacts,
  prior: Stored<PackageSettings> | undefined,
  removals: PlannedRemovals,
): readonly Operation[] | undefined {
  if (desired.state !== "latest") return undefined;
  const isMissing = findRequiredChange(desired, facts) !== undefined;
  if (desired.package_changes !== null && !isMissing && !isUpgradePlanned(desired, prior)) return undefined;
  if (facts.upgrade?.isInconclusive) return [refuseUnknownVersion(desired, facts.upgrade.listFailure)];
  const changes = desired.package_changes ?? facts.upgrade?.available ?? [];
  const forbidden = findForbiddenRemovals(changes, listRemovablePatterns(desired, removals.named));
  if (forbidden.length > 0) return forbidden.map(asRefusal);
  const operations = buildUpgradeOperations({
    manager: facts.manager,
    settings: desired,
    facts: facts.upgrade,
    changes,
    requested: getPackageNames(desired),
    preferences: getPreferences(desired),
    releasesHolds: desired.hold === false,
  });
  return operations.length === 0 ? undefined : operations;
}

/** @module Builds the operations that install, remove and hold packages. */

import type {
  DeleteRequest,
  Desired,
  Operation,
  PlannedRemovals,
  ReadFailureRequest,
  Refusal,
  Script,
  Stored,
} from "../../framework/index.ts";
import { availablePackages, dependingOn, lines, raw } from "../../framework/index.ts";
import { apt } from "./apt/apt.ts";
import type { PackageFacts } from "./facts.ts";
import { upgradeToLatest } from "./latest.ts";
import { getPackageNames, isRemoval } from "./package-names.ts";
import { takeDownloads } from "./prefetch.ts";
import {
  describeExternalHolds,
  findExternalHolds,
  findRequiredChange,
  listPackagesToMarkManual,
} from "./required-change.ts";
import type { PackageSettings } from "./schema.ts";
import type { PackageChange } from "./shared/package-manager.ts";
import { getListsAge, getLockOptions, packageOperation } from "./shared/package-operation.ts";
import { buildTransactionScript, withPackageManager } from "./shared/transaction.ts";
import { listAllowedInstalls, listAllowedRemovals } from "./side-effects.ts";

const noRemovals: PlannedRemovals = { named: new Set() };

/** Fails an apply or destroy if the host's packages cannot be queried. During a plan, the failure is ignored. */
export function refuseUnreadableHost({
  settings,
  failure,
  phase,
}: ReadFailureRequest<PackageSettings>): readonly Refusal[] {
  if (phase === "plan" || (phase === "delete" && isRemoval(settings))) return [];
  const why = failure.state === "absent" ? "could not be queried" : failure.why;
  return [
    refusal(
      "package-management-unavailable",
      "Cannot manage packages",
      `On the host, ${getPackageNames(settings).join(", ")} ${why}.`,
    ),
  ];
}

/**
 * Returns the operations that install or remove the packages, mark them as manually installed, and set their holds.
 *
 * @param prior the prior state, in which `hold` is null unless it was configured
 * @param prefetched the directory on the host into which packages are being downloaded, if any
 */
export function changePackages(
  desired: Desired<PackageSettings>,
  facts: PackageFacts,
  prior: Stored<PackageSettings> | undefined,
  removals: PlannedRemovals = noRemovals,
  prefetched?: string,
): readonly Operation[] {
  const { manager } = facts;
  const lockOptions = getLockOptions(desired);
  const tool = (purpose: string, body: Script) =>
    packageOperation(purpose, withPackageManager(manager, lockOptions, body));
  const upgrade = upgradeToLatest(desired, facts, prior, removals);
  const change = findRequiredChange(desired, facts, prior);
  const held = change === undefined ? [] : findExternalHolds(desired, change, facts, prior);
  if (held.length > 0)
    return [
      dependingOn(
        ["inputs", availablePackages],
        refusal("package-held", "Package is held", describeExternalHolds(held, desired)),
      ),
    ];
  const { release, hold } = planHolds(desired, facts, change, prior);
  const keep = listPackagesToMarkManual(desired, facts, change);
  const pending = change && { ...change, overridesHold: change.overridesHold && release.length === 0 };
  const operations = [
    ...(release.length > 0
      ? [tool(`release the hold on ${release.join(", ")}`, manager.unhold(release))]
      : []),
    ...(upgrade ??
      (pending === undefined ? [] : [runTransaction(desired, facts, pending, removals, prefetched)])),
    ...(keep.length > 0
      ? [tool(`mark ${keep.join(", ")} as manually installed`, manager.markManual(keep))]
      : []),
    ...(hold.length > 0 ? [tool(`hold ${hold.join(", ")}`, manager.hold(hold))] : []),
  ];
  if (operations.length > 0 && facts.interrupted && manager.repair !== undefined)
    operations.unshift(tool("finish an interrupted installation", manager.repair));
  return desired.start_services === false && !isRemoval(desired) ? operations.map(preventStarts) : operations;
}

/** Keeps the package scripts that an operation runs from starting services. See `c3x_try_without_starts` in `apt.sh`. */
const preventStarts = (operation: Operation): Operation =>
  operation.do === "script"
    ? { ...operation, script: lines([raw("c3x_prevents_starts=1"), operation.script]) }
    : operation;

const refusal = (code: string, summary: string, detail: string): Refusal => ({
  do: "refuse",
  code,
  summary,
  detail,
});

function runTransaction(
  desired: Desired<PackageSettings>,
  { manager }: PackageFacts,
  change: PackageChange,
  removals: PlannedRemovals,
  prefetched: string | undefined,
): Operation {
  const names = change.packages.map(({ name }) => name);
  const transaction = buildTransactionScript(
    manager,
    change,
    {
      removable: listAllowedRemovals(desired, removals),
      installable: change.verb === "install" ? undefined : listAllowedInstalls(removals),
      listsAge: getListsAge(desired),
    },
    getLockOptions(desired),
  );
  const usesDownloads = prefetched !== undefined && manager === apt && change.verb === "install";
  const script = usesDownloads ? lines([takeDownloads(prefetched, names), transaction]) : transaction;
  return {
    ...packageOperation(`${change.verb === "install" ? "install" : "remove"} ${names.join(", ")}`, script),
    ...(change.verb === "install" ? { warns: "Package manager reported warnings" } : {}),
  };
}

/**
 * Determines which package holds (as in `apt-mark hold`) to release before an installation or removal, and which to set
 * afterwards. Existing holds are set again because an installation may clear them. A removal only releases holds that
 * this step manages.
 */
function planHolds(
  desired: Desired<PackageSettings>,
  { packages }: PackageFacts,
  change: PackageChange | undefined,
  prior: Stored<PackageSettings> | undefined,
): { readonly release: readonly string[]; readonly hold: readonly string[] } {
  const held = getPackageNames(desired).filter((name) => packages.get(name)!.held);
  const changed = new Set(change?.packages.map(({ name }) => name));
  if (isRemoval(desired)) {
    const isManagedHold = desired.hold === false || prior?.hold === true;
    return { release: isManagedHold ? held : [], hold: [] };
  }
  if (desired.hold === false) return { release: held, hold: [] };
  const wanted = desired.hold === true ? getPackageNames(desired) : held;
  return {
    release: [],
    hold: wanted.filter((name) => changed.has(name) || !packages.get(name)!.held),
  };
}

/** The settings to apply when a step is destroyed and its packages must be uninstalled. */
export const deletedSettings = {
  state: "absent",
  version: null,
  hold: null,
  automatic: null,
  matches_source: null,
  package_changes: null,
  pending_changes: null,
} as const;

export const deletePackages = ({
  prior,
  facts,
  removals,
}: DeleteRequest<PackageSettings, PackageFacts>): readonly Operation[] =>
  isRemoval(prior) ? [] : changePackages({ ...prior, ...deletedSettings }, facts, prior, removals);

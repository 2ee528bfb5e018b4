/** @module Describes an upgrade in plans, drift reports and the history. */
import {
  type Difference,
  type Displayed,
  knownStrings,
  type PlanDetail,
  type Planned,
  Unknown,
} from "../../../framework/index.ts";
import type { UpgradeSettings } from "../shared/shared-settings.ts";
import { recheckEntry } from "./upgrade-entry.ts";
import { isUpgradePlanned } from "./upgrade-plan.ts";

type DisplayedUpgrade = Displayed<UpgradeSettings>;

const signs: Readonly<Record<string, PlanDetail[0]>> = { install: "+", remove: "-", clean: "-" };

/** Returns one line of the plan for each package that changes. */
export function listPlanDetails({
  before,
  after,
}: {
  readonly before: DisplayedUpgrade;
  readonly after: DisplayedUpgrade;
}): readonly PlanDetail[] {
  const { package_changes: entries } = after;
  if (typeof entries === "string")
    return [["~", "the packages and versions are determined during the apply"]];
  if (!Array.isArray(entries) || !isUpgradePlanned(after, before)) return [];
  // Removals come first, because a long list is truncated.
  return entries
    .map(
      (entry): PlanDetail => [
        signs[entry.split(" ", 1)[0]] ?? "~",
        entry.replace(/^clean (.*)/, "remove $1, which is no longer needed"),
      ],
    )
    .sort(([a], [b]) => Number(b === "-") - Number(a === "-"));
}

/** Returns one line of the history for each package that changes. */
export function listHistoryDetails({
  before,
  after,
}: {
  readonly before: Partial<Planned<UpgradeSettings>>;
  readonly after: Planned<UpgradeSettings>;
}): readonly string[] {
  if (after.package_changes instanceof Unknown) return ["the packages and versions were unknown in the plan"];
  const [prior, planned] = [before, after].map(({ package_changes, pending_changes }) => ({
    package_changes: knownStrings(package_changes),
    pending_changes: knownStrings(pending_changes),
  }));
  return isUpgradePlanned(planned!, prior) ? planned!.package_changes : [];
}

/** Returns the reason for an update that only installs upgrades, or undefined if there are none. */
export function describeUpgradeDrift({ pending_changes: entries }: DisplayedUpgrade): string | undefined {
  if (!entries?.length) return undefined;
  return entries.includes(recheckEntry) ? "its latest version is unknown" : "upgrades are available";
}

/** Returns one sentence for each pending change. */
export const describePendingChanges = (
  entries: DisplayedUpgrade["pending_changes"],
): readonly Difference[] | undefined =>
  Array.isArray(entries) ? entries.map((entry) => ({ text: `Pending: ${entry}.` })) : undefined;

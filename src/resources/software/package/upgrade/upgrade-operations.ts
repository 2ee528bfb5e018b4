/** @module Builds the operations that install exactly the package versions of a planned upgrade. */

import { lines, type Operation, type Planned, raw, type Script, script } from "../../../framework/index.ts";
import type {
  InstallPreferences,
  PackageManager,
  PackageTransactionScripts,
} from "../shared/package-manager.ts";
import { getListsAge, getLockOptions, packageOperation } from "../shared/package-operation.ts";
import type { UpgradeSettings } from "../shared/shared-settings.ts";
import { refusalStatus, withListUpdate, withPackageManager } from "../shared/transaction.ts";
import { parseEntries, type UpgradeEntry } from "./upgrade-entry.ts";
import { isOutstanding, type UpgradeFacts } from "./upgrade-query.ts";

/** An upgrade that is about to be applied. */
export interface PlannedUpgrade {
  readonly manager: PackageManager;
  readonly settings: Planned<UpgradeSettings>;
  readonly facts: UpgradeFacts | undefined;
  readonly changes: readonly string[];
  /** The packages that the step names. They are never marked as automatically installed. */
  readonly requested?: readonly string[];
  /** Whether the step releases the holds of the requested packages first. */
  readonly releasesHolds?: boolean;
  readonly preferences?: InstallPreferences | undefined;
}

/**
 * Returns the operations of an upgrade. They fail before they change any package if the package manager would do
 * anything that is not in the list of changes.
 *
 * There is an operation even if an earlier step has already installed all versions, because the packages have changed
 * since the last apply, and the step's handlers must run (rule C5).
 */
export function buildUpgradeOperations(upgrade: PlannedUpgrade): readonly Operation[] {
  const { manager, settings, facts, changes, requested = [] } = upgrade;
  const entries = parseEntries(changes);
  if (entries.length === 0) return [];
  const outstanding = entries.filter((entry) => isOutstanding(entry, facts));
  const conflicts = outstanding.flatMap((entry) => describeConflict(entry, upgrade) ?? []);
  if (conflicts.length > 0)
    return [
      {
        do: "refuse",
        code: "host-changed-since-plan",
        summary: "Host has changed since the plan",
        detail: `No package was upgraded, because ${conflicts.join(", and ")}. Create a new plan, then apply it.`,
      },
    ];
  const purpose = `upgrade ${requested.length > 0 ? requested.join(", ") : "the packages"}`;
  if (outstanding.length === 0) return [packageOperation(purpose, raw(":"))];
  const age = getListsAge(settings);
  const body = lines([
    defineAttempt(
      selectTransaction(upgrade, outstanding),
      entries,
      buildMarking(upgrade, entries, outstanding),
    ),
    age === undefined ? raw("c3x_attempt") : withListUpdate(manager, age),
  ]);
  return [
    {
      ...packageOperation(purpose, withPackageManager(manager, getLockOptions(settings), body)),
      warns: "Package manager reported warnings",
      advice: "If a planned version is no longer available, create a new plan, then apply it.",
    },
  ];
}

function describeConflict(
  { action, name, from }: UpgradeEntry,
  { facts, releasesHolds }: PlannedUpgrade,
): string | undefined {
  const found = facts?.installed?.get(name);
  if (found === undefined || action !== "upgrade") return undefined;
  if (found.version !== from) return `${name} now has version ${found.version} instead of ${from}`;
  return found.held && !releasesHolds ? `${name} is now held` : undefined;
}

function selectTransaction(
  { manager, requested = [], preferences }: PlannedUpgrade,
  outstanding: readonly UpgradeEntry[],
): PackageTransactionScripts {
  const listNames = (wanted: UpgradeEntry["action"]) =>
    outstanding.flatMap(({ action, name }) => (action === wanted ? [name] : []));
  const packages = outstanding.map(({ name, to }) => ({ name, version: to! }));
  return (
    manager.upgrades.transaction?.(
      listNames("upgrade"),
      listNames("install").filter((name) => requested.includes(name)),
    ) ??
    manager.transaction({ verb: "install", packages, overridesHold: false, isUpgrade: true, preferences })
  );
}

/**
 * Returns a script that marks dependencies as automatically installed. If the upgrade removes packages, the new ones
 * may be their replacements, which an autoremove must keep. A new package may also provide a virtual package that the step names.
 */
function buildMarking(
  { manager, facts, requested = [] }: PlannedUpgrade,
  entries: readonly UpgradeEntry[],
  outstanding: readonly UpgradeEntry[],
): Script {
  const mayBeRequested =
    entries.some(({ action }) => action === "remove") ||
    (requested.length > 0 && !entries.some(({ name }) => requested.includes(name)));
  const names = outstanding
    .filter(({ action, name }) =>
      action === "install" ? !mayBeRequested : facts?.installed?.get(name)?.automatic,
    )
    .map(({ name }) => name)
    .filter((name) => !requested.includes(name));
  return (names.length === 0 ? undefined : manager.upgrades.markAutomatic?.(names)) ?? raw(":");
}

/** Returns a script that defines `c3x_attempt`, which compares a simulation with the plan and then runs the upgrade. */
function defineAttempt(
  { simulate, apply }: PackageTransactionScripts,
  entries: readonly UpgradeEntry[],
  marking: Script,
): Script {
  const planned = entries.flatMap(({ action, name, from, to }) => {
    if (action === "upgrade") return [`change ${name} ${from} ${to}`, `change ${name} - ${to}`];
    return action === "install" ? [`install ${name} ${to}`] : [`remove ${name} ${from}`];
  });
  return script`c3x_plans=
c3x_simulate() {
${simulate}
}
c3x_apply() {
${apply}
}
c3x_attempt() {
  c3x_list=$(c3x_simulate) || return
  c3x_more=$({ printf 'planned %s\n' ${planned}; printf '%s\n' "$c3x_list"; } | awk '
$1 == "planned" { planned[substr($0, 9)] = 1; next }
$1 == "clean" { $1 = "remove" }
NF { $1 = $1; if (!($0 in planned)) printf ", %s", $0 }')
  if [ -n "$c3x_more" ]; then
    echo "nothing was changed: the package manager would now also do this, which the plan did not show: \${c3x_more#, }" >&2
    return ${refusalStatus}
  fi
  c3x_removes=${entries.some(({ action }) => action === "remove") ? "yes" : ""}
  c3x_apply || return
  ${marking}
}`;
}

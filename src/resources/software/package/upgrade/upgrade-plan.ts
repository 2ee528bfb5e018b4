/**
 * @module Plans an upgrade. The changes are passed to the apply in the attribute `package_changes`, because OpenTofu
 * plans again during the apply, and keeps only the known attributes of the first plan.
 */
import {
  at,
  type Diagnostic,
  excerpt,
  type PlanContext,
  persistentErrorAt,
  type SettingsDiff,
  warningDiagnostic,
} from "../../../framework/index.ts";
import { findPackageLockout } from "../shared/lockout.ts";
import { matchesAnyPattern } from "../shared/matches-any-pattern.ts";
import type { UpgradeSettings } from "../shared/shared-settings.ts";
import { parseEntries, recheckEntry } from "./upgrade-entry.ts";
import type { UpgradeFacts } from "./upgrade-query.ts";

/**
 * Plans `package_changes` and `pending_changes`, and returns whether packages may change.
 *
 * @param isRetargeted whether the step is new or covers other packages than at the refresh. The changes are then left
 *   unknown for the `predict` hook, as they are for an unfinished or invalidated step.
 */
export function planUpgrade(
  diff: Pick<
    SettingsDiff<UpgradeSettings>,
    "prior" | "isUnfinished" | "config" | "setNew" | "setNewComputed" | "warn"
  >,
  isRetargeted: boolean,
): boolean {
  const pending = diff.prior("pending_changes") ?? [];
  // This goes beyond a hold (rule D1), which would install all available upgrades with any edit or unfinished work.
  const onlyWarns = diff.config(at("drift", "mode")) === "warn";
  const isOpen = isRetargeted || (diff.isUnfinished && !onlyWarns);
  if (!isOpen && pending.length === 0) return false;
  if (!isOpen && onlyWarns) {
    const detail = `Conn3x does not make these changes because the drift mode is "warn": ${excerpt(pending.join(", "))}. To install them, remove mode = "warn".`;
    diff.warn(at("drift", "mode"), "package-upgrades-available", "Package upgrades are available", detail);
    return false;
  }
  diff.setNew("pending_changes", []);
  if (isOpen || pending.includes(recheckEntry)) diff.setNewComputed("package_changes");
  else diff.setNew("package_changes", pending);
  return true;
}

interface UpgradeLists {
  readonly package_changes?: readonly string[] | string | null;
  readonly pending_changes?: readonly string[] | string | null;
}

/** Checks whether `package_changes` describes a planned upgrade, as opposed to the record of an earlier one. */
export const isUpgradePlanned = (planned: UpgradeLists, prior: UpgradeLists | undefined): boolean =>
  !planned.pending_changes?.length &&
  (Boolean(prior?.pending_changes?.length) ||
    String(planned.package_changes) !== String(prior?.package_changes));

/** Returns the packages that an upgrade removes although no pattern in `allowed` matches them. */
const listForbiddenRemovals = (changes: readonly string[], allowed: readonly string[]): readonly string[] =>
  listRemovals(changes).filter((name) => !matchesAnyPattern(allowed, name));

const listRemovals = (changes: readonly string[]): readonly string[] =>
  parseEntries(changes).flatMap(({ action, name }) => (action === "remove" ? [name] : []));

/** Returns an error if an upgrade removes packages that no pattern in `allowed` matches. */
export function findForbiddenRemovals(
  changes: readonly string[],
  allowed: readonly string[],
): readonly Diagnostic[] {
  const names = listForbiddenRemovals(changes, allowed);
  if (names.length === 0) return [];
  const detail = `The upgrade would also remove ${names.join(", ")}. To allow the removal, set allow_removal = [${names.map((name) => JSON.stringify(name)).join(", ")}]. Otherwise, leave out the package whose upgrade requires it.`;
  return [
    persistentErrorAt(
      "allow_removal",
      "unrequested-package-removal",
      "Change would remove other packages",
      detail,
    ),
  ];
}

/** Warns if an upgrade removes a package that the login or the boot depends on. */
export const findUpgradeLockout = (
  changes: readonly string[],
  context: PlanContext | undefined,
): readonly Diagnostic[] =>
  context === undefined ? [] : findPackageLockout(listRemovals(changes), "allow_removal", context);

/** Returns a warning for each package that is left out because the package manager cannot upgrade it. */
export const warnAboutBlocked = ({ blocked }: UpgradeFacts = {}): readonly Diagnostic[] =>
  [...(blocked ?? [])].map(([name, reason]) =>
    warningDiagnostic(
      "package-upgrade-blocked",
      "Package cannot be upgraded",
      `The package manager cannot upgrade ${excerpt(name)}, so it keeps its version. Check whether one of its dependencies is held, excluded or missing from the repositories.\n${excerpt(reason)}`.trim(),
    ),
  );

/** Returns the next step after a failed download of the package lists, followed by the package manager's message. */
export function adviseOnListFailure(message: string): string {
  const advice = message.includes("changed its '")
    ? 'If the vendor has announced the change below, set accept_release in its repository step to the new value. Without such a step, run "apt-get update --allow-releaseinfo-change" on the host.'
    : "Check the host's repositories, their signing keys and the network connection.";
  return `${advice}\n${message}`.trim();
}

/** Warns if the list of available upgrades may be incomplete. */
export function warnAboutSources({
  listFailure,
  lacksSecuritySource,
  isReleaseLocked,
}: UpgradeFacts = {}): readonly Diagnostic[] {
  return [
    ...(listFailure === undefined
      ? []
      : [
          warningDiagnostic(
            "package-lists-outdated",
            "Failed to download the package lists",
            `Some package lists could not be downloaded, so upgrades may be missing from the plan. ${adviseOnListFailure(listFailure)}`,
          ),
        ]),
    ...(lacksSecuritySource
      ? [
          warningDiagnostic(
            "missing-security-repository",
            "Missing security repository",
            'The host has no repository whose suite, code name or label contains "security", so security_only selects no upgrades. Add the security repository of the distribution, or remove security_only.',
            { attribute: at("security_only") },
          ),
        ]
      : []),
    ...(isReleaseLocked
      ? [
          warningDiagnostic(
            "package-release-locked",
            "Repositories are locked to one release",
            'Amazon Linux publishes updates only in new releases, so this step does not see them, and the host may be unpatched. To receive them, write "latest" to /etc/dnf/vars/releasever, for example with a file step.',
          ),
        ]
      : []),
  ];
}

/**
 * @module Defines `conn3x_package_upgrade`, which upgrades the installed packages of a host.
 *
 * It avoids these problems of similar tools:
 * - The installed versions differ from the reviewed ones, because the package lists changed in between.
 * - A dry run updates the host's package lists, or reports no upgrades because the lists are outdated.
 * - An upgrade removes packages that the configuration does not name.
 * - A security update is missed because another suite has a newer version.
 * - A dependency is marked as manually installed after its upgrade.
 */
import {
  type ApplyRequest,
  asRefusal,
  type CheckRequest,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  hasAnyChange,
  knownStrings,
  markBlocking,
  type Operation,
  type Planned,
  type Problems,
  persistentErrorAt,
  reportReadFailure,
} from "../../framework/index.ts";
import { matchesAnyPattern } from "../package/shared/matches-any-pattern.ts";
import { outdatedServicesCheck, suspendedRestartsCheck } from "../package/shared/outdated-services.ts";
import { getLockOptions, packageOperation } from "../package/shared/package-operation.ts";
import { withPackageManager } from "../package/shared/transaction.ts";
import {
  describePendingChanges,
  describeUpgradeDrift,
  listHistoryDetails,
  listPlanDetails,
} from "../package/upgrade/upgrade-display.ts";
import { parseEntries, repairEntry } from "../package/upgrade/upgrade-entry.ts";
import { buildUpgradeOperations } from "../package/upgrade/upgrade-operations.ts";
import {
  findForbiddenRemovals,
  findUpgradeLockout,
  isUpgradePlanned,
  planUpgrade,
  warnAboutBlocked,
  warnAboutSources,
} from "../package/upgrade/upgrade-plan.ts";
import { listPendingChanges } from "../package/upgrade/upgrade-query.ts";
import { changesVersionSources, versionSources } from "../package/upgrade/version-sources.ts";
import { listExclusions, type PackageUpgradeFacts, packageUpgradeFacts, upgradeDetails } from "./facts.ts";
import { type PackageUpgradeSettings, packageUpgradeSettings } from "./schema.ts";

export const packageUpgradeKind = defineStep({
  name: "package_upgrade",
  description:
    "Upgrades the installed packages with the host's package manager: apt, dnf, yum, zypper, apk or pacman. The plan lists every package with its old and new version, including new dependencies and removals. The apply installs exactly those versions, and fails without changing a package if that is no longer possible. Available upgrades count as drift. Held packages and phased updates are left alone, and edited configuration files are kept, with the same warning as in a `package` step. needrestart does not restart any services, so reboot or notify a handler to load new libraries. Removing the step does not change the host. Amazon Linux 2023 receives updates only if `/etc/dnf/vars/releasever` contains `latest`, and the plan warns otherwise. Support for yum is not tested with the real program.",
  example: `step "upgrade" {
  package_upgrade {
    security_only = true
    exclude       = ["postgresql-*"]
  }
}

step "reboot" {
  reboot {
    only_if_required = true
    triggers         = { upgrade = step.upgrade.revision }
  }
}`,
  settings: packageUpgradeSettings,
  occupies: {
    id: {
      from: ["security_only", "exclude"],
      format: ({ settings: { security_only, exclude } }) =>
        `${security_only === true ? "security updates" : "all packages"}${exclude?.length ? ` except ${[exclude].flat().toSorted().join(", ")}` : ""}`,
    },
    lock: () => "packages",
  },
  read: {
    query: packageUpgradeFacts,
    followUp: upgradeDetails,
    exists: () => "empty",
    values: ({ settings, facts }) => ({
      pending_changes: withRepair(facts, listPendingChanges(settings, facts.upgrade)),
      reboot_required: facts.needsReboot,
    }),
    warnings: ({ facts }) => [...warnAboutSources(facts.upgrade), ...warnAboutBlocked(facts.upgrade)],
    differences: { pending_changes: ({ found }) => describePendingChanges(found.pending_changes) },
    onFailure: (request) => (request.phase === "delete" ? [] : reportReadFailure("upgrade")(request)),
  },
  preconditions: ({ planned, facts: { manager } }) =>
    planned.security_only === true && !manager.upgrades.supportsSecurityOnly
      ? [
          markBlocking(
            errorAt(
              "security_only",
              "unsupported-security-upgrade",
              "Unsupported setting security_only",
              `The repositories of ${manager.name} do not identify security updates. Remove security_only to upgrade all packages, or use "when" to skip the step on this host.`,
            ),
          ),
        ]
      : [],
  plan: {
    modify({ diff }) {
      const isRetargeted =
        diff.creating || hasAnyChange(diff, ["security_only", "exclude", "pinned_by_steps"]);
      if (planUpgrade(diff, isRetargeted)) diff.setNewComputed("reboot_required");
    },
    check: checkUpgrade,
    predict: ({ facts, mayBeSkipped, plannedClaims }) =>
      facts?.upgrade === undefined || mayBeSkipped || changesVersionSources(plannedClaims)
        ? {}
        : { package_changes: listChanges(facts) },
    choosesFrom: () => versionSources,
  },
  apply: upgradePackages,
  execution: {
    finalCheck({ settings, facts, changed }) {
      if (settings.report_outdated_services === true) return outdatedServicesCheck;
      return changed && facts.hasNeedrestart ? suspendedRestartsCheck : undefined;
    },
  },
  display: {
    details: listPlanDetails,
    history: listHistoryDetails,
    drift: ({ settings }) => describeUpgradeDrift(settings),
  },
});

const withRepair = ({ interrupted }: PackageUpgradeFacts, changes: readonly string[]): readonly string[] =>
  interrupted ? [repairEntry, ...changes] : changes;

const listChanges = (facts: PackageUpgradeFacts): readonly string[] =>
  withRepair(facts, facts.upgrade?.available ?? []);

/** Returns errors if an upgrade removes packages without permission, or changes excluded ones. */
function findForbiddenChanges(
  settings: Planned<PackageUpgradeSettings>,
  changes: readonly string[],
): readonly Diagnostic[] {
  const exclusions = listExclusions(settings);
  const excluded = parseEntries(changes)
    .map(({ name }) => name)
    .filter((name) => matchesAnyPattern(exclusions, name));
  return [
    ...findForbiddenRemovals(changes, knownStrings(settings.allow_removal)),
    ...(excluded.length === 0
      ? []
      : [
          persistentErrorAt(
            "exclude",
            "excluded-package-required",
            "Upgrade requires an excluded package",
            `The package manager cannot upgrade the other packages without changing ${excluded.join(", ")}. Also exclude the packages that depend on the change, or remove the exclusion.`,
          ),
        ]),
  ];
}

function checkUpgrade({
  planned,
  facts,
  prior,
  context,
}: CheckRequest<PackageUpgradeSettings, PackageUpgradeFacts>): Problems {
  const known = definiteValue(planned.package_changes);
  if (
    known !== undefined &&
    !isUpgradePlanned(
      { package_changes: known, pending_changes: knownStrings(planned.pending_changes) },
      prior,
    )
  )
    return [];
  if (known === undefined && changesVersionSources(context?.plannedClaims)) return [];
  const changes = known ?? listChanges(facts);
  return [
    ...findForbiddenChanges(planned, changes),
    ...findUpgradeLockout(changes, context),
    ...warnAboutSources(facts.upgrade),
    ...warnAboutBlocked(facts.upgrade),
  ];
}

function upgradePackages({
  desired,
  facts,
  prior,
}: ApplyRequest<PackageUpgradeSettings, PackageUpgradeFacts>): readonly Operation[] {
  if (desired.package_changes !== null && !isUpgradePlanned(desired, prior)) return [];
  const { manager, interrupted, upgrade } = facts;
  const changes = desired.package_changes ?? listChanges(facts);
  const forbidden = findForbiddenChanges(desired, changes);
  if (forbidden.length > 0) return forbidden.map(asRefusal);
  return [
    ...(interrupted && manager.repair !== undefined
      ? [packageOperation(repairEntry, withPackageManager(manager, getLockOptions(desired), manager.repair))]
      : []),
    ...buildUpgradeOperations({ manager, settings: desired, facts: upgrade, changes }),
  ];
}

/** @module Reads the package manager of a host, its available upgrades, and whether it needs a reboot. */
import {
  detectRebootRequired,
  type FactQuery,
  type FollowUpHooks,
  hasUnknown,
  knownStrings,
  lines,
  type Planned,
  ResponseError,
  tidy,
} from "../../framework/index.ts";
import { managers, unknownManager, withManager } from "../package/facts.ts";
import type { InstalledPackageSnapshot, PackageManager } from "../package/shared/package-manager.ts";
import {
  parseUpgrade,
  queryUpgrade,
  type UpgradeFacts,
  upgradeQueryTimeout,
} from "../package/upgrade/upgrade-query.ts";
import type { PackageUpgradeSettings } from "./schema.ts";

export interface PackageUpgradeFacts
  extends Pick<InstalledPackageSnapshot, "interrupted" | "hasNeedrestart"> {
  readonly manager: PackageManager;
  readonly needsReboot: boolean;
  readonly upgrade?: UpgradeFacts;
}

/** The query needs a package name, although only its report on the package database is used. */
const anyPackage = ["bash"];

export const packageUpgradeFacts: FactQuery<PackageUpgradeFacts, null, unknown> = {
  subject: () => null,
  buildScript: () =>
    tidy(
      lines([
        detectRebootRequired,
        withManager(new Map(managers.map((manager) => [manager.name, manager.queryInstalled(anyPackage)]))),
      ]),
    ),
  parse(stdout, subjects) {
    const [reboot, word = "", ...rest] = stdout.toString("utf8").split("\n");
    const manager = managers.find(({ name }) => name === word);
    if (manager === undefined) return subjects.map(() => unknownManager(word));
    const { interrupted, hasNeedrestart } = manager.parse(rest.join("\n"), anyPackage);
    return subjects.map(() => ({
      state: "present",
      facts: { manager, interrupted, hasNeedrestart, needsReboot: reboot === "required" },
    }));
  },
};

/** Returns the names and patterns of the packages that must keep their versions. */
export const listExclusions = (
  settings: Pick<Planned<PackageUpgradeSettings>, "exclude" | "pinned_by_steps">,
): readonly string[] => [...knownStrings(settings.exclude), ...knownStrings(settings.pinned_by_steps)];

/** The second query, which lists the available upgrades or the installed versions of the planned ones. */
export const upgradeDetails: FollowUpHooks<PackageUpgradeSettings, PackageUpgradeFacts> = {
  buildProbe({ settings, facts: { manager }, purpose }) {
    const securityOnly = settings.security_only === true;
    if (hasUnknown([settings.security_only, settings.exclude, settings.pinned_by_steps])) return undefined;
    if (securityOnly && !manager.upgrades.supportsSecurityOnly) return undefined;
    const script = queryUpgrade(manager, settings, purpose, {
      securityOnly,
      exclude: listExclusions(settings),
    });
    return script && { type: "slow", script, timeout: upgradeQueryTimeout };
  },
  parse({ response, facts }) {
    const upgrade = parseUpgrade(facts.manager, response.stdout.toString("utf8"));
    // An interrupted installation can block every simulation until the apply has repaired it.
    if (upgrade.failure !== undefined && !facts.interrupted)
      throw new ResponseError(`could not be simulated: ${upgrade.failure}`);
    return { ...facts, upgrade };
  },
};

/** @module Queries the pending security updates in a host's own package lists, and the age of those lists. */
import { ResponseError, raw, type Script, type Sections, script } from "../../framework/index.ts";
import { managers } from "./facts.ts";
import type { PackageManager } from "./shared/package-manager.ts";
import { parseEntries, type UpgradeEntry } from "./upgrade/upgrade-entry.ts";
import { parseUpgrade, queryAvailable, type UpgradeFacts } from "./upgrade/upgrade-query.ts";

export interface SecurityUpdates extends Omit<UpgradeFacts, "available"> {
  /** The time of the package lists, in seconds since the epoch. */
  readonly listsTime: number;
  /** The file whose modification time records a successful update of the lists. */
  readonly listsStamp: string;
  readonly upgrades: readonly UpgradeEntry[];
  /** Whether the package manager identifies security updates. Otherwise, all upgrades are listed. */
  readonly isSecurityOnly: boolean;
}

export interface SecurityUpdatesQuery {
  /** A script that prints sections. It downloads nothing. */
  readonly script: Script;
  /** Returns undefined if the host has no package lists. */
  readonly parse: (sections: Sections) => SecurityUpdates | undefined;
}

/** Returns the query for the package manager that `detectPackageManager` has named, or undefined if it is not supported. */
export function createSecurityUpdatesQuery(name: string): SecurityUpdatesQuery | undefined {
  const manager = managers.find((one) => one.name === name);
  if (manager === undefined) return undefined;
  const { lists, upgrades } = manager;
  const scope = { securityOnly: upgrades.supportsSecurityOnly, exclude: [], reportsHeld: true };
  const printTimes = lists.indexes.map((patterns) => `stat -c %Y ${patterns} | grep .`).join(" || ");
  return {
    // Without lists, dnf would download them to its cache.
    script: script`c3x_section list-times
if ${raw(printTimes)}; then
stat -c %Y ${lists.stamp}
c3x_section upgrades
${queryAvailable(manager, undefined, scope, [])}
fi`,
    parse(sections) {
      const output = sections.get("upgrades");
      if (output === undefined) return undefined;
      const { available = [], ...facts } = parseOrDescribeFailure(manager, output);
      return {
        ...facts,
        listsTime: sections
          .lines("list-times")
          .reduce((latest, line) => Math.max(latest, Number(line) || 0), 0),
        listsStamp: lists.stamp,
        upgrades: parseEntries(available).filter(
          ({ action }) => action === "upgrade" || action === "install",
        ),
        isSecurityOnly: scope.securityOnly,
      };
    },
  };
}

/** The query cannot finish if /var/tmp is full, which must not hide the other sections of the response. */
function parseOrDescribeFailure(manager: PackageManager, output: string): UpgradeFacts {
  try {
    return parseUpgrade(manager, output);
  } catch (error) {
    if (!(error instanceof ResponseError)) throw error;
    return { failure: `the updates ${error.message}. Check that /var/tmp is writable` };
  }
}

/** @module Reports the pending security updates of a host. */
import type { SecurityUpdates } from "../../resources/index.ts";
import type { CheckResults, HealthFinding } from "./finding.ts";

/** Debian's security lists expire after the same time. */
const maxListsDays = 7;

const check = "security_update";

export const patchRemedy = "Run conn3x//patch in a procedure";

/**
 * @param manager the name of the package manager, if it is supported
 * @param listsAge the age of the package lists in seconds
 */
export function checkUpdates(
  manager: string | undefined,
  updates: SecurityUpdates | undefined,
  listsAge = 0,
): CheckResults {
  if (manager === undefined) return [{ check, reason: "no supported package manager was found" }];
  if (updates === undefined) return [{ check, reason: `${manager} has no package lists. Download them` }];
  const { upgrades, blocked = new Map<string, string>(), failure } = updates;
  const findings = [
    ...upgrades.map(
      ({ name, from, to }): HealthFinding => ({
        check,
        name,
        detail: from === undefined ? to : `${from} -> ${to}`,
        remedy: patchRemedy,
      }),
    ),
    ...[...blocked].map(
      ([name, detail]): HealthFinding => ({ check, name, detail, remedy: "Release the hold or conflict" }),
    ),
  ];
  const isUnclassified = !updates.isSecurityOnly && findings.length > 0;
  const reasons = [
    failure !== undefined && `${manager} has failed: ${failure}`,
    updates.lacksSecuritySource && "the package lists include no security repository",
    updates.isReleaseLocked &&
      'the repositories are locked to one release of Amazon Linux. Write "latest" to /etc/dnf/vars/releasever',
    isUnclassified && `updates are pending, but ${manager} does not identify those for security`,
    listsAge > maxListsDays * 86_400 &&
      `the package lists are over ${maxListsDays} days old. ${describeRefresh(manager, updates)}`,
  ];
  return [
    ...(isUnclassified ? [] : findings),
    ...reasons.flatMap((reason): CheckResults => (reason ? [{ check, reason }] : [])),
  ];
}

/**
 * apt leaves no record of a successful update if the repository is unchanged: the lists keep their times, and its caches
 * and directories also change after a failed update. Without the option, apt-get succeeds although a server is unreachable.
 */
const describeRefresh = (manager: string, { listsStamp }: SecurityUpdates): string =>
  manager === "apt"
    ? `Run apt-get update -o APT::Update::Error-Mode=any && touch ${listsStamp}`
    : "Update them";

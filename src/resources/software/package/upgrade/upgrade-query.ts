/**
 * @module Queries the upgrades that are available on a host, or the installed versions of the packages in a planned upgrade.
 *
 * A plan must not change the host, but outdated package lists would hide upgrades. The query therefore downloads such
 * lists to a temporary directory, and the apply updates the host's own lists.
 */
import {
  definiteValue,
  isPlanRead,
  lines,
  type Planned,
  type ReadPurpose,
  ResponseError,
  raw,
  type Script,
  type Stored,
  script,
} from "../../../framework/index.ts";
import type { InstalledPackageSnapshot, PackageManager, UpgradeScope } from "../shared/package-manager.ts";
import { getListsAge } from "../shared/package-operation.ts";
import { tryWithLock } from "../shared/retry-while-locked.ts";
import type { UpgradeSettings } from "../shared/shared-settings.ts";
import { defineFreshnessCheck, parseEffect, toCasePatterns } from "../shared/transaction.ts";
import skipBlockedLibrary from "./skip-blocked.sh";
import { formatEntries, parseEntries, recheckEntry, type UpgradeEntry } from "./upgrade-entry.ts";

/** The result of {@link queryUpgrade}. */
export interface UpgradeFacts {
  /** The changes that an upgrade would make now. It is unset if they were not queried, or if the simulation failed. */
  readonly available?: readonly string[];
  /** The package manager's error message if the simulation failed. */
  readonly failure?: string;
  /** The package manager's error message if the package lists are outdated and could not be downloaded. */
  readonly listFailure?: string;
  /** Whether no upgrade of the named packages was found, but a list that may contain one could not be downloaded. */
  readonly isInconclusive?: boolean;
  /** The packages that cannot be upgraded, each with the package manager's reason. */
  readonly blocked?: ReadonlyMap<string, string>;
  readonly lacksSecuritySource?: boolean;
  /** Whether the repositories are locked to a release that receives no updates, as on Amazon Linux 2023. */
  readonly isReleaseLocked?: boolean;
  /** The state of the packages in the planned upgrade. It is only queried during an apply. */
  readonly installed?: InstalledPackageSnapshot["packages"];
}

/** The timeout of the query in seconds. It includes the download of the package lists. */
export const upgradeQueryTimeout = 600;

/**
 * Returns the script that a read needs for an upgrade, or undefined if it needs none. An apply only lists the available
 * upgrades if the plan could not.
 *
 * @param missing the packages to install along with the upgrade
 */
export function queryUpgrade(
  manager: PackageManager,
  settings: Planned<UpgradeSettings>,
  purpose: ReadPurpose,
  scope: UpgradeScope,
  missing: readonly string[] = [],
): Script | undefined {
  const planned = definiteValue(settings.package_changes);
  const isUndecided = planned === undefined && (isPlanRead(purpose) || purpose === "act");
  if (purpose === "refresh" || isUndecided)
    return queryAvailable(manager, getListsAge(settings), scope, missing);
  const names = [...new Set(parseEntries(planned ?? []).map(({ name }) => name))];
  if (names.length === 0 || (purpose !== "act" && purpose !== "verify")) return undefined;
  return script`echo upgrade-installed ${names}
${manager.queryInstalled(names)}
echo upgrade-end`;
}

/** Returns a script that lists the available upgrades. If `listsAge` is undefined, it uses the host's lists, however old. */
export function queryAvailable(
  manager: PackageManager,
  listsAge: number | undefined,
  scope: UpgradeScope,
  missing: readonly string[],
): Script {
  const { prepare = raw(""), fetchTemporaryLists, listSources, simulate } = manager.upgrades;
  const packages = missing.map((name) => ({ name }));
  const upgrade =
    "names" in scope
      ? script`c3x_simulate_names() {
${simulate(scope)}
}
c3x_skip_blocked c3x_simulate_names ${scope.names}`
      : simulate(scope);
  const simulations = [
    ...("names" in scope && scope.names.length === 0 ? [] : [upgrade]),
    ...(missing.length === 0
      ? []
      : [
          manager.transaction({
            verb: "install",
            packages,
            overridesHold: false,
            preferences: "names" in scope ? scope.preferences : undefined,
          }).simulate,
        ]),
  ];
  const sources =
    "names" in scope && scope.names.length > 0
      ? script`echo source; { ${listSources?.(scope.names) ?? raw(":")}; } | sed 's/^/source	/'`
      : raw("");
  const fetch =
    listsAge === undefined
      ? raw("")
      : script`${defineFreshnessCheck(manager.lists, listsAge)}
c3x_fetch() {
${fetchTemporaryLists}
}
c3x_is_fresh || c3x_fetch 2>"$c3x_tmp/error" || { echo list-failure; sed 's/^/list-failure	/' "$c3x_tmp/error"; ${sources}
}`;
  return script`echo upgrade-available
(
c3x_tmp=$(mktemp -d /var/tmp/conn3x-upgrade.XXXXXX) || exit
trap 'rm -rf "$c3x_tmp"' EXIT
trap 'exit 1' HUP INT PIPE TERM
c3x_plans=yes c3x_holds=
${tryWithLock({ lockTimeout: 0 }, manager.lock)}
${manager.functions}
c3x_is_excluded() { case "$1" in ${toCasePatterns("exclude" in scope ? scope.exclude : [])}) ;; *) return 1 ;; esac; }
${raw(skipBlockedLibrary)}
${prepare}
${fetch}
${lines(
  simulations.map(
    (body) => script`c3x_simulate() {
${body}
}
c3x_simulate 2>"$c3x_tmp/error" || { echo failure; sed 's/^/failure	/' "$c3x_tmp/error"; }`,
  ),
)}
echo upgrade-end
)`;
}

const sectionPattern = /^upgrade-(available|installed)(.*)\n([\s\S]*?)^upgrade-end\n/m;

/**
 * Parses the output of {@link queryUpgrade}.
 *
 * @throws ResponseError if the output is incomplete or malformed
 */
export function parseUpgrade(manager: PackageManager, output: string): UpgradeFacts {
  const [, type, names = "", body = ""] = sectionPattern.exec(output) ?? [];
  if (type === undefined)
    throw new ResponseError("could not be read, because the query for upgrades did not finish");
  if (type === "installed") return { installed: manager.parse(body, names.trim().split(" ")).packages };
  const rows = body.split("\n").map((line) => line.split("\t"));
  const getMessage = (label: string) => {
    const found = rows.filter(([word]) => word === label);
    return found.length === 0
      ? undefined
      : found
          .map((row) => row.slice(1).join(" "))
          .join("\n")
          .trim();
  };
  const [failure, listFailure] = [getMessage("failure"), getMessage("list-failure")];
  const effects = rows.flatMap(parseEffect);
  // The failure of another repository does not matter. Without known sources, the empty string matches any failure.
  const sources = getMessage("source")?.split("\n") ?? [];
  const isInconclusive = effects.length === 0 && sources.some((url) => listFailure?.includes(url));
  // A package that cannot be upgraded alone may still be upgraded as a dependency of a later one.
  const blocked = rows
    .filter(([word, name]) => word === "blocked" && !effects.some((effect) => effect.name === name))
    .map(([, name = "", ...reason]) => [name, reason.join(" ").trim()] as const);
  return {
    ...(failure === undefined ? { available: formatEntries(effects) } : { failure }),
    ...(blocked.length > 0 && { blocked: new Map(blocked) }),
    ...(listFailure !== undefined && { listFailure, isInconclusive }),
    lacksSecuritySource: getMessage("no-security-source") !== undefined,
    isReleaseLocked: getMessage("locked-release") !== undefined,
  };
}

/** Returns the changes that an upgrade would make now, or undefined if they are not known. */
export const listAvailableChanges = (facts: UpgradeFacts | undefined): readonly string[] | undefined =>
  facts?.available;

/** Checks whether a planned installation or upgrade is still necessary. A package that was removed meanwhile stays absent. */
export function isOutstanding({ action, name, to }: UpgradeEntry, { installed }: UpgradeFacts = {}): boolean {
  if (to === undefined) return false;
  const found = installed?.get(name);
  return found === undefined || (found.version === null ? action === "install" : found.version !== to);
}

/**
 * Returns the value of `pending_changes`. After an apply, only the planned changes count, so that a version that has
 * appeared since the plan does not fail the step.
 */
export function listPendingChanges(
  { package_changes }: Stored<UpgradeSettings>,
  facts: UpgradeFacts | undefined,
): readonly string[] {
  if (facts?.isInconclusive) return [recheckEntry];
  if (facts?.installed === undefined) return facts?.available ?? [];
  return (package_changes ?? []).filter((text) =>
    parseEntries([text]).some((entry) => isOutstanding(entry, facts)),
  );
}

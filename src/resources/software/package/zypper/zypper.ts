/** @module Implements the package manager interface for SUSE. See zypper(8), which also lists the exit codes. */

import { lines, raw, script } from "../../../framework/index.ts";
import {
  formatVersionedName,
  joinWords,
  type PackageChange,
  type PackageManager,
  type PackageTransactionScripts,
  stripArchitecture,
} from "../shared/package-manager.ts";
import {
  type AvailablePackage,
  convertRpmArguments,
  parseRpm,
  parseRpmDetails,
  queryProviders,
  queryRpm,
  toRpmName,
} from "../shared/rpm.ts";
import upgradeLibrary from "./upgrade.sh";
import zypperLibrary from "./zypper.sh";

/** A `zypper search` command that neither writes to the host nor takes the lock. */
const search = script`ZYPP_LOGFILE=/dev/null ZYPP_READONLY_HACK=1 zypper --non-interactive --quiet --no-refresh search -t package`;

export const zypper: PackageManager = {
  name: "zypper",
  enforcesHolds: true,
  queryInstalled: (names) =>
    lines([
      queryRpm(names),
      script`echo locks`,
      script`sed -n 's/^solvable_name:[[:blank:]]*//p' /etc/zypp/locks 2>/dev/null; :`,
      script`echo automatic`,
      script`cat ${autoInstalledPath} 2>/dev/null; :`,
    ]),
  parse(output, names) {
    const [locks = "", automatic = ""] = output.slice(output.indexOf("\nlocks\n") + 1).split("\nautomatic\n");
    const [held, others] = [new Set(locks.split("\n")), new Set(automatic.split("\n"))];
    const marks = (name: string) => ({ held: held.has(name), automatic: others.has(name) });
    return { interrupted: false, packages: parseRpm(output, names, marks) };
  },
  queryDetails: (names, available) =>
    lines([
      queryProviders(names),
      script`echo available`,
      ...(available
        ? [
            script`zypper --non-interactive --quiet --no-refresh search -s --match-exact -t package -- ${names.map(stripArchitecture)} 2>/dev/null; echo listed`,
          ]
        : []),
      script`echo end`,
    ]),
  parseDetails: (output, inventory) => parseRpmDetails(output, inventory, parseListing),
  allNames: script`${search} | cut -s -d '|' -f 2`,
  // Status 7 means that another process holds the lock. 102 and 103 mean success with a recommendation to reboot or to
  // restart zypper. 106 means that an unreachable repository was skipped.
  lock: {
    locked: raw("'7 '*"),
    succeeded: raw("'0 '* | '102 '* | '103 '* | '106 '*"),
    errorFilter: script`sed -n -e "s/&apos;/'/g" -e 's/.*<message type="error">\(.*\)<.message>.*/\1/p' -e '/<description>/,/<.description>/{s/<.*description>//;p;}' | grep .`,
  },
  functions: raw(zypperLibrary),
  lists: {
    stamp: "/var/cache/zypp/.conn3x-refreshed",
    indexes: ["/var/cache/zypp/raw/*/repodata/repomd.xml"],
    sources: raw("/etc/zypp/repos.d /etc/zypp/repos.d/*"),
    refresh: script`c3x_zypper refresh || return
case "$c3x_status $c3x_out" in '106 '* | *Warning* | *Skipping* | *'Could not refresh'* | *Error*) c3x_print_output "$c3x_out"; return 1 ;; esac`,
    retryableErrors: raw(
      "*'No provider of'* | *'not found in package names'* | *'not found on medium'* | *'Failed to provide'* | *'Preloading: '*'returned error'*",
    ),
  },
  transaction: buildTransaction,
  hold: (names) => script`c3x_zypper addlock -- ${names.map(stripArchitecture)}`,
  unhold: (names) => script`c3x_zypper removelock -- ${names.map(stripArchitecture)}`,
  markManual: (names) =>
    script`c3x_try sed -i ${names.flatMap((name) => ["-e", `/^${stripArchitecture(name).replace(/[.]/g, "\\.")}$/d`])} ${autoInstalledPath}`,
  upgrades: {
    supportsSecurityOnly: true,
    prepare: raw(upgradeLibrary),
    fetchTemporaryLists: raw("c3x_fetch_temporary_lists"),
    simulate: (scope) =>
      "names" in scope
        ? script`${convertRpmArguments}
${raw(scope.overridesHold ? "c3x_ignore_locks" : "")}
c3x_dry_run update --dry-run --auto-agree-with-licenses -- "$@"`
        : script`c3x_simulate_upgrade ${scope.securityOnly ? ["patch", "--category", "security"] : ["update"]}`,
    markAutomatic: (names) => script`for p in ${names.map(stripArchitecture)}; do
  grep -Fqsx -e "$p" ${autoInstalledPath} || printf '%s\n' "$p" >>${autoInstalledPath}
done`,
  },
};

/** The file in which zypper lists the automatically installed packages, one per line. */
const autoInstalledPath = "/var/lib/zypp/AutoInstalled";

/**
 * Builds the scripts that install or remove packages. A package lock (`zypper addlock`) blocks even an explicit
 * request, so a plan cannot simulate that change. `--force-resolution` is only used if the dry run showed that other
 * packages must be removed and the step allows it.
 */
function buildTransaction({
  verb,
  packages,
  overridesHold,
  path,
  reinstalls,
}: PackageChange): PackageTransactionScripts {
  const versions = (name: string) =>
    script`${search} -s --match-exact -- ${stripArchitecture(name)} | cut -s -d '|' -f 4`;
  const wanted = packages.map(({ name, version }) =>
    formatVersionedName(toRpmName(name), version, versions(name)),
  );
  // apt and dnf do not require a signature on a local file either.
  const targets = path
    ? script`--allow-unsigned-rpm${raw(reinstalls ? " --force" : "")} -- ${path}`
    : script`-- ${joinWords(wanted)}`;
  const words =
    verb === "install"
      ? script`--oldpackage --auto-agree-with-licenses ${targets}`
      : script`-- ${packages.map(({ name }) => toRpmName(name))}`;
  const word = raw(verb === "install" ? "install" : "remove");
  const resolving = verb === "install" ? raw(" --force-resolution") : raw("");
  return {
    simulate: script`${raw(overridesHold ? '[ -z "$c3x_plans" ] || return 0' : "")}
c3x_dry_run ${word} --dry-run${resolving} ${words}`,
    // --quiet would hide the output of scriptlets and the warnings of rpm.
    apply: script`if [ -n "$c3x_removes" ]; then set --${resolving}; else set --; fi
c3x_try zypper --non-interactive ${word} "$@" ${words}`,
  };
}

/**
 * Parses the table of `zypper search -s`. A row such as `i+ | nginx | package | 1.21.5-150400.1.8 | x86_64 | Main
 * Repository` contains the status, name, type, version, architecture and repository.
 */
const parseListing = (listed: string): readonly AvailablePackage[] =>
  listed.split("\n").flatMap((line) => {
    const [, name, type, version, architecture, repository] = line.split("|").map((cell) => cell.trim());
    // An installed package that is not in any repository cannot be installed again.
    const isOffer = type === "package" && repository !== "(System Packages)";
    return isOffer ? [{ name: name!, architecture: architecture!, version: version! }] : [];
  });

/**
 * @module Implements the package manager interface for Fedora, RHEL and their derivatives. See dnf(8), yum(8) and
 * dnf-versionlock(8).
 */

import { lines, raw, type Script, script } from "../../../framework/index.ts";
import {
  type InstalledPackageSnapshot,
  type PackageChange,
  type PackageManager,
  type PackageSpec,
  type PackageState,
  type PackageTransactionScripts,
  stripArchitecture,
} from "../shared/package-manager.ts";
import {
  type AvailablePackage,
  parseRpm,
  parseRpmDetails,
  queryProviders,
  queryRpm,
  toRpmName,
} from "../shared/rpm.ts";
import dnfLibrary from "./dnf.sh";
import parseSimulationLibrary from "./parse-simulation.sh";
import { createUpgradeScripts } from "./upgrade.ts";

/** A script that sets `$c3x_dnf5` if the command is dnf 5. `dnf --version` would have to start Python with dnf 4. */
const detectVersion = script`# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
if [ /usr/bin/dnf -ef /usr/bin/dnf5 ]; then c3x_dnf5=yes; else c3x_dnf5=; fi`;

/** A script that prints the versionlock entries. dnf 5 ignores those that dnf 4 has left behind. */
const printLocks = script`${detectVersion}
if [ -n "$c3x_dnf5" ]; then cat /etc/dnf/versionlock.toml
else cat /etc/yum/pluginconf.d/versionlock.list /etc/dnf/plugins/versionlock.list; fi 2>/dev/null; :`;

/** Returns a `dnf repoquery` command that prints tab-separated fields. dnf 5 does not translate `\t`. */
const queryFields = (options: readonly string[], ...fields: readonly string[]): Script =>
  script`c3x_query_dnf -q repoquery ${options} --qf ${`${fields.map((name) => `%{${name}}`).join("\t")}\\n`}`;

/**
 * Scripts that list the available packages as `NAME<tab>ARCHITECTURE<tab>VERSION`. yum 3 has no built-in `repoquery`,
 * and `yum list` wraps a row if a column is too narrow, so the wrapped lines are joined.
 *
 * @param words the package names as shell words, with or without a version
 */
const availableQueries: Readonly<Record<"dnf" | "yum", (words: Script) => Script>> = {
  dnf: (words) => script`${queryFields(["--available"], "name", "arch", "evr")} ${words} 2>/dev/null`,
  yum: (words) => script`yum -q --showduplicates list available ${words} 2>/dev/null |
  sed -n -e ':a' -e '$!{N;s/\n\([[:blank:]]\)/\1/;ta' -e '}' -e 'P;D' |
  awk 'NF == 3 { n = $1; sub(/\.[^.]*$/, "", n); a = $1; sub(/.*\./, "", a); print n "\t" a "\t" $2 }'`,
};

/** Creates the package manager implementation for dnf or yum. */
export const createDnfManager = (tool: "dnf" | "yum"): PackageManager => {
  const program = raw(tool);
  const versionlock = (verb: "add" | "delete", names: readonly string[]): Script =>
    script`${program} -q versionlock --help >/dev/null 2>&1 || { echo 'holding a package requires the versionlock plugin for ${program}. Install it in an earlier step.' >&2; exit 1; }
c3x_dnf versionlock ${verb} ${names.map(toRpmName)}`;
  const library = lines([script`c3x_tool=${program}`, detectVersion, raw(dnfLibrary)]);
  return {
    name: tool,
    enforcesHolds: true,
    needsDetailsForAutomatic: true,
    ...(tool === "dnf" && { allNames: queryFields(["-C", "--available"], "name") }),
    queryInstalled: (names) => lines([queryRpm(names), script`echo locks`, printLocks]),
    parse(output, names) {
      const held = parseHeldNames(output.slice(output.indexOf("\nlocks\n") + 1));
      return { interrupted: false, packages: parseRpm(output, names, (name) => ({ held: held.has(name) })) };
    },
    queryDetails: (names, available) =>
      lines([
        library,
        queryProviders(names),
        script`echo reasons`,
        installReasonQueries[tool],
        script`echo available`,
        ...(available ? [availableQueries[tool](script`${names.map(toRpmName)}`), script`echo listed`] : []),
        script`echo end`,
      ]),
    parseDetails: (output, inventory) =>
      applyInstallReasons(output, parseRpmDetails(output, inventory, parseListing)),
    // dnf and yum run with `exit_on_lock`, so that they fail with one of these messages instead of waiting indefinitely
    // for the lock.
    lock: {
      locked: raw(
        "'200 '* | *'exit_on_lock'* | *'holding the yum lock'* | *'.rpm.lock'* | *'Failed to obtain rpm transaction lock'*",
      ),
      // A successful dry run with `--assumeno` exits with an error, so treat its "aborted" messages as success too.
      succeeded: raw("'0 '* | *'Operation aborted'* | *'Exiting on user command'*"),
    },
    functions: lines([library, raw(parseSimulationLibrary)]),
    lists: {
      // Conn3x touches this file after each successful metadata refresh, and uses it to check the age of the cache.
      stamp: "/var/cache/dnf/.conn3x-refreshed",
      indexes: [
        "/var/cache/dnf/*/repodata/repomd.xml /var/cache/libdnf5/*/repodata/repomd.xml",
        "/var/cache/yum/*/*/*/repomd.xml",
      ],
      sources: raw("/etc/yum.repos.d /etc/yum.repos.d/*"),
      refresh: script`c3x_run_dnf -q -y clean expire-cache >/dev/null 2>&1
c3x_dnf -q --setopt=skip_if_unavailable=0 makecache || { c3x_dnf -q makecache; return 1; }
case "$c3x_out" in *Error:* | *'Failed to '* | *'Cannot download'*) c3x_print_output "$c3x_out"; return 1 ;; esac`,
      retryableErrors: raw(
        "*'Unable to find a match'* | *'No match for argument'* | *'No package '* | *'Cannot download'* | *'No more mirrors'*",
      ),
    },
    transaction: (change) => buildTransaction(tool, change),
    // Delete any existing versionlock entry first. Otherwise, the previously locked version would remain allowed.
    hold: (names) => script`(${versionlock("delete", names)}) >/dev/null 2>&1
${versionlock("add", names)}`,
    unhold: (names) => versionlock("delete", names),
    markManual: (names) =>
      tool === "dnf"
        ? script`if [ -n "$c3x_dnf5" ]; then set -- user; else set -- install; fi
c3x_dnf mark "$1" ${names.map(toRpmName)}`
        : script`c3x_try yumdb set reason user ${names.map(toRpmName)}`,
    upgrades: createUpgradeScripts(tool),
  };
};

/**
 * Scripts that print why each package was installed, as `NAME<tab>REASON`. They take about a second, so they are not
 * part of the initial package query.
 */
const installReasonQueries: Readonly<Record<"dnf" | "yum", Script>> = {
  dnf: script`${queryFields(["-C", "--installed"], "name", "reason")} 2>/dev/null`,
  yum: raw(
    'yumdb get reason 2>/dev/null | awk \'/^[^ ]/ { n = $1 } / reason = dep/ { sub(/-[^-]*-[^-]*$/, "", n); print n "\\tdep" }\'',
  ),
};

/**
 * Marks packages as automatically installed according to their install reasons. The relevant reasons are `dep` and
 * `weak` in dnf 4, and `Dependency` and `Weak Dependency` in dnf 5.
 */
function applyInstallReasons(output: string, inventory: InstalledPackageSnapshot): InstalledPackageSnapshot {
  const reported = /^reasons\n([\s\S]*?)^available$/m.exec(output)?.[1] ?? "";
  if (reported === "") return inventory;
  const automatic = new Set(
    reported.split("\n").flatMap((line) => /^(\S+)\t(?:dep|weak)/i.exec(line)?.[1] ?? []),
  );
  const isAutomatic = (name: string, { state, providers }: PackageState) =>
    state === "installed"
      ? automatic.has(stripArchitecture(name))
      : providers.length > 0 && providers.every((one) => automatic.has(one));
  return {
    ...inventory,
    packages: new Map(
      [...inventory.packages].map(([name, one]) => [name, { ...one, automatic: isAutomatic(name, one) }]),
    ),
  };
}

/**
 * Scripts that print the available packages that match or provide the name in `$p`. They are used only as a fallback,
 * because they take up to two seconds per name.
 */
const fallbackQueries: Readonly<Record<"dnf" | "yum", Script>> = {
  dnf: raw(
    'c3x_query_dnf -q repoquery --available --whatprovides "$p" 2>/dev/null; c3x_query_dnf -q repoquery --available "$p" 2>/dev/null',
  ),
  yum: raw('yum -q list available "$p" 2>/dev/null; yum -q provides "$p" 2>/dev/null'),
};

/**
 * Builds the scripts for a package change. A removal also removes dependent packages, but keeps dependencies that are
 * no longer needed. `dnf install` can downgrade a package, whereas yum needs the `downgrade` command.
 */
function buildTransaction(
  tool: "dnf" | "yum",
  { verb, packages, overridesHold, path, reinstalls }: PackageChange,
): PackageTransactionScripts {
  const specs = packages.map(formatPackageSpec);
  const dryRun = overridesHold ? script`c3x_dry_run \${c3x_plans:+"$c3x_ignore_holds"}` : script`c3x_dry_run`;
  const simulate = (words: Script) => script`${dryRun} ${words} || return
printf '%s\n' "$c3x_out" | c3x_parse_simulation`;
  if (verb !== "install") {
    const words = script`--setopt=clean_requirements_on_remove=0 remove ${packages.map(({ name }) => toRpmName(name))}`;
    return { simulate: simulate(words), apply: script`c3x_dnf ${words}` };
  }
  const isExact = tool === "yum" && !reinstalls && packages.some(({ version }) => version !== undefined);
  const install = raw(reinstalls ? "reinstall" : "install");
  const targets = path ? [path] : specs;
  const erasing = tool === "dnf" ? raw(" --allowerasing") : raw("");
  return {
    ...(!path && { checkNames: checkPackageNames(tool, specs) }),
    simulate: simulate(script`${install}${erasing} ${targets}`),
    apply: lines([
      script`if [ -n "$c3x_removes" ]; then set --${erasing}; else set --; fi`,
      isExact
        ? script`# shellcheck disable=SC2015 # A downgrade is needed if the installation fails or leaves another version.
c3x_dnf install ${targets} && rpm -q -- ${specs.map(withoutEpoch)} >/dev/null || c3x_dnf downgrade ${targets}`
        : script`c3x_dnf ${install} "$@" ${targets}`,
    ]),
  };
}

/**
 * Returns a script that fails if a package is neither installed nor available in a repository. For speed, it looks up
 * all names with one command, and only checks them individually if they are not found.
 */
const checkPackageNames = (tool: "dnf" | "yum", specs: readonly string[]): Script => script`set --
for p in ${specs}; do rpm -q -- "$p" >/dev/null 2>&1 || set -- "$@" "$p"; done
if [ $# -gt 0 ]; then
  c3x_known=$(${availableQueries[tool](raw('"$@"'))} |
    awk -F '\t' 'NF == 3 { sub(/^0:/, "", $3); print $1; print $1 "." $2; print $1 "-" $3; print $1 "-" $3 "." $2 }')
fi
for p in "$@"; do
  if ! printf '%s\n' "$c3x_known" | grep -Fqx -e "$p" && [ -z "$(${fallbackQueries[tool]})" ]; then
    echo "the host's package lists do not contain $p" >&2; return 1
  fi
done`;

/** Formats a package as an RPM package specification, such as `nginx-1:1.24.0-1.el9.x86_64`. */
function formatPackageSpec({ name, version }: PackageSpec): string {
  const [plain, architecture] = name.split(":");
  return [
    version === undefined ? plain : `${plain}-${version}`,
    ...(architecture ? [architecture] : []),
  ].join(".");
}

const withoutEpoch = (spec: string): string => spec.replace(/-\d+:/, "-");

/**
 * Parses the names of the held packages from the versionlock files. The entries look like `nginx-1:1.24.0-1.el9.*` (dnf
 * 4), `1:nginx-1.24.0-1.el7.*` (yum) or `name = "nginx"` (dnf 5). An entry with `!` at its start or in its comparator
 * excludes a version and is not a hold.
 */
function parseHeldNames(text: string): ReadonlySet<string> {
  const entries = text.split("[[packages]]").filter((entry) => !entry.includes('"!="'));
  const rows = entries.flatMap((entry) => entry.split("\n"));
  const names = rows.flatMap((line) => {
    const toml = /^name\s*=\s*"([^"]+)"/.exec(line)?.[1];
    const listed = /^(?:\d+:)?([^!#\s][^\s]*)-(?:\d+:)?[^-\s]+-[^-\s]+$/.exec(line)?.[1];
    return toml ?? listed ?? [];
  });
  return new Set(names);
}

/** Parses lines of the form `NAME<tab>ARCHITECTURE<tab>VERSION`. */
const parseListing = (listed: string): readonly AvailablePackage[] =>
  listed.split("\n").flatMap((line) => {
    const [name, architecture, version, ...more] = line.split("\t");
    if (version === undefined || more.length > 0) return [];
    return [{ name: name!, architecture: architecture!, version: version.replace(/^0:/, "") }];
  });

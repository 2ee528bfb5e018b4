/**
 * @module Implements the package manager interface for Alpine's apk. See apk(8) and apk-world(5). Each line of apk's
 * database starts with a letter that identifies the field.
 */

import { lines, ResponseError, raw, type Script, script } from "../../../framework/index.ts";
import {
  absentPackage,
  type InstalledPackageSnapshot,
  type PackageChange,
  type PackageManager,
  type PackageSpec,
  type PackageState,
  type PackageTransactionScripts,
} from "../shared/package-manager.ts";
import apkLibrary from "./apk.sh";

export const apk: PackageManager = {
  name: "apk",
  /**
   * Prints the name, version, provided names and error flags of each installed package. It then prints
   * `/etc/apk/world`, which lists the explicitly installed packages.
   */
  queryInstalled: () => script`for f in /lib/apk/db/installed /usr/lib/apk/db/installed; do
  if [ -r "$f" ]; then echo installed; grep -E '^([PVpf]:|$)' "$f"; break; fi
done
echo world
cat /etc/apk/world
echo end`,
  parse: parseInstalled,
  queryDetails: (names, available) =>
    lines([...(available ? [script`apk policy ${names} 2>/dev/null; echo listed`] : []), script`echo end`]),
  parseDetails,
  lock: { locked: raw("*'Unable to lock database'*") },
  functions: raw(apkLibrary),
  repair: script`c3x_apk fix`,
  lists: {
    stamp: "/var/cache/apk/.conn3x-refreshed",
    indexes: ["/var/cache/apk/APKINDEX.* /etc/apk/cache/APKINDEX.*"],
    sources: raw("/etc/apk/repositories /etc/apk/repositories.d /etc/apk/repositories.d/*"),
    // `apk update` can succeed even if it fails to fetch an index, so also check its summary line, such as `2
    // unavailable, 0 stale; 5000 distinct packages available`.
    refresh: script`c3x_apk update || return
case "$c3x_out" in
  *ERROR:* | *[1-9]' unavailable'* | *[1-9]' stale'* | *'errors;'*) c3x_print_output "$c3x_out"; return 1 ;;
  *WARNING:*) c3x_print_output "$c3x_out" ;;
esac`,
    retryableErrors: raw(
      "*'no such package'* | *'unable to select packages'* | *'package mentioned in index not found'* | *'404'*",
    ),
  },
  transaction: buildTransaction,
  hold: (names) =>
    script`for p in ${names}; do
  v=$(apk list --installed "$p" 2>/dev/null | sed -n 's/^\([^ ]*\) .*/\1/p' | head -n 1)
  [ -n "$v" ] || { echo "cannot hold $p because it is not installed" >&2; exit 1; }
  c3x_apk add "$p=\${v#"$p"-}" || exit
done`,
  unhold: (names) => script`c3x_apk add ${names}`,
  // `apk add` records the package in `/etc/apk/world`, which marks it as manually installed.
  markManual: (names) => script`c3x_apk add ${names}`,
  upgrades: {
    supportsSecurityOnly: false,
    fetchTemporaryLists: script`apk() { command apk --cache-dir "$c3x_tmp" "$@"; }
c3x_apk update`,
    simulate: (scope) =>
      "names" in scope
        ? simulate(raw('upgrade "$@"'))
        : script`set --
for p in $(apk info 2>/dev/null); do ! c3x_is_excluded "$p" || set -- "$@" "$p"; done
[ $# = 0 ] || set -- --ignore "$@"
${simulate(raw('upgrade "$@"'))}`,
    // A request for an exact version would add the package to `world`. The comparison with the plan checks the versions.
    transaction(upgraded, requested) {
      const commands = [
        ...(upgraded.length === 0 ? [] : [script`upgrade ${upgraded}`]),
        ...(requested.length === 0 ? [] : [script`add ${requested}`]),
      ];
      return {
        simulate: lines([raw(":"), ...commands.map(simulate)]),
        apply: lines([raw(":"), ...commands.map((words) => script`c3x_apk ${words} || return`)]),
      };
    },
  },
};

/** Returns a script that simulates an upgrade or installation. apk only removes packages that are no longer needed. */
const simulate = (words: Script): Script => script`c3x_dry_run ${words} >/dev/null || return
printf '%s\n' "$c3x_out" | c3x_parse_simulation clean`;

/**
 * Builds the scripts for a package change. apk always removes dependencies that are no longer needed, but removes
 * dependent packages only with `--rdepends`. Without that option, it keeps a package that others depend on and still
 * exits with status 0. It resolves a conflict only by removing packages that are not in `world`.
 */
function buildTransaction({ verb, packages }: PackageChange): PackageTransactionScripts {
  const names = packages.map(({ name }) => name);
  if (verb === "install") {
    return {
      simulate: script`c3x_dry_run add ${packages.map(formatConstraint)} >/dev/null || return
printf '%s\n' "$c3x_out" | c3x_parse_simulation remove`,
      apply: script`c3x_apk add ${packages.map(formatConstraint)} || return
${unpinVersions(packages)}`,
    };
  }
  const purge = raw(verb === "purge" ? " --purge" : "");
  return {
    simulate: script`c3x_dry_run del ${names} >/dev/null || return
case "$c3x_out" in
  *'not removed due to'*)
    c3x_dry_run del --rdepends ${names} >/dev/null || return
    printf '%s\n' "$c3x_out" | c3x_parse_simulation remove ;;
  *) printf '%s\n' "$c3x_out" | c3x_parse_simulation clean ;;
esac`,
    apply: script`if [ -n "$c3x_removes" ]; then set -- --rdepends; else set --; fi
c3x_apk del${purge} "$@" ${names}`,
  };
}

/** Formats a package as an apk constraint, such as `nginx=1.24.0-r1`. A version prefix becomes `nginx=~1.24`. */
function formatConstraint({ name, version }: PackageSpec): string {
  if (version === undefined) return name;
  return version.endsWith("*") ? `${name}=~${version.replace(/[.\-_]?\*$/, "")}` : `${name}=${version}`;
}

/**
 * Returns a script that removes version constraints from apk's `world` file after an installation. A constraint would
 * block future upgrades, which should happen only if `hold` is set.
 */
function unpinVersions(wanted: readonly PackageSpec[]): Script {
  const names = wanted.filter(({ version }) => version !== undefined).map(({ name }) => name);
  return names.length === 0 ? raw(":") : script`c3x_apk add ${names}`;
}

function parseInstalled(output: string, names: readonly string[]): InstalledPackageSnapshot {
  const parts = /^installed\n([\s\S]*?)^world\n([\s\S]*?)^end$/m.exec(output);
  if (parts === null) throw new ResponseError("apk did not list the installed packages");
  const stanzas = parts[1]!.split("\n\n").map(parseStanza);
  const world = parts[2]!.split(/\s+/);
  return {
    interrupted: stanzas.some(({ isBroken }) => isBroken),
    packages: new Map(names.map((name) => [name, getPackageState(name, stanzas, world)])),
  };
}

interface ApkDatabaseRecord {
  readonly name: string | undefined;
  readonly version: string | undefined;
  readonly provides: readonly string[];
  readonly isBroken: boolean;
}

function parseStanza(text: string): ApkDatabaseRecord {
  const line = (letter: string) => new RegExp(`^${letter}:(.*)$`, "m").exec(text)?.[1];
  const provides = (line("p") ?? "").split(" ").map((entry) => entry.replace(/[=<>~].*/, ""));
  return { name: line("P"), version: line("V"), provides, isBroken: /[fs]/.test(line("f") ?? "") };
}

function getPackageState(
  name: string,
  stanzas: readonly ApkDatabaseRecord[],
  world: readonly string[],
): PackageState {
  const own = stanzas.find((one) => one.name === name);
  const held = world.some((entry) => /^[=<>~]/.test(entry.slice(name.length)) && entry.startsWith(name));
  if (own === undefined) {
    const providers = stanzas.filter((one) => one.provides.includes(name)).map((one) => one.name!);
    return {
      ...absentPackage,
      providers,
      ...(providers.length === 0
        ? {}
        : { automatic: ![name, ...providers].some((one) => isInWorld(one, world)) }),
    };
  }
  return {
    state: own.isBroken ? "broken" : "installed",
    version: own.version ?? "",
    held,
    automatic: !isInWorld(name, world),
    providers: [],
  };
}

/**
 * Checks whether `/etc/apk/world` lists the package, ignoring any version constraint or repository tag after the name.
 */
const isInWorld = (name: string, world: readonly string[]): boolean =>
  world.some((entry) => entry.replace(/[=<>~@].*/, "") === name);

/**
 * Parses the output of `apk policy`. Each package starts with a line such as `nginx policy:`. Its versions are indented
 * by two spaces and end with a colon, and the sources of each version are indented by four spaces.
 */
function parseDetails(output: string, inventory: InstalledPackageSnapshot): InstalledPackageSnapshot {
  if (!/^end$/m.test(output)) throw new ResponseError("apk did not list the available packages");
  if (!/^listed$/m.test(output)) return inventory;
  const known = new Map<string, string[]>();
  let version = "";
  let versions: string[] = [];
  for (const line of output.split("\n")) {
    const name = /^(\S+) policy:$/.exec(line)?.[1];
    if (name !== undefined) {
      versions = [];
      known.set(name, versions);
    }
    version = /^ {2}(\S+):$/.exec(line)?.[1] ?? version;
    const source = /^ {4}(\S.*)$/.exec(line)?.[1];
    if (source !== undefined && !source.endsWith("lib/apk/db/installed") && !versions.includes(version))
      versions.push(version);
  }
  const packages = [...inventory.packages].map(([name, state]): [string, PackageState] => {
    const available = known.get(name) ?? [];
    const isMentioned = known.has(name) && available.length === 0;
    return [name, isMentioned ? state : { ...state, available: available.toReversed() }];
  });
  return { ...inventory, packages: new Map(packages) };
}

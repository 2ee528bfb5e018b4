/** @module Builds the queries for dpkg and apt, and parses their output. See dpkg-query(1) and apt-cache(8). */

import {
  lines,
  ResponseError,
  raw,
  registerFragment,
  type Script,
  script,
} from "../../../framework/index.ts";
import {
  absentPackage,
  type InstalledPackageSnapshot,
  type PackageState,
  stripArchitecture,
} from "../shared/package-manager.ts";
import readOnlyLibrary from "./read-only.sh";

/** The shell function `c3x_read_only`, which runs apt commands without updating apt's cache files. */
export const readOnlyFunctions = registerFragment(raw(readOnlyLibrary));

/**
 * Returns a script that queries the state of all packages with a single dpkg-query process. It exits with 1 if some
 * names are unknown, and with 2 if it fails. Each name is also queried without its architecture, because a qualified
 * name does not match an `Architecture: all` package.
 */
export const queryInstalled = (names: readonly string[]): Script =>
  lines([
    // The architecture of the dpkg package is the native one, so dpkg itself only runs if that package has no row.
    script`c3x_r=$(exec dpkg-query -W -f '\${Package}\t\${Architecture}\t\${db:Status-Want}\t\${db:Status-Status}\t\${Version}\n' -- ${[...new Set(["dpkg", ...names.flatMap((name) => [name, stripArchitecture(name)])])]} 2>/dev/null)
c3x_s=$?
i="
$c3x_r" f="
dpkg	"
case $i in *"$f"*) i=\${i#*"$f"}; echo "\${i%%	*}";; *) dpkg --print-architecture; esac`,
    // This detects partly installed packages and pending database updates. `dpkg --audit` is avoided because it checks
    // the files of every package. The same process finds out whether any package provides one of the names.
    script`f=$(exec grep -Es -e '^Status: .*(reinstreq| half-| unpacked| triggers-)' -e ${providesPattern(names)} /var/lib/dpkg/status)
case $?$f in *'Status: '*) i=interrupted ;; 1) i='whole unprovided' ;; *) i=whole ;; esac
for f in /var/lib/dpkg/updates/[0-9]*; do if [ -e "$f" ]; then i=interrupted; fi; done
echo "$i"`,
    script`printf '%s\n' \${c3x_r:+"$c3x_r"} "status $c3x_s"`,
    script`command -v needrestart >/dev/null && echo needrestart`,
    // If dpkg-query has returned only the row of dpkg, no other requested package is installed, so none can be automatic.
    script`case $c3x_r in *'
'*) f=y ;; 'dpkg	'*) f=${names.map(stripArchitecture).includes("dpkg") ? "y" : "n"} ;; *) f=y ;; esac
[ $f = n ] || ${queryAutomatic(names.map(stripArchitecture))}`,
  ]);

/** Returns an extended regular expression for the `Provides` fields that list one of the names (deb-control(5)). */
const providesPattern = (names: readonly string[]): string =>
  `^Provides:(.*,)? *(${names.map((name) => stripArchitecture(name).replace(/[^\w-]/g, ".")).join("|")})([ ,:(]|$)`;

/**
 * Returns a script that prints one line for each automatically installed package, like `apt-mark showauto`. An empty
 * `names` selects all packages.
 */
const queryAutomatic = (names: readonly string[] = []): Script =>
  script`if [ -r ${extendedStates} ]; then awk -v n=${` ${names.join(" ")} `} 'BEGIN { RS = "" } /Auto-Installed: 1/ && (n == "  " || index(n, " " $2 " ")) { print "automatic\t" $2 "\t" $4 }' ${extendedStates}; fi`;

const extendedStates = "/var/lib/apt/extended_states";

/**
 * Parses the list of automatically installed packages into `NAME:ARCHITECTURE` strings. apt lists an
 * `Architecture: all` package under the host's native architecture.
 */
const parseAutomatic = (text: string): ReadonlySet<string> =>
  new Set(
    [...text.matchAll(/^automatic\t(\S+)\t(\S+)$/gm)].map(
      ([, name, architecture]) => `${name}:${architecture}`,
    ),
  );

interface DpkgQueryRow {
  readonly name: string;
  readonly architecture: string;
  readonly want: string;
  readonly status: string;
  readonly version: string;
}

/**
 * Parses the output of {@link queryInstalled}.
 *
 * @throws ResponseError if the output is incomplete or dpkg-query failed
 */
export function parseInstalled(output: string, names: readonly string[]): InstalledPackageSnapshot {
  const [native, integrity, ...rest] = output.split("\n");
  const end = rest.findLastIndex((line) => line.startsWith("status "));
  const rows = rest.slice(0, end).map(parseRow);
  if (native === undefined || !/^(whole( unprovided)?|interrupted)$/.test(integrity ?? "") || end < 0) {
    throw new ResponseError("dpkg did not list the installed packages");
  }
  const automatic = parseAutomatic(rest.slice(end).join("\n"));
  if (!["status 0", "status 1"].includes(rest[end]!)) throw new ResponseError("dpkg-query failed");
  return {
    interrupted: integrity === "interrupted",
    ...(integrity === "whole unprovided" && { hasNoProviders: true }),
    ...(rest[end + 1] === "needrestart" && { hasNeedrestart: true }),
    packages: new Map(names.map((name) => [name, getPackageState(name, native, rows, automatic)])),
  };
}

function parseRow(line: string): DpkgQueryRow {
  const [name, architecture, want, status, version, ...more] = line.split("\t");
  if (version === undefined || more.length > 0)
    throw new ResponseError(`dpkg-query printed the unexpected line "${line}"`);
  return { name: name!, architecture: architecture!, want: want!, status: status!, version };
}

/** Returns the state of one package. A name without an architecture matches the native architecture and `all`. */
function getPackageState(
  requestedName: string,
  native: string,
  rows: readonly DpkgQueryRow[],
  automatic: ReadonlySet<string>,
): PackageState {
  const [name, architecture] = requestedName.split(":");
  const fits = (row: DpkgQueryRow) =>
    row.name === name &&
    (architecture === undefined || architecture === native
      ? [native, "all"].includes(row.architecture)
      : row.architecture === architecture);
  const row = rows.find(fits);
  const named = architecture === native ? { realName: name! } : {};
  if (row === undefined || row.status === "not-installed") return { ...absentPackage, ...named };
  const held = row.want === "hold";
  if (row.status === "config-files") return { ...absentPackage, ...named, state: "configured", held };
  const state = row.status === "installed" ? "installed" : "broken";
  const isAutomatic = automatic.has(`${name}:${row.architecture === "all" ? native : row.architecture}`);
  return { state, version: row.version, held, automatic: isAutomatic, providers: [], ...named };
}

/**
 * Returns a script that lists the installed packages that provide any of the given virtual packages. If `available` is
 * true, it also lists the versions that apt can install. `grep` is only a rough filter to keep the output small, and
 * exact matching happens in the parser.
 */
export const queryDetails = (names: readonly string[], available: boolean): Script =>
  lines([
    script`echo providers`,
    script`dpkg-query -W -f '\${db:Status-Status}\t\${Package}\t\${Provides}\n' | grep -F ${names.flatMap((name) => ["-e", stripArchitecture(name)])}`,
    queryAutomatic(),
    script`echo available`,
    ...(available ? [queryAvailableVersions(names)] : []),
    script`echo end`,
  ]);

/**
 * Returns a script that lists the available versions. It prints nothing if apt has no package lists yet, because every
 * package would then appear to be unavailable.
 */
const queryAvailableVersions = (names: readonly string[]): Script =>
  script`${readOnlyFunctions}
for f in /var/lib/apt/lists/*_Packages*; do
  if [ -e "$f" ]; then echo lists; c3x_read_only apt-cache policy -- ${names}; break; fi
done`;

/**
 * Parses the output of {@link queryDetails}, and adds the providers and available versions to each package's state.
 *
 * @throws ResponseError if the output is incomplete
 */
export function parseDetails(output: string, inventory: InstalledPackageSnapshot): InstalledPackageSnapshot {
  const parts = /^providers\n([\s\S]*?)^available\n([\s\S]*?)^end\n$/m.exec(output);
  if (parts === null) throw new ResponseError("apt did not list the available packages");
  const providers = parseProviders(parts[1]!);
  const automatic = new Set([...parseAutomatic(parts[1]!)].map(stripArchitecture));
  const known = parts[2]!.startsWith("lists\n") ? parsePolicy(parts[2]!) : undefined;
  const packages = [...inventory.packages].map(([name, state]): [string, PackageState] => {
    const plain = stripArchitecture(name);
    const installedProviders = state.state === "installed" ? [] : (providers.get(plain) ?? []);
    const available = known === undefined ? undefined : findVersions(known, name);
    return [
      name,
      {
        ...state,
        ...describeProviders(installedProviders, automatic),
        ...(available === undefined ? {} : { available }),
      },
    ];
  });
  return { ...inventory, packages: new Map(packages) };
}

/**
 * Returns the `providers` and `automatic` fields for a virtual package. It counts as automatically installed only if
 * every package that provides it was installed automatically.
 */
const describeProviders = (providers: readonly string[], automatic: ReadonlySet<string>) =>
  providers.length === 0
    ? { providers }
    : { providers, automatic: providers.every((name) => automatic.has(name)) };

/**
 * Maps each virtual package to the installed packages that provide it. The input has lines such as
 * `installed<tab>exim4-daemon-light<tab>default-mta, mail-transport-agent (= 4)`.
 */
function parseProviders(text: string): ReadonlyMap<string, readonly string[]> {
  const providers = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [status, provider, list] = line.split("\t");
    if (status !== "installed" || list === undefined) continue;
    for (const name of list.split(",").map((entry) => entry.trim().replace(/[ :(].*/, ""))) {
      if (name !== "") providers.getOrInsert(name, []).push(provider!);
    }
  }
  return providers;
}

/**
 * Returns the available versions of a package. The name must match exactly, because apt treats an unknown name as a
 * pattern and lists all matches. Returns undefined if apt lists the name without versions, as it does for a virtual
 * package.
 */
function findVersions(
  known: ReadonlyMap<string, readonly string[]>,
  name: string,
): readonly string[] | undefined {
  const versions = known.get(name) ?? known.get(stripArchitecture(name)) ?? [];
  const isMentioned = known.has(name) || known.has(stripArchitecture(name));
  return isMentioned && versions.length === 0 ? undefined : versions;
}

/**
 * Parses the output of `apt-cache policy`, which has one block per package. Versions are indented by five columns, and
 * the installed version is marked with `***`. A remark such as `(phased 10%)` can follow the priority.
 */
function parsePolicy(text: string): ReadonlyMap<string, readonly string[]> {
  const known = new Map<string, string[]>();
  let versions: string[] = [];
  for (const line of text.split("\n")) {
    const name = /^(\S+):$/.exec(line)?.[1];
    const version = /^ (?:\*\*\*| {3}) (\S+) -?\d+(?: |$)/.exec(line)?.[1];
    if (name !== undefined) {
      versions = [];
      known.set(name, versions);
    } else if (version !== undefined) versions.push(version);
  }
  return known;
}

/** @module Implements the package manager interface for Arch Linux. See pacman(8) and pacman.conf(5). */

import { lines, ResponseError, raw, script } from "../../../framework/index.ts";
import {
  absentPackage,
  formatVersionedName,
  type InstalledPackageSnapshot,
  joinWords,
  type PackageChange,
  type PackageManager,
  type PackageState,
  type PackageTransactionScripts,
} from "../shared/package-manager.ts";
import installEffectsScript from "./install-effects.sh";
import pacmanLibrary from "./pacman.sh";

export const pacman: PackageManager = {
  name: "pacman",
  /** Lists all installed packages, because a query by name fails if one of the packages is not installed. */
  queryInstalled: () => script`echo installed
pacman -Q
echo "status $?"
pacman -Qdq | sed 's/^/automatic /'
sed -n 's/^[[:blank:]]*IgnorePkg[[:blank:]]*=/ignored/p' /etc/pacman.conf 2>/dev/null
echo end`,
  parse: parseInstalled,
  /**
   * Detects virtual packages with `pacman -T`, which prints only the names that are not provided by any installed
   * package.
   */
  queryDetails: (names, available) =>
    lines([
      script`echo missing`,
      script`pacman -T -- ${names}`,
      script`echo available`,
      ...(available ? [script`pacman -Si -- ${names} 2>/dev/null; echo listed`] : []),
      script`echo end`,
    ]),
  parseDetails,
  allNames: raw("pacman -Slq"),
  lock: { locked: raw("*'unable to lock database'*") },
  functions: raw(pacmanLibrary),
  lists: {
    stamp: "/var/lib/pacman/sync/.conn3x-refreshed",
    indexes: ["/var/lib/pacman/sync/*.db"],
    sources: raw("/etc/pacman.conf /etc/pacman.d /etc/pacman.d/*"),
    refresh: raw(`c3x_pacman -Sy || return
case "$c3x_out" in *error:* | *'failed to '*) c3x_print_output "$c3x_out"; return 1 ;; *warning:*) c3x_print_output "$c3x_out" ;; esac`),
    retryableErrors: raw(
      "*'target not found'* | *'failed retrieving file'* | *'404'* | *'failed to retrieve some files'*",
    ),
  },
  transaction: buildTransaction,
  hold: (names) => requireIgnorePkg(names),
  unhold: () => cannotHold,
  markManual: (names) => script`c3x_try pacman -D --asexplicit -- ${names}`,
  upgrades: {
    supportsSecurityOnly: false,
    // checkupdates(8) uses the same method: a second database directory that shares the list of installed packages.
    fetchTemporaryLists: script`chmod 755 "$c3x_tmp" && ln -s /var/lib/pacman/local "$c3x_tmp/local" || return
cp -pR /var/lib/pacman/sync "$c3x_tmp" 2>/dev/null
pacman() { command pacman --dbpath "$c3x_tmp" --logfile /dev/null "$@"; }
c3x_pacman -Sy`,
    simulate: (scope) => script`c3x_dry_run ${
      "names" in scope
        ? ["-S", "--needed", "--"]
        : ["-Su", ...scope.exclude.flatMap((pattern) => ["--ignore", pattern])]
    } "$@" || return
${raw(installEffectsScript)}`,
    markAutomatic: (names) => script`c3x_try pacman -D --asdeps -- ${names}`,
  },
};

/**
 * Builds the scripts for a package change. pacman removes dependent packages only with `-c`. It prompts before it
 * resolves a conflict and declines by default, which `--ask 4` (`ALPM_QUESTION_CONFLICT_PKG`) overrides. A dry run does
 * not detect conflicts, so they are derived from the metadata of the new and the installed packages. pacman changes a
 * package in IgnorePkg if it is requested by name.
 */
function buildTransaction({ verb, packages }: PackageChange): PackageTransactionScripts {
  const versions = (name: string) => script`pacman -Si -- ${name} 2>/dev/null | sed -n 's/^Version *: //p'`;
  const words = joinWords(
    packages.map(({ name, version }) => formatVersionedName(name, version, versions(name))),
  );
  if (verb !== "install") {
    const flag = raw(verb === "purge" ? "n" : "");
    return {
      simulate: script`c3x_dry_run -Rc -- ${words} || return
printf '%s\n' "$c3x_out" | while read -r c3x_n c3x_v c3x_rest; do [ -z "$c3x_n" ] || printf 'remove\t%s\t%s\n' "$c3x_n" "$c3x_v"; done`,
      apply: script`if [ -n "$c3x_removes" ]; then set -- -R${flag}c; else set -- -R${flag}; fi
c3x_pacman "$@" -- ${words}`,
    };
  }
  return {
    simulate: script`c3x_dry_run -S --needed -- ${words} || return
${raw(installEffectsScript)}`,
    apply: script`if [ -n "$c3x_removes" ]; then set -- --ask 4; else set --; fi
c3x_pacman "$@" -S --needed -- ${words}`,
  };
}

/**
 * Returns a script that fails unless IgnorePkg in pacman.conf already lists the packages. pacman has no command that
 * sets a hold.
 */
const requireIgnorePkg = (names: readonly string[]) =>
  script`c3x_ignored=" $(sed -n 's/^[[:blank:]]*IgnorePkg[[:blank:]]*=//p' /etc/pacman.conf 2>/dev/null | tr '\n\t' '  ') "
for p in ${names}; do
  case "$c3x_ignored" in *" $p "*) ;; *) ${cannotHold} ;; esac
done`;

const cannotHold = raw(
  "echo 'pacman has no command to hold a package. Use a line step to edit IgnorePkg in /etc/pacman.conf.' >&2; exit 1",
);

function parseInstalled(output: string, names: readonly string[]): InstalledPackageSnapshot {
  const parts = /^installed\n([\s\S]*?)^status 0\n([\s\S]*?)^end$/m.exec(output);
  if (parts === null) throw new ResponseError("pacman did not list the installed packages");
  const versions = new Map(parts[1]!.split("\n").map((line) => line.split(" ") as [string, string]));
  const ignored = new Set(
    parts[2]!
      .split("\n")
      .filter((line) => line.startsWith("ignored"))
      .flatMap((line) => line.split(/\s+/).slice(1)),
  );
  const automatic = new Set([...parts[2]!.matchAll(/^automatic (\S+)$/gm)].map(([, name]) => name));
  return { interrupted: false, packages: new Map(names.map((name) => [name, getPackageState(name)])) };

  function getPackageState(name: string): PackageState {
    const version = versions.get(name);
    if (version === undefined) return absentPackage;
    return {
      state: "installed",
      version,
      held: ignored.has(name),
      automatic: automatic.has(name),
      providers: [],
    };
  }
}

/**
 * Parses the output of `pacman -T` and `pacman -Si`. The latter prints one paragraph per package, with fields such as
 * `Name : nginx`.
 */
function parseDetails(output: string, inventory: InstalledPackageSnapshot): InstalledPackageSnapshot {
  const parts = /^missing\n([\s\S]*?)^available\n([\s\S]*?)^end$/m.exec(output);
  if (parts === null) throw new ResponseError("pacman did not list the available packages");
  const missing = new Set(parts[1]!.split("\n"));
  const known = new Map<string, string[]>();
  for (const paragraph of parts[2]!.split("\n\n")) {
    const field = (name: string) => new RegExp(`^${name} *: (\\S+)$`, "m").exec(paragraph)?.[1];
    const [name, version] = [field("Name"), field("Version")];
    if (name !== undefined && version !== undefined) known.getOrInsert(name, []).push(version);
  }
  const packages = [...inventory.packages].map(([name, state]): [string, PackageState] => {
    const isProvided = state.state === "absent" && !missing.has(name);
    const available = parts[2] === "" ? {} : { available: known.get(name) ?? [] };
    // pacman does not report which package provides a virtual package, so use a placeholder.
    return [name, { ...state, providers: isProvided ? ["another package"] : [], ...available }];
  });
  return { ...inventory, packages: new Map(packages) };
}

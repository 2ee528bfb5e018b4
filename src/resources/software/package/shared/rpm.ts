/**
 * @module Queries the RPM database on behalf of dnf, yum and zypper. See "Query options" and "--queryformat" in rpm(8).
 */
import { ResponseError, type Script, script } from "../../../framework/index.ts";
import {
  absentPackage,
  type InstalledPackageSnapshot,
  type PackageState,
  stripArchitecture,
} from "./package-manager.ts";

/** Converts a name with an architecture to RPM's syntax, so that `glibc:i686` becomes `glibc.i686`. */
export const toRpmName = (name: string): string => name.replace(":", ".");

/** A script that applies {@link toRpmName} to the positional parameters. */
export const convertRpmArguments: Script = script`for p do shift; set -- "$@" "$(printf %s "$p" | tr : .)"; done`;

/**
 * Returns a script that queries all packages with one rpm process. For a package that is not installed, rpm prints a
 * message without tabs.
 */
export const queryRpm = (names: readonly string[]): Script => script`echo rpm
rpm -q --qf '%{NAME}\t%{ARCH}\t%{EPOCHNUM}\t%{VERSION}-%{RELEASE}\n' -- ${names.map(toRpmName)} 2>/dev/null
echo end`;

/**
 * Parses the output of {@link queryRpm} into the state of each package.
 *
 * @param marks returns whether the named package is held or automatically installed
 * @throws ResponseError if the output is incomplete
 */
export function parseRpm(
  output: string,
  names: readonly string[],
  marks: (name: string) => Pick<PackageState, "held" | "automatic">,
): ReadonlyMap<string, PackageState> {
  const reported = /^rpm\n([\s\S]*?)^end$/m.exec(output)?.[1];
  if (reported === undefined) throw new ResponseError("rpm did not list the installed packages");
  const rows = reported
    .split("\n")
    .map((line) => line.split("\t"))
    .filter((row) => row.length === 4);
  return new Map(
    names.map((requestedName) => {
      const [name, architecture] = requestedName.split(":");
      // If several versions are installed, as with kernels, the last one is the newest.
      const row = rows.findLast((one) => one[0] === name && [one[1], undefined].includes(architecture));
      if (row === undefined) return [requestedName, absentPackage];
      const [, , epoch, version] = row;
      const full = epoch === "0" ? version! : `${epoch}:${version}`;
      const isItself = architecture !== undefined && rows.findLast((one) => one[0] === name) === row;
      return [
        requestedName,
        {
          state: "installed",
          version: full,
          ...marks(name!),
          providers: [],
          ...(isItself ? { realName: name! } : {}),
        },
      ];
    }),
  );
}

/**
 * Returns a script that finds the installed packages that provide the given virtual packages. It prints a
 * `PACKAGE<tab>CAPABILITY` line for each RPM capability of those packages.
 */
export const queryProviders = (names: readonly string[]): Script => script`echo providers
rpm -q --whatprovides --qf '[%{=NAME}\t%{PROVIDENAME}\n]' -- ${names} 2>/dev/null`;

/** A package version that is available in a repository. */
export interface AvailablePackage {
  readonly name: string;
  readonly architecture: string;
  readonly version: string;
}

/**
 * Adds the providers and available versions to each package's state.
 *
 * @param output the output of {@link queryProviders}, followed by the line `available`, the list of available packages
 *   if it was requested, and the line `end`
 * @param parseListing parses the list of available packages
 * @throws ResponseError if the output is incomplete
 */
export function parseRpmDetails(
  output: string,
  inventory: InstalledPackageSnapshot,
  parseListing: (listed: string) => readonly AvailablePackage[],
): InstalledPackageSnapshot {
  const parts = /^providers\n([\s\S]*?)^(?:reasons\n[\s\S]*?^)?available\n([\s\S]*?)^end$/m.exec(output);
  if (parts === null) throw new ResponseError("the package manager did not list the available packages");
  const [, providers, listed] = parts;
  const availablePackages = parseListing(listed!);
  const packages = [...inventory.packages].map(([requestedName, state]): [string, PackageState] => {
    const [name, architecture] = requestedName.split(":");
    const installedProviders =
      state.state === "installed" ? [] : findProviders(providers!, stripArchitecture(requestedName));
    const versions = availablePackages
      .filter((offer) => offer.name === name && [offer.architecture, undefined].includes(architecture))
      .map(({ version }) => version);
    const available = listed === "" ? {} : { available: [...new Set(versions)] };
    return [requestedName, { ...state, providers: installedProviders, ...available }];
  });
  return { ...inventory, packages: new Map(packages) };
}

/**
 * Returns the installed packages that provide a name.
 *
 * @param text the output of {@link queryProviders} without its first line
 */
function findProviders(text: string, name: string): readonly string[] {
  const rows = text.split("\n").map((line) => line.split("\t"));
  return [...new Set(rows.filter(([, capability]) => capability === name).map(([provider]) => provider!))];
}

/**
 * @module Defines the interface that each package manager implements, and helpers that the implementations share. Each
 * implementation is in a subfolder.
 */
import { quote, raw, type Script, script } from "../../../framework/index.ts";

/** The state of one package on the host. */
export interface PackageState {
  /**
   * The installation status. `configured` means that the package was removed but its configuration files remain.
   * `broken` means that its installation did not finish.
   */
  readonly state: "installed" | "absent" | "configured" | "broken";
  /** The installed version, or null if the package is not installed. */
  readonly version: string | null;
  readonly held: boolean;
  /**
   * Whether the package is marked as automatically installed, so that it can be removed once no other package depends
   * on it. It is unset if this information was not queried.
   */
  readonly automatic?: boolean;
  /**
   * The package name without its architecture suffix, such as `libc6` for `libc6:amd64`. It is set only if both names
   * are known to refer to the same package.
   */
  readonly realName?: string;
  /** For a virtual package, the installed packages that provide it. */
  readonly providers: readonly string[];
  /**
   * The versions that can be installed. The list is empty if the package does not exist, and unset if availability is
   * unknown.
   */
  readonly available?: readonly string[];
}

export const absentPackage: PackageState = { state: "absent", version: null, held: false, providers: [] };

/** Removes the architecture suffix from a package name, so that `libc6:i386` becomes `libc6`. */
export const stripArchitecture = (name: string): string => name.split(":", 1)[0]!;

/** The state of the queried packages and of the package database. */
export interface InstalledPackageSnapshot {
  /** Whether an earlier installation was interrupted and must be completed before any other change. */
  readonly interrupted: boolean;
  readonly packages: ReadonlyMap<string, PackageState>;
  /** Set if no installed package provides any of the names, so that `queryDetails` would find no providers. */
  readonly hasNoProviders?: true | undefined;
  /** Set if the host has needrestart(1), which is suspended while apt runs. */
  readonly hasNeedrestart?: true | undefined;
  /** The package in the step's local file. It is unset if there is no such file. */
  readonly file?: PackageFile | undefined;
}

/** The package in a local file. Both fields are empty if the package manager cannot read the file. */
export interface PackageFile {
  readonly name: string;
  readonly version: string;
}

/** A package to install or remove, optionally with a specific version. */
export interface PackageSpec {
  readonly name: string;
  readonly version?: string | undefined;
}

/** The settings that decide which packages and versions apt selects. An unset value leaves the decision to the host. */
export interface InstallPreferences {
  readonly recommends?: boolean | undefined;
  readonly release?: string | undefined;
}

/** The installation or removal that one step performs in a single transaction. */
export interface PackageChange {
  readonly verb: "install" | "remove" | "purge";
  /** The packages to install or remove. The list is never empty. Versions are given only for installations. */
  readonly packages: readonly PackageSpec[];
  /** Whether the change may override holds on the listed packages. Holds on other packages are never overridden. */
  readonly overridesHold: boolean;
  /** The absolute path of a file from which to install the only package. apk and pacman never receive one. */
  readonly path?: string | undefined;
  /** Whether the file replaces an installed package of the same version. */
  readonly reinstalls?: boolean;
  /** Whether a plan chose the versions. The list is then complete, and unlike explicit versions, they cannot override a pin. */
  readonly isUpgrade?: boolean;
  readonly preferences?: InstallPreferences | undefined;
}

/** Options for waiting for the package manager's lock. */
export interface LockWaitOptions {
  /** The number of seconds to wait for another process to release the lock. */
  readonly lockTimeout: number;
}

/**
 * The scripts that simulate and perform one installation or removal. Each script is the body of a shell function. It
 * can call `c3x_try COMMAND…` (see `retry-while-locked.ts`) and the helpers in {@link PackageManager.functions}.
 * `$c3x_plans` is non-empty during a plan.
 */
export interface PackageTransactionScripts {
  /**
   * A script that fails if a package does not exist, and prints the first unknown name to stderr. If it is omitted,
   * unknown names are reported by the dry run or the installation itself.
   */
  readonly checkNames?: Script;
  /**
   * Simulates {@link apply} without writing to the host. It prints one of these tab-separated lines per package:
   * - `install NAME VERSION`;
   * - `change NAME OLD NEW`, where OLD is `-` if the old version is unknown;
   * - `remove NAME VERSION`;
   * - `clean NAME VERSION` for an unused dependency that the package manager always removes;
   * - `held NAME` for a held package that would have to change.
   */
  readonly simulate: Script;
  /**
   * The script that installs or removes the packages. Conn3x sets `$c3x_removes` beforehand if the dry run showed that
   * other packages will be removed too.
   */
  readonly apply: Script;
  /**
   * A fast path that skips the separate dry run. It is set if the package manager can refuse unsafe changes by itself,
   * as with `apt-get --no-remove`. A successful simulation then also proves that the packages exist.
   */
  readonly guarded?: InstallCommandWithoutDryRun;
}

/**
 * An install command that relies on the package manager's own safety checks, such as `apt-get --no-remove`. It saves a
 * separate name check and dry run, each of which would load all package lists.
 */
export interface InstallCommandWithoutDryRun {
  /**
   * A script that installs the packages. It fails without making changes if a package does not exist, or if it would
   * have to remove a package or change a held one.
   */
  readonly apply: Script;
  /**
   * A shell `case` pattern that matches the package manager's output when it aborts because a package is unknown or
   * another package would have to be removed.
   */
  readonly refused: Script;
}

/** The scripts and parsers that support one package manager, such as apt or dnf. */
export interface PackageManager {
  /** The name that `detectPackageManager` prints on a host that uses this package manager. */
  readonly name: string;
  /** Returns a script that prints the installation state of the packages. */
  readonly queryInstalled: (names: readonly string[]) => Script;
  /**
   * Set if this package manager needs the slower `queryDetails` script to find out which packages were installed
   * automatically as dependencies.
   */
  readonly needsDetailsForAutomatic?: true;
  /** Set if no option overrides the hold of a single package, so that an apply must release it for the transaction. */
  readonly enforcesHolds?: true;
  /**
   * Parses the output of `queryInstalled`.
   *
   * @throws ResponseError if the output is incomplete or malformed
   */
  readonly parse: (output: string, names: readonly string[]) => InstalledPackageSnapshot;
  /**
   * Returns a script that lists the installed packages that provide the given virtual packages. If `available` is true,
   * it also lists the versions that can be installed.
   */
  readonly queryDetails: (names: readonly string[], available: boolean) => Script;
  /**
   * Parses the output of `queryDetails`, and adds the providers and available versions to each package's state.
   *
   * @throws ResponseError if the output is incomplete or malformed
   */
  readonly parseDetails: (output: string, inventory: InstalledPackageSnapshot) => InstalledPackageSnapshot;
  /**
   * A script that prints the name of every available package, one per line, for "did you mean" suggestions. It is unset
   * if the package manager cannot list them. Load {@link functions} before running it.
   */
  readonly allNames?: Script;
  /**
   * The output patterns that show whether a package manager command succeeded or was blocked by another process's lock.
   */
  readonly lock: SuccessAndLockPatterns;
  /** The shell functions that the other scripts of this package manager call. */
  readonly functions: Script;
  /**
   * A script that completes an interrupted installation. It is unset for package managers that never leave packages
   * partly installed.
   */
  readonly repair?: Script;
  readonly lists: PackageListUpdater;
  readonly transaction: (change: PackageChange) => PackageTransactionScripts;
  /** It is unset if the package manager cannot simulate installations and removals in one transaction. */
  readonly conflictCheck?: PackageConflictCheck;
  readonly hold: (names: readonly string[]) => Script;
  readonly unhold: (names: readonly string[]) => Script;
  /**
   * Returns a script that marks packages as manually installed, so that they remain when the packages that depend on
   * them are removed.
   */
  readonly markManual: (names: readonly string[]) => Script;
  readonly upgrades: PackageUpgradeScripts;
}

/** The installed packages that an upgrade covers. */
export type UpgradeScope =
  | {
      readonly names: readonly string[];
      readonly overridesHold: boolean;
      readonly preferences?: InstallPreferences | undefined;
    }
  /**
   * All packages that are not held and match no pattern in `exclude`. With `reportsHeld`, apt reports the held packages that
   * have security updates as blocked.
   */
  | { readonly securityOnly: boolean; readonly exclude: readonly string[]; readonly reportsHeld?: boolean };

/**
 * The scripts that list and install upgrades. They can use the same functions as {@link PackageTransactionScripts}. The
 * scripts that list upgrades can also use the temporary directory `$c3x_tmp`, and must not write anywhere else.
 */
export interface PackageUpgradeScripts {
  /** Whether the repositories of this package manager identify security updates. */
  readonly supportsSecurityOnly: boolean;
  /** A script that runs before the others, for example to redirect logs and caches to `$c3x_tmp`. */
  readonly prepare?: Script;
  /**
   * A script that downloads the current package lists to `$c3x_tmp`, and makes later commands use them. It fails if a
   * list could not be downloaded.
   */
  readonly fetchTemporaryLists: Script;
  /** Returns a script that prints the URLs of the repositories that offer the packages, as download errors spell them. */
  readonly listSources?: (names: readonly string[]) => Script;
  /**
   * Returns a script that prints the upgrade in the format of {@link PackageTransactionScripts.simulate}, including the
   * old versions. It prints `no-security-source` if it detects that the host has no repository for security updates,
   * and `locked-release` if the repositories are locked to a release that receives no updates.
   * It prints `blocked NAME REASON` for a package that it leaves out. The script can call `c3x_is_excluded NAME` and the
   * functions in skip-blocked.sh. If the scope has names, the script must read them from `$@`, which may be a subset.
   */
  readonly simulate: (scope: UpgradeScope) => Script;
  /**
   * Returns the scripts that install a planned upgrade. Default: {@link PackageManager.transaction} with exact versions.
   *
   * @param upgraded the installed packages that change
   * @param requested the missing packages that the step names
   */
  readonly transaction?: (
    upgraded: readonly string[],
    requested: readonly string[],
  ) => PackageTransactionScripts;
  /** Returns a script that marks packages as automatically installed, which a request for an exact version undoes. */
  readonly markAutomatic?: (names: readonly string[]) => Script;
}

/** The scripts that check whether packages can be installed while others are absent. Their arguments are shell words. */
export interface PackageConflictCheck {
  /** Returns a command that succeeds if a package is installed. */
  readonly isInstalled: (name: Script) => Script;
  /**
   * Returns a script that succeeds only if no choice of other packages and versions satisfies both lists.
   *
   * @param present words of the form `NAME` or `NAME=VERSION`
   * @param absent the names of installed or available packages
   */
  readonly provesConflict: (present: Script, absent: Script) => Script;
}

/**
 * Shell `case` patterns that show whether a command succeeded or was blocked by a lock. They are matched against the
 * exit status, followed by a space and the command's output.
 */
export interface SuccessAndLockPatterns {
  /** Matches a command that failed because another process holds the lock. */
  readonly locked: Script;
  /** Matches a command that succeeded. The default matches exit status 0. */
  readonly succeeded?: Script;
  /**
   * A shell filter that selects the error messages from the output. If it selects nothing, the full output is shown.
   */
  readonly errorFilter?: Script;
}

/** Describes how to update a package manager's package lists and how to check their age. */
export interface PackageListUpdater {
  /** The path of a stamp file whose modification time shows when the package lists were last updated successfully. */
  readonly stamp: string;
  /** Glob patterns for the downloaded lists. The newest match of the first entry that has one shows their age. */
  readonly indexes: readonly string[];
  /**
   * Glob patterns for the repository configuration files, such as `/etc/apt/sources.list`. The package lists are
   * outdated if any of these files has changed since the last update.
   */
  readonly sources: Script;
  /**
   * The body of a shell function that updates all package lists. It returns 0 only if every list was fetched, and
   * prints errors and warnings to stderr.
   */
  readonly refresh: Script;
  /**
   * Shell `case` patterns for errors that stale package lists can cause, such as HTTP 404. These errors, and unknown
   * package names, trigger a list update and a retry.
   */
  readonly retryableErrors: Script;
}

/**
 * Returns `NAME` or `NAME=VERSION` as one shell word. A version pattern is resolved on the host to the first matching
 * version. If no version matches, the pattern is passed on so that the package manager reports the error.
 *
 * @param versions a script that prints the available versions, newest first
 */
export function formatVersionedName(name: string, version: string | undefined, versions: Script): Script {
  if (version === undefined) return script`${name}`;
  if (!version.includes("*")) return script`${`${name}=${version}`}`;
  const pattern = raw(version.split("*").map(quote).join("*"));
  return script`${name}="$(for v in $(${versions}); do case $v in (${pattern}) echo "$v"; exit ;; esac; done; echo ${version})"`;
}

export const joinWords = (words: readonly Script[]): Script => raw(words.map(({ text }) => text).join(" "));

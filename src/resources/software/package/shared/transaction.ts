/**
 * @module Builds the script for one package change. The script first simulates the change, and refuses it if it would
 * remove packages without permission.
 *
 * A plan uses the same simulation to show side effects. An apply skips it if the package manager can refuse removals by
 * itself.
 */

import { lines, ResponseError, raw, type Script, script } from "../../../framework/index.ts";
import type {
  InstallCommandWithoutDryRun,
  LockWaitOptions,
  PackageChange,
  PackageListUpdater,
  PackageManager,
} from "./package-manager.ts";
import { requireRootScript, tryWithLock, tryWithProgress } from "./retry-while-locked.ts";
import sideEffectsLibrary from "./side-effects.sh";

/** A side effect of a package change on another package, such as installing a dependency. */
export type PackageSideEffect =
  | { readonly action: "install" | "remove" | "clean"; readonly name: string; readonly version: string }
  | { readonly action: "change"; readonly name: string; readonly from: string; readonly to: string }
  | { readonly action: "held"; readonly name: string };

/**
 * The result of a package manager dry run: either the effects on other packages, or the error message if the dry run
 * failed.
 */
export type PackageDryRunResult = {
  /** The names of the packages in the simulated change. */
  readonly of: readonly string[];
  /**
   * Available packages with similar names, for "did you mean" suggestions. They are only listed if the dry run failed.
   */
  readonly similar?: readonly string[];
  /** The packages that rule out the change, if there are any. See `queryConflicts`. */
  readonly conflicts?: readonly string[];
} & ({ readonly effects: readonly PackageSideEffect[] } | { readonly impossible: string });

/**
 * The exit status of `side-effects.sh` if an installation or removal would affect other packages without permission.
 * Updating the package lists would not help, so this failure is not retried.
 */
export const refusalStatus = 86;

/** Converts a package name or wildcard pattern to a shell `case` pattern. Unsafe characters are replaced with `?`. */
const toCasePattern = (name: string): string => name.replace(/[^A-Za-z0-9+._:*?-]/g, "?");

/** Returns a shell `case` pattern that matches any of the package names or wildcard patterns. */
export const toCasePatterns = (names: readonly string[]): Script =>
  raw(["''", ...names.map(toCasePattern)].join(" | "));

/**
 * Returns the shell functions for a dry run. `c3x_simulate` performs it, and `c3x_others` filters its output down to
 * the side effects on other packages.
 */
function simulationFunctions(manager: PackageManager, change: PackageChange): Script {
  const names = change.packages.map(({ name }) => name);
  // An installation can remove one of the requested packages, for example to resolve a conflict. Report that as a side
  // effect too.
  const own = change.verb === "install" ? raw("install | change | held") : raw("*");
  return script`${manager.functions}
c3x_simulate() {
${manager.transaction(change).simulate}
}
c3x_native=${names.some((name) => name.includes(":")) ? raw("$(dpkg --print-architecture 2>/dev/null || uname -m)") : raw("")}
c3x_own() {
  for c3x_p in ${names}; do
    case "$c3x_p" in "$1" | "$1:$c3x_native" | "$1:all" | "$1:noarch") return 0 ;; esac
  done
  return 1
}
c3x_others() {
  while IFS='	' read -r c3x_does c3x_name c3x_rest; do
    case "$c3x_does" in ${own}) c3x_own "$c3x_name" && continue ;; esac
    [ -z "$c3x_name" ] || printf '%s\t%s\t%s\n' "$c3x_does" "$c3x_name" "$c3x_rest"
  done
}`;
}

/**
 * Returns a script that lists candidates for a spelling suggestion. A host has tens of thousands of package names, so
 * the script prints only those with a similar length and the same beginning or ending as a requested name.
 */
const listSimilar = ({ allNames }: PackageManager, { verb, packages }: PackageChange): Script =>
  allNames === undefined || verb !== "install"
    ? raw(":")
    : script`{ ${allNames}; } 2>/dev/null | awk -v names=${packages.map(({ name }) => name).join(" ")} '
function ending(name) { return substr(name, length(name) - 2) }
BEGIN { split(names, wanted, " ") }
{
  for (i in wanted) {
    longer = length($1) - length(wanted[i])
    if (longer * longer <= 4 && (substr($1, 1, 1) == substr(wanted[i], 1, 1) || ending($1) == ending(wanted[i]))) { print "similar\t" $1; next }
  }
}'`;

/**
 * Returns a script that simulates a change and prints its side effects. It neither writes to the host nor waits for the
 * lock. It sets `c3x_possible` to `y` if the simulation succeeds, and to an empty string otherwise.
 *
 * @param checkConflicts a script that runs after a successful simulation, and can read its output from `$c3x_list`
 */
export const querySimulation = (
  manager: PackageManager,
  change: PackageChange,
  checkConflicts: Script = raw(":"),
): Script => script`echo simulation
printf 'of\t%s\n' ${change.packages.map(({ name }) => name)}
(
${tryWithLock({ lockTimeout: 0 }, manager.lock)}
${simulationFunctions(manager, change)}
c3x_plans=yes
c3x_list=$(c3x_simulate 2>&1) || { printf '%s\n' "$c3x_list" | sed 's/^/impossible	/'; ${listSimilar(manager, change)}; exit 1; }
printf '%s\n' "$c3x_list" | c3x_others
${checkConflicts}
) && c3x_possible=y || c3x_possible=
echo simulated`;

/**
 * Parses the result of {@link querySimulation} from the output of a follow-up query.
 *
 * @throws ResponseError if the output contains no simulation result
 */
export function parseSimulation(output: string): PackageDryRunResult {
  const reported = /^simulation\n([\s\S]*?)^simulated$/m.exec(output)?.[1];
  if (reported === undefined)
    throw new ResponseError("the package manager did not return the result of the simulation");
  const rows = reported.split("\n").map((line) => line.split("\t"));
  const errors = rows.filter(([word]) => word === "impossible").map(([, ...text]) => text.join(" "));
  const names = (label: string) =>
    rows.flatMap(([word, name]) => (word === label && name !== undefined ? [name] : []));
  const [of, similar] = [names("of"), names("similar").sort()];
  if (errors.length > 0)
    return { of, impossible: errors.join("\n").trim(), ...(similar.length > 0 && { similar }) };
  const conflicts = names("conflict");
  return { of, effects: rows.flatMap(parseEffect), ...(conflicts.length > 0 && { conflicts }) };
}

/** Parses the fields of one line of a simulation. Returns an empty list if the line describes no effect. */
export function parseEffect([
  action,
  name = "",
  one = "",
  two = "",
]: readonly string[]): readonly PackageSideEffect[] {
  switch (action) {
    case "install":
    case "remove":
    case "clean":
      return [{ action, name, version: one }];
    case "change":
      return [{ action, name, from: one === "-" ? "" : one, to: two }];
    case "held":
      return [{ action, name }];
    default:
      return [];
  }
}

/** Options that control which other packages may be removed, and when the package lists are updated. */
export interface PackageTransactionOptions {
  /** The names and patterns of the packages that may be removed as a side effect. */
  readonly removable: readonly string[];
  /** The names of the packages that may be installed as a side effect. The default is all packages. */
  readonly installable?: readonly string[] | undefined;
  /**
   * The maximum age of the package lists in seconds, like Ansible's `cache_valid_time`. If this is undefined, the lists
   * are never updated.
   */
  readonly listsAge: number | undefined;
}

/**
 * Returns the script that performs a package change. It fails before changing any package if the change would remove or
 * install a package without permission or modify a held package.
 */
export function buildTransactionScript(
  manager: PackageManager,
  change: PackageChange,
  { removable, installable = ["*"], listsAge }: PackageTransactionOptions,
  lockOptions: LockWaitOptions,
): Script {
  const { checkNames, apply, guarded } = manager.transaction(change);
  const fetches = change.verb === "install" && listsAge !== undefined;
  const removablePattern = toCasePatterns(removable);
  return lines([
    requireRootScript,
    raw("c3x_plans="),
    tryWithProgress(lockOptions, manager.lock),
    simulationFunctions(manager, change),
    script`c3x_may_go() { case "$1" in ${removablePattern}) ;; *) return 1 ;; esac; }
c3x_may_come() { case "$1" in ${toCasePatterns(installable)}) ;; *) return 1 ;; esac; }
${raw(sideEffectsLibrary)}
c3x_change() {
  ${guarded === undefined ? raw("") : tryGuarded(guarded)}
  ${checkNames === undefined ? raw(":") : script`{ ${checkNames}; } || return`}
  c3x_list=$(c3x_simulate) || return
  c3x_list=$(printf '%s\n' "$c3x_list" | c3x_others)
  c3x_check_side_effects || return
  ${apply}
}
c3x_attempt() {
  ${change.overridesHold && manager.enforcesHolds ? changeWithoutHolds(manager, change) : raw("c3x_change")}
}`,
    fetches ? withListUpdate(manager, listsAge) : raw("c3x_attempt"),
  ]);
}

/** Returns a script that releases the holds for `c3x_change`. It restores them after a failure, and the step after a success. */
function changeWithoutHolds({ hold, unhold }: PackageManager, { packages }: PackageChange): Script {
  const names = packages.map(({ name }) => name);
  return script`(${unhold(names)}) || return
  c3x_change && return
  c3x_done=$?
  (${hold(names)})
  return "$c3x_done"`;
}

/**
 * Returns a script that first tries the installation without a dry run, relying on the package manager's own safety
 * checks. If the package manager aborts, execution continues with a dry run to find out why and whether the change is
 * allowed.
 */
const tryGuarded = ({
  apply,
  refused,
}: InstallCommandWithoutDryRun): Script => script`c3x_first=$({ ${apply}; } 2>&1) && return
  c3x_status=$?
  case $c3x_first in ${refused}) ;; *) printf '%s\n' "$c3x_first" >&2; return "$c3x_status" ;; esac`;

/** Returns a script that defines `c3x_is_fresh`, which succeeds if the package lists are current and under `age` seconds old. */
export const defineFreshnessCheck = (
  lists: PackageListUpdater,
  age: number,
): Script => script`c3x_is_fresh() {
  [ -e ${lists.stamp} ] || return
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -nt, and POSIX has had it since 2024.
  for f in ${lists.sources}; do [ "$f" -nt ${lists.stamp} ] && return 1; done
  c3x_age=$(($(date +%s) - $(stat -c %Y ${lists.stamp})))
  [ "$c3x_age" -ge 0 ] && [ "$c3x_age" -lt ${age} ]
}`;

/**
 * Returns a script that updates stale package lists and then attempts the change. If a package is unknown or cannot be
 * downloaded, the script updates the lists again and retries once.
 *
 * If some repositories fail to update, the script continues, because another one may provide the package. The lists are
 * not marked as current in that case.
 */
export const withListUpdate = ({ lists }: PackageManager, age: number): Script => script`c3x_refresh() {
${lists.refresh}
}
c3x_fetch() {
  c3x_refresh || return
  mkdir -p -- ${lists.stamp.replace(/\/[^/]*$/, "")} && : >${lists.stamp}
}
${defineFreshnessCheck(lists, age)}
c3x_is_fresh || c3x_fetch
c3x_output=$(c3x_attempt 2>&1)
c3x_status=$?
case "$c3x_status $c3x_output" in
  '0 '*) exit 0 ;;
  '${refusalStatus} '*) ;;
  *'package lists do not contain '* | ${lists.retryableErrors})
    c3x_fetch
    c3x_attempt
    exit ;;
esac
printf '%s\n' "$c3x_output" >&2
exit "$c3x_status"`;

/**
 * Wraps a script that runs package manager commands other than installations and removals. The wrapper checks for root,
 * and defines `c3x_try` and the package manager's shell functions.
 */
export const withPackageManager = (
  manager: PackageManager,
  lockOptions: LockWaitOptions,
  body: Script,
): Script => lines([requireRootScript, tryWithProgress(lockOptions, manager.lock), manager.functions, body]);

/**
 * @module Implements the package manager interface for Debian and its derivatives. See apt-get(8), apt-mark(8), dpkg(1)
 * and apt.conf(5).
 *
 * Commands never prompt, and they keep configuration files that have been edited.
 */

import { lines, raw, registerFragment, type Script, script } from "../../../framework/index.ts";
import type {
  InstallPreferences,
  PackageChange,
  PackageConflictCheck,
  PackageListUpdater,
  PackageManager,
  PackageSpec,
  PackageTransactionScripts,
  PackageUpgradeScripts,
  SuccessAndLockPatterns,
} from "../shared/package-manager.ts";
import { refusalStatus } from "../shared/transaction.ts";
import aptLibrary from "./apt.sh";
import { parseDetails, parseInstalled, queryDetails, queryInstalled, readOnlyFunctions } from "./query.ts";
import refreshScript from "./refresh.sh";
import repairScript from "./repair.sh";
import upgradeLibrary from "./upgrade.sh";

/**
 * The output patterns that show that another process holds apt's lock. apt's own `DPkg::Lock::Timeout` option is not
 * used, because it does not cover all locks and requires apt 1.9.11.
 */
const lock: SuccessAndLockPatterns = {
  locked: raw(
    "*'Could not get lock'* | *'Unable to lock'* | *'Unable to acquire'* | *'locked by another process'*",
  ),
  // Reduce apt's output to errors, warnings, their indented detail lines, and the providers of a virtual package.
  errorFilter: raw(
    "sed -nE '/ is a virtual package provided by:$/,/^You should/{p;d;}; /^(E|W|Err|dpkg):|^ [^ ]/p' | grep .",
  ),
};

const functions = lines([registerFragment(raw(aptLibrary)), readOnlyFunctions]);

const repair = raw(repairScript);

/**
 * Describes how to update apt's package lists and check their age. The age comes from a stamp file that apt's own
 * timers also use. The modification time of the lists directory is unreliable, because a partly failed update changes
 * it too.
 */
const lists: PackageListUpdater = {
  stamp: "/var/lib/apt/periodic/update-success-stamp",
  indexes: [
    "/var/lib/apt/lists/*security*Release",
    "/var/lib/apt/lists/*Release /var/lib/apt/lists/*_Packages*",
  ],
  sources: raw("/etc/apt/sources.list /etc/apt/sources.list.d /etc/apt/sources.list.d/*"),
  refresh: raw(refreshScript),
  retryableErrors: raw(
    "*'404 '* | *'Failed to fetch'* | *'Unable to locate'* | *'was not found'* | *'no installation candidate'*",
  ),
};

const listHolds = raw('"\n$(apt-mark showhold)\n"');

const ignoreHolds = raw(" --ignore-hold --allow-change-held-packages");

/**
 * Repeats a failed dry run without regard to holds. apt only reports broken packages if a held package depends on one
 * that is removed, whereas the second run names the held package.
 */
const orIgnoringHolds = (dryRun: (options: Script) => Script, options: Script): Script =>
  script`${dryRun(options)} 2>/dev/null || { c3x_holds=${listHolds}; ${dryRun(ignoreHolds)}; }`;

const conflictCheck: PackageConflictCheck = {
  isInstalled: (name) =>
    script`dpkg-query -W -f '\${db:Status-Status}\n' -- ${name} 2>/dev/null | grep -qx installed`,
  // In an installation, a trailing `-` requires the package to be absent (apt-get(8)).
  provesConflict: (present, absent) => script`set --
for p in ${absent}; do set -- "$@" "$p-"; done
c3x_read_only apt-get -s -q -y${ignoreHolds} --allow-downgrades install -- ${present} "$@" 2>&1 |
  grep -q 'have unmet dependencies'`,
};

export const formatPreferences = ({ recommends, release }: InstallPreferences = {}): Script =>
  script`${raw(recommends === undefined ? "" : ` -o APT::Install-Recommends=${recommends}`)}${release === undefined ? raw("") : script` -t ${release}`}`;

function buildTransaction({
  verb,
  packages,
  overridesHold,
  preferences,
  path,
  reinstalls,
  isUpgrade,
}: PackageChange): PackageTransactionScripts {
  const words = path
    ? [path]
    : packages.map(({ name, version }) => (version === undefined ? name : `${name}=${version}`));
  const downgrades = packages.some(({ version }) => version !== undefined) ? " --allow-downgrades" : "";
  const preferred = formatPreferences(preferences);
  // apt would also upgrade the other packages that are built from the same source, even if the step excludes them.
  const siblings = isUpgrade ? " -o APT::Get::Upgrade-By-Source-Package=false" : "";
  const flags = script`${raw(`${downgrades}${siblings}${reinstalls ? " --reinstall" : ""}${overridesHold ? " --allow-change-held-packages" : ""}`)}${preferred}`;
  const names = packages.map(({ name }) => name);
  const dryRun = (options: Script) =>
    script`c3x_try c3x_read_only apt-get -s -q -y${options} ${verb} -- ${words}`;
  return {
    ...(verb === "install" && !path ? { checkNames: checkPackageNames(names) } : {}),
    ...(verb === "install" &&
      !overridesHold &&
      packages.every(isLiteralName) && {
        guarded: {
          apply: script`c3x_apt --no-remove${preferred} install -- ${names}`,
          refused: raw("*'E: Packages need to be removed but'* | *'E: Unable to locate package'*"),
        },
      }),
    // apt normally refuses to change held packages. `--allow-change-held-packages` disables that protection, so in that
    // case list the held packages and let the dry run check them.
    simulate: script`c3x_holds=${overridesHold ? listHolds : raw("")}${isUpgrade ? checkPolicy(packages, preferences) : raw("")}
${verb === "install" ? dryRun(flags) : orIgnoringHolds(dryRun, flags)} || return
printf '%s\n' "$c3x_out" | c3x_parse_simulation`,
    apply: script`if [ -n "$c3x_removes" ]; then set --; else set -- ${verb === "install" ? raw("--no-remove") : raw("")}; fi
c3x_apt "$@"${flags} ${verb} -- ${words}`,
  };
}

/**
 * Returns a script that fails if a pin excludes one of the versions, which is the case if it is newer than the candidate or
 * has a negative priority (apt_preferences(5)). The version table lists the newest version first.
 */
const checkPolicy = (
  packages: readonly PackageSpec[],
  { release }: InstallPreferences = {},
): Script => script`
c3x_pinned=$(c3x_read_only apt-cache -o APT::Get::Always-Include-Phased-Updates=true${formatPreferences({ release })} policy -- ${packages.map(({ name }) => name)} |
  awk -v planned=${` ${packages.map(({ name, version }) => `${name}=${version}`).join(" ")} `} '
/^[^ ]/ { name = substr($0, 1, length($0) - 1); eligible = 0 }
$1 == "Candidate:" { candidate = $2 "" }
sub(/^ ([*][*][*]|   ) /, "") && /^[^ ]/ {
  if ($1 == candidate) eligible = 1
  if ((!eligible || $2 < 0) && index(planned, " " name "=" $1 " ")) printf ", %s %s", name, $1
}')
if [ -n "$c3x_pinned" ]; then
  echo "nothing was changed: the pins of apt now exclude \${c3x_pinned#, }" >&2
  return ${refusalStatus}
fi`;

/**
 * Checks whether a package is requested by a plain name, with no version and no characters that apt could treat as a
 * pattern. For such requests, `apt-get -y` refuses to change held packages.
 */
const isLiteralName = ({ name, version }: PackageSpec): boolean =>
  version === undefined && /^[a-z0-9][a-z0-9-]*[a-z0-9]$/.test(name);

/**
 * Returns a script that fails if a name is not in the package lists. apt would otherwise interpret an unknown name as a
 * pattern, and a trailing `+` as an install request. apt itself rejects a virtual package with several providers.
 */
const checkPackageNames = (
  names: readonly string[],
): Script => script`c3x_known=$(apt-cache policy -- ${names})
c3x_arch=:$(dpkg --print-architecture)
for p in ${names}; do
  case "
$c3x_known
" in
    *"
$p:
"* | *"
\${p%"$c3x_arch"}:
"*) ;;
    *) echo "the host's package lists do not contain $p" >&2; return 1 ;;
  esac
done`;

const hold = (names: readonly string[]): Script => script`c3x_try apt-mark hold -- ${names}`;

const unhold = (names: readonly string[]): Script => script`c3x_try apt-mark unhold -- ${names}`;

const markManual = (names: readonly string[]): Script => script`c3x_try apt-mark manual -- ${names}`;

const upgrades: PackageUpgradeScripts = {
  supportsSecurityOnly: true,
  prepare: lines([raw(upgradeLibrary), raw("c3x_isolate_apt")]),
  fetchTemporaryLists: raw("c3x_fetch_temporary_lists"),
  listSources: (names) =>
    script`c3x_read_only apt-cache policy -- ${names} | awk '$NF == "Packages" { print $2 }'`,
  simulate: (scope) =>
    "names" in scope
      ? script`c3x_simulate_apt${scope.overridesHold ? ignoreHolds : raw("")}${formatPreferences(scope.preferences)} install -- "$@"`
      : script`c3x_simulate_upgrade ${scope.securityOnly ? "security" : "all"}${raw(scope.reportsHeld ? " && c3x_report_held" : "")}`,
  markAutomatic: (names) => script`c3x_try apt-mark auto -- ${names}`,
};

export const apt: PackageManager = {
  name: "apt",
  allNames: raw("c3x_read_only apt-cache pkgnames"),
  queryInstalled: queryInstalled,
  parse: parseInstalled,
  queryDetails,
  parseDetails,
  lock,
  functions,
  repair,
  lists,
  transaction: buildTransaction,
  conflictCheck,
  hold,
  unhold,
  markManual,
  upgrades,
};

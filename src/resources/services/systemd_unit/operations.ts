/** @module Writes, verifies and removes systemd unit files for the `systemd_unit` and `timer` steps. */

import { posix } from "node:path";
import {
  type Diagnostic,
  errorAt,
  hasSelinuxFunction,
  keepCopyAt,
  lines,
  type Operation,
  script,
  slowScript,
  systemFile,
  type TextFile,
  writeText,
} from "../../framework/index.ts";
import { reloadUnitsIfChanged } from "../service/daemon-reload-check.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { managedUnits, vendorUnits } from "../service/user-scope.ts";
import { getUnitDirectory, isTemplate, loadableName, type UnitFacts } from "./facts.ts";

/**
 * Returns an error if the unit files cannot be written, because systemd is not running, the user has no home directory
 * or one of the files is a symbolic link.
 */
export function checkUnitFiles(name: string, { unit, files }: UnitFacts): Diagnostic | undefined {
  if (unit === undefined)
    return errorAt(
      "name",
      "systemd-not-running",
      "Host does not run systemd",
      `The unit ${name} requires systemd, which is not running on the host. If you are building an image, set image = true on the host. Otherwise, use a file, service or cron step for this host.`,
    );
  if (unit.user && !unit.user.home) {
    const detail = `The unit ${name} cannot be written, because the user ${unit.user.name} or its home directory does not exist on the host. Declare the user in an earlier user step with create_home = true.`;
    return errorAt("user_scope", "home-directory-not-found", "Home directory not found", detail);
  }
  if (!files.some(({ file }) => file?.link)) return undefined;
  const detail = `The unit file of ${name} in ${getUnitDirectory(unit)} is a symbolic link, so writing it would change another file. Set "name" to the unit that the link points to, use a drop-in, or remove the link.`;
  return errorAt("name", "unit-is-alias-or-link", "Unit is an alias or a link", detail);
}

/** Returns the operations that write a unit file. In the scope of a user, that user creates and owns the directories. */
export function writeUnitFile(
  name: string,
  old: TextFile,
  text: string,
  unit: ServiceFacts,
  mode?: string,
): readonly Operation[] {
  const path = `${getUnitDirectory(unit)}/${name}`;
  const home = unit.user?.home;
  if (home === undefined) return writeText(old, text, { ...systemFile(path), mode });
  const options = { path, follow: true, mode, directoryOwner: home.owner };
  if (old.content !== undefined) return writeText(old, text, options);
  const directory = posix.dirname(path);
  // -Z sets the SELinux labels. Not every mkdir has that option.
  const create = script`if c3x_has_selinux; then mkdir -pZ -- ${directory}; else mkdir -p -- ${directory}; fi`;
  return [
    slowScript(`create ${directory}`, lines([hasSelinuxFunction, create])),
    ...writeText(old, text, { ...options, mode: mode ?? "0644", owner: home.owner, group: home.group }),
  ];
}

/**
 * Returns an operation that checks new unit files with `systemd-analyze verify` before they are installed.
 *
 * A unit that systemd would reject is an error. Lines that systemd would ignore cause only a warning, because hosts may
 * run different versions. A missing executable is not reported, because a later step may install it.
 *
 * @param files the content of each file, keyed by its path relative to the unit directory
 * @param strict whether ignored lines are errors too
 */
export function verifyUnit(unit: string, files: Readonly<Record<string, string>>, strict = false): Operation {
  const copies = Object.entries(files).map(
    ([name, text]) => script`mkdir -p "$d"/${posix.dirname(name)} && printf %s ${text} >"$d"/${name} || exit`,
  );
  return slowScript(
    `verify the unit ${unit}`,
    script`command -v systemd-analyze >/dev/null || exit 0
d=$(mktemp -d "\${c3x_scratch-/run}/.conn3x-XXXXXX") || exit
trap 'rm -rf "$d"' EXIT
trap 'exit 1' HUP INT TERM PIPE
${lines(copies)}
# In the real runtime directory, the check would replace the socket of a user's manager.
messages=$(XDG_RUNTIME_DIR=$d SYSTEMD_UNIT_PATH=$d: systemd-analyze \${c3x_manager:+--user} --man=no verify -- ${loadableName(unit)} 2>&1)
case $messages in
  *${`${loadableName(unit)} has a bad unit file setting`}* | *${`${loadableName(unit)} failed to load`}* ${strict ? script`| *"$d/"*[Ii]gnoring*` : []})
    printf '%s\n' "$messages" | sed "s|$d/||" >&2; exit 1 ;;
  *"$d/"*) printf '%s\n' "$messages" | sed -n "s|^$d/||p" >&2 ;;
esac`,
    {
      warns: `systemd reported problems in the unit file of ${unit}`,
      advice: "No unit file was changed.",
      isContained: true,
    },
  );
}

export const reloadUnits = slowScript("reload the systemd configuration", script`systemctl daemon-reload`, {
  isContained: true,
});

/**
 * Returns an operation that reloads systemd if it has outdated unit files, for example because an interrupted run wrote
 * them but did not reload.
 */
export const reloadIfStale = (unit: string): Operation =>
  slowScript("reload the systemd configuration", reloadUnitsIfChanged(loadableName(unit)), {
    isContained: true,
  });

/**
 * Returns an operation that recreates the links of a unit from its `[Install]` section. For a template, it does so for
 * each enabled instance, because re-enabling the template itself would disable them all.
 */
export function reenableUnit(unit: string): Operation {
  if (!isTemplate(unit)) return slowScript(`re-enable ${unit}`, script`systemctl reenable -- ${unit}`);
  const [prefix = "", suffix = ""] = unit.split("@");
  return slowScript(
    `re-enable the instances of ${unit}`,
    script`for link in ${managedUnits}/*/${prefix}@?*${suffix}; do
  if [ -L "$link" ] && [ "$(systemctl is-enabled -- "\${link##*/}")" = enabled ]; then
    systemctl reenable --no-reload -- "\${link##*/}" || exit
  fi
done
systemctl daemon-reload`,
  );
}

/**
 * Returns an operation that stops and disables units, and then removes their files. A unit that a package also provides
 * keeps running and falls back to the package's file.
 */
export const removeUnits = (units: readonly string[]): Operation =>
  slowScript(
    `remove ${units.join(" and ")}`,
    script`for unit in ${units}; do
  # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
  [ -f ${managedUnits}/"$unit" ] && ! [ -L ${managedUnits}/"$unit" ] || continue
  provided=
  for d in ${vendorUnits}; do [ ! -e "$d/$unit" ] || provided=1; done
  if [ -z "$provided" ]; then
    case $unit in *@.*) all="\${unit%@*}@*\${unit##*@}" ;; *) all=$unit ;; esac
    systemctl stop -- "$all" || ! systemctl is-active --quiet -- "$all" || exit
    systemctl disable --no-reload -- "$unit" || exit
    systemctl reset-failed -- "$all" 2>/dev/null
  fi
  ${keepCopyAt(script`${managedUnits}/"$unit"`)}
  rm -f -- ${managedUnits}/"$unit" "\${c3x_stamps-/var/lib/systemd/timers}/stamp-$unit" || exit
done
systemctl daemon-reload`,
  );

/** Returns the lines of the `[Install]` section that determine which links `systemctl enable` creates. */
export const extractInstallSettings = (content: string): string =>
  (content.match(/^[ \t]*(?:WantedBy|RequiredBy|UpheldBy|Alias)[ \t]*=.*/gm) ?? []).join("\n");

/** @module Writes and removes systemd unit files for the `systemd_unit` and `timer` steps. */

import { posix } from "node:path";
import {
  type Diagnostic,
  errorAt,
  hasSelinuxFunction,
  keepCopyAt,
  lines,
  type Operation,
  quickScript,
  raw,
  type ScriptOperation,
  script,
  slowScript,
  systemFile,
  type TextFile,
  writeText,
} from "../../framework/index.ts";
import { reloadUnitsIfChanged } from "../service/daemon-reload-check.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { withActions } from "../service/unit-actions.ts";
import { managedUnits } from "../service/user-scope.ts";
import { getUnitDirectory, isTemplate, loadableName, type UnitFacts } from "./facts.ts";
import retireUnitsLibrary from "./retire-units.sh";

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
    withActions(slowScript(`create ${directory}`, lines([hasSelinuxFunction, create])), { verb: "prepare" }),
    ...writeText(old, text, { ...options, mode: mode ?? "0644", owner: home.owner, group: home.group }),
  ];
}

export const reloadUnits: ScriptOperation = withActions(
  slowScript("reload the systemd configuration", script`systemctl daemon-reload`, { isContained: true }),
  { verb: "reload" },
);

/**
 * Returns an operation that reloads systemd if it has outdated unit files, for example because an interrupted run wrote
 * them but did not reload.
 */
export const reloadIfStale = (unit: string): Operation => ({
  ...reloadUnits,
  script: reloadUnitsIfChanged(loadableName(unit)),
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

/** Returns an operation that stops and disables units, unless a package also provides them. */
export const retireUnits = (units: readonly string[]): Operation =>
  withActions(
    slowScript(
      `remove ${units.join(" and ")}`,
      lines([raw(retireUnitsLibrary), script`c3x_retire_units ${units}`]),
      {
        isContained: true,
      },
    ),
    ...units.map((unit) => ({ verb: "retire", unit }) as const),
  );

/**
 * Returns the operations that stop and disable units, and then remove their files. A unit that a package also provides
 * keeps running and falls back to the package's file.
 */
export const removeUnits = (units: readonly string[]): readonly Operation[] => [
  retireUnits(units),
  quickScript(
    `remove ${units.join(" and ")}`,
    script`for unit in ${units}; do
  # shellcheck disable=SC2015 # The loop goes on with this item only if all conditions hold.
  [ -f ${managedUnits}/"$unit" ] && ! [ -L ${managedUnits}/"$unit" ] || continue
  ${keepCopyAt(script`${managedUnits}/"$unit"`)}
  rm -f -- ${managedUnits}/"$unit" "\${c3x_stamps-/var/lib/systemd/timers}/stamp-$unit" || exit
done`,
  ),
  reloadUnits,
];

/** Returns the lines of the `[Install]` section that determine which links `systemctl enable` creates. */
export const extractInstallSettings = (content: string): string =>
  (content.match(/^[ \t]*(?:WantedBy|RequiredBy|UpheldBy|Alias)[ \t]*=.*/gm) ?? []).join("\n");

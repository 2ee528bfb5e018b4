/**
 * @module Reads the state of systemd units, and warns of units that keep running after their unit file is removed.
 *
 * See systemd.unit(5), "Unit File Load Path".
 */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { script } from "../../host/shell/script.ts";
import { violates } from "../../model/needs.ts";
import type { FactQuery } from "./fact-query.ts";
import { defineHostCheck, type HostCheck } from "./host-check.ts";
import { needRunningUnit } from "./system/unit-claims.ts";

/** The properties of a systemd unit, keyed by property name. */
export type UnitProperties = ReadonlyMap<string, string>;

/** Parses the `NAME=value` lines that `systemctl show` prints for one unit. */
export const parseUnitProperties = (block: string): UnitProperties =>
  new Map(
    block.split("\n").map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1)]),
  );

/** Returns the key that identifies a running service. The key is the same with and without the `.service` suffix. */
export const runningServiceKey = (name: string): string => `service ${name.replace(/\.service$/, "")}`;

/** The directories from which systemd loads unit files, in order of precedence. */
const directories = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/local/lib/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
];

const unitFile = new RegExp(
  `^(?:${directories.join("|")})/([^/]+\\.(?:service|socket|timer|path|mount|automount|swap|slice|scope|target))$`,
);

/** Returns the name of the unit or template that a file defines, or undefined for other files such as drop-ins. */
const getUnitName = (path: string): string | undefined => unitFile.exec(path)?.[1];

/** A running systemd unit that would be left without a unit file if the queried file were deleted. */
interface OrphanedRunningUnit {
  /** The unit's primary name, followed by all of its names including aliases. */
  readonly names: readonly string[];
}

/**
 * Finds the running units that were loaded from the given unit files, with a single `systemctl` call. A unit is omitted
 * if systemd could fall back to a file with the same name in another directory.
 */
const runningUnitsQuery: FactQuery<readonly OrphanedRunningUnit[]> = {
  subject: ({ path }) => String(path),
  buildScript: (paths) => script`if [ -d /run/systemd/system ]; then
for f in ${paths}; do
  for d in ${directories}; do
    d=$d/\${f##*/}
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$d" != "$f" ] && [ -e "$d" ] && ! [ "$d" -ef "$f" ]; then echo "Replaced=$f"; break; fi
  done
done
echo
systemctl show -p Id -p Names -p ActiveState -p FragmentPath -- ${paths.map(toUnitPattern)}
fi`,
  parse(stdout, paths) {
    const blocks = stdout.toString("utf8").split("\n\n");
    const replaced = new Set(blocks[0]!.split("\n").map((line) => line.slice("Replaced=".length)));
    const units = blocks.map(parseUnitProperties);
    return paths.map((path) => {
      const running = units.filter(
        (show) =>
          show.get("FragmentPath") === path &&
          /^(?:active|reloading|activating)$/.test(show.get("ActiveState") ?? ""),
      );
      const names = running.map((show) => ({
        names: [show.get("Id")!, ...(show.get("Names") ?? "").split(" ")],
      }));
      return { state: "present", facts: replaced.has(path) ? [] : names };
    });
  },
};

/** Returns the `systemctl` pattern for a unit file. For a template, the pattern matches all of its instances. */
const toUnitPattern = (path: string): string => getUnitName(path)!.replace(/@(?=\.[a-z]+$)/, "@*");

/**
 * Returns a check that warns about units that keep running after their unit file is deleted. Returns undefined if the
 * path is not a unit file.
 */
export function checkUnitsLeftRunning(path: string): HostCheck | undefined {
  if (getUnitName(path) === undefined) return undefined;
  return defineHostCheck(
    { type: "unit_files", read: { query: runningUnitsQuery } },
    {
      object: { path },
      evaluate: (found, plannedClaims) =>
        (found.state === "present" ? found.facts : [])
          .filter(
            ({ names }) =>
              !names.some((name) =>
                plannedClaims?.("unit").some((claim) => violates(claim, needRunningUnit(name))),
              ),
          )
          .map(({ names }) => unitStillRunningWarning(path, names[0]!)),
    },
  );
}

const unitStillRunningWarning = (path: string, unit: string): Diagnostic =>
  warningDiagnostic(
    "unit-running-without-file",
    "Unit keeps running without its unit file",
    `${unit} will keep running after ${path} is removed, because no service step in this run stops it. Without the file, the unit cannot be started again. To stop it first, set running = false and enabled = false in a service step. If you are also removing the service step, set on_remove = "delete" on it instead. You can also run "systemctl disable --now ${unit}" on the host.`,
  );

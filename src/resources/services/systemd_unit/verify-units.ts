/** @module Checks new unit files with `systemd-analyze verify` before they are installed. */

import { posix } from "node:path";
import {
  lines,
  type Operation,
  type Script,
  type ScriptOperation,
  script,
  slowScript,
} from "../../framework/index.ts";
import { selectActions, type UnitVerification, withActions } from "../service/unit-actions.ts";
import { loadableName } from "./facts.ts";

/**
 * Returns an operation that verifies the files of a unit.
 *
 * A unit that systemd would reject is an error. Lines that systemd would ignore cause only a warning, because hosts may
 * run different versions. A missing executable is not reported, because a later step may install it.
 */
export const verifyUnit = (verification: UnitVerification): Operation =>
  withActions(
    slowScript(`verify the unit ${verification.unit}`, buildScript([verification]), {
      warns: `systemd reported problems in the unit file of ${verification.unit}`,
      advice: "No unit file was changed.",
      isContained: true,
    }),
    { verb: "verify", ...verification },
  );

/** Merges results of {@link verifyUnit} into one operation, whose warnings still belong to the original ones. */
export function verifyTogether(parts: readonly ScriptOperation[]): readonly Operation[] {
  if (parts.length === 0) return [];
  const merged = slowScript("verify the units", buildScript(selectActions(parts, "verify")), {
    isContained: true,
  });
  return [{ ...merged, splitWarnings: (output) => parts.map((part) => [part, selectLines(output, part)]) }];
}

/** Returns the messages about the files of one operation. A template is loaded once for each of its instances. */
function selectLines(output: string, part: ScriptOperation): string {
  const names = selectActions([part], "verify").flatMap(({ files }) => Object.keys(files));
  const own = output.split("\n").filter((line) => names.some((name) => line.startsWith(`${name}:`)));
  return [...new Set(own)].join("\n");
}

function buildScript(verifications: readonly UnitVerification[]): Script {
  const files = verifications.flatMap((one) => Object.entries(one.files));
  const directories = new Set(files.map(([name]) => posix.dirname(name)).filter((name) => name !== "."));
  const copies = [
    ...[...directories].map((name) => script`mkdir -- "$d"/${name} || exit`),
    ...files.map(([name, text]) => script`printf %s ${text} >"$d"/${name} || exit`),
  ];
  const units = [...new Set(verifications.map(({ unit }) => loadableName(unit)))];
  const isStrict = verifications.some((one) => one.isStrict);
  return script`command -v systemd-analyze >/dev/null || exit 0
d=$(mktemp -d "\${c3x_scratch-/run}/.conn3x-XXXXXX") || exit
trap 'rm -rf "$d"' EXIT
trap 'exit 1' HUP INT TERM PIPE
${lines(copies)}
set -- ${units}
# In the real runtime directory, the check would replace the socket of a user's manager.
messages=$(XDG_RUNTIME_DIR=$d SYSTEMD_UNIT_PATH=$d: systemd-analyze \${c3x_manager:+--user} --man=no verify -- "$@" 2>&1)
for unit; do
  case $messages in
    *"$unit has a bad unit file setting"* | *"$unit failed to load"* ${isStrict ? script`| *"$d/"*[Ii]gnoring*` : []})
      printf '%s\n' "$messages" | sed "s|$d/||" >&2; exit 1 ;;
  esac
done
case $messages in *"$d/"*) printf '%s\n' "$messages" | sed -n "s|^$d/||p" >&2 ;; esac`;
}

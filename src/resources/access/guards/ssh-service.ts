/** @module Guards the units and option files that start the SSH server. */
import { listSensitivePaths, type Sections, script } from "../../framework/index.ts";
import { type Guard, hasChanged, type InspectedChange, listChangedLines } from "./guard.ts";

const unitFiles = listSensitivePaths("sshUnits");
const optionFiles = listSensitivePaths("sshOptions");
const bootLinks = listSensitivePaths("sshBootLinks");
const disablingFile = listSensitivePaths("sshDisablingFile");
const program = listSensitivePaths("sshProgram");

/** Matches the lines of a unit that cannot prevent sshd from starting or from accepting connections. */
const harmlessLine =
  /^\s*(?:\[\w+\]\s*$|Wants=network-online\.target\s*$|(?:Description|Documentation|After|Restart\w*|StartLimit\w+|Nice|OOM\w+|CPUWeight|IOWeight)\s*=)/;

/** The guard of the SSH server's service. */
export const sshServiceGuard: Guard = {
  subject: "the service of the SSH server",
  paths: listSensitivePaths(
    "sshUnits",
    "sshUnitDropIns",
    "sshOptions",
    "sshBootLinks",
    "sshDisablingFile",
    "sshProgram",
  ),
  protects: "login",
  inspect: script`c3x_print_settings ssh-units ${optionFiles}
for c3x_unit in ${unitFiles}; do
  c3x_print_settings ssh-units "$c3x_unit" "$c3x_unit".d/*.conf
  if [ -c "$c3x_unit" ] || { [ -f "$c3x_unit" ] && [ ! -s "$c3x_unit" ]; }; then c3x_section ssh-disabled "$c3x_unit"; fi
done
[ -x ${program} ] || c3x_section ssh-disabled ${program}
[ ! -e ${disablingFile} ] || c3x_section ssh-disabled ${disablingFile}
for c3x_unit in ${bootLinks}; do [ ! -L "$c3x_unit" ] || c3x_section ssh-enabled; done`,
  compare(change) {
    const { before, after, login } = change;
    if (login === undefined) return [];
    const isDisabled = after.all("ssh-disabled").some((path) => !before.all("ssh-disabled").includes(path));
    if (isDisabled || (before.has("ssh-enabled") && !after.has("ssh-enabled")))
      return [{ type: "lockout", text: "After this step, the SSH server no longer starts at boot." }];
    return listChangedLines(change, "ssh-units").every((line) => harmlessLine.test(line))
      ? []
      : [{ type: "unverified", text: "This step changes how the SSH server is started." }];
  },
};

/** Checks whether sshd must be restarted before a new login can test a change to its service. */
export const changesSshService = (change: InspectedChange): boolean =>
  hasChanged(change, "ssh-units") || hasChanged(change, "ssh-disabled");

/** Returns the ports that a socket unit or a command-line option of sshd selects. */
export const listServicePorts = (sections: Sections): readonly number[] =>
  sections
    .lines("ssh-units")
    .flatMap((line) => [...line.matchAll(/(?:^\s*ListenStream\s*=\s*(?:\S*:)?|[\s"'=]-p\s*)(\d+)\b/g)])
    .map(([, port]) => Number(port));

/**
 * @module Reports the services that still run replaced programs or libraries. needrestart(1) or dnf's needs-restarting
 * finds them.
 */
import {
  type Diagnostic,
  type FinalCheck,
  formatHostList,
  raw,
  warningDiagnostic,
} from "../../../framework/index.ts";

/**
 * Prints one `NEEDRESTART-SVC` line per service, as the batch mode of needrestart does, or `unchecked`. dnf 5 exits with 1
 * if it finds services, and would load the repositories.
 */
const listServices = `if command -v needrestart >/dev/null; then needrestart -b -l -r l || echo unchecked
elif c3x_units=$(dnf -q -C --disablerepo='*' needs-restarting -s) || [ -n "$c3x_units" ]; then printf '%s\\n' "$c3x_units" | sed 's/^/NEEDRESTART-SVC: /'
else echo unchecked; fi </dev/null 2>/dev/null`;

/** The check for a host on which apt ran while needrestart was suspended. A later step may have removed needrestart. */
export const suspendedRestartsCheck: FinalCheck = {
  script: raw(`[ -d /run/systemd/system ] && command -v needrestart >/dev/null || exit 0\n${listServices}`),
  report: reportOutdatedServices,
};

/** The check that the user has requested, which also reports a missing tool. */
export const outdatedServicesCheck: FinalCheck = {
  script: raw(listServices),
  report: reportOutdatedServices,
};

/** A script whose output {@link parseOutdatedServices} parses. */
export const listOutdatedServices = raw(listServices);

/** Returns the names of the outdated services, and whether a tool could check for them. */
export const parseOutdatedServices = (output: string) => ({
  names: [...output.matchAll(/^NEEDRESTART-SVC: ([!-~]+)$/gm)].map(([, name]) => name!),
  isChecked: !/^unchecked$/m.test(output),
});

const listHosts = (hosts: Iterable<string>): string => formatHostList([...new Set(hosts)].sort());

function reportOutdatedServices(results: Parameters<FinalCheck["report"]>[0]): readonly Diagnostic[] {
  const hostsByService = new Map<string, string[]>();
  for (const { host, output } of results)
    for (const name of parseOutdatedServices(output).names) hostsByService.getOrInsert(name, []).push(host);
  const lines = [...hostsByService].map(([name, hosts]) => `  ${name} on ${listHosts(hosts)}`).sort();
  const unchecked = results
    .filter(({ output }) => !parseOutdatedServices(output).isChecked)
    .map(({ host }) => host);
  const outdated = warningDiagnostic(
    "outdated-services",
    "Services still run old code",
    `These services use programs or libraries that have been replaced:\n${lines.join("\n")}\nRestart the services or reboot the hosts. With apt, conn3x//patch restarts them if you set restart = "outdated", except those that it excludes, such as dbus.`,
  );
  const unknown = warningDiagnostic(
    "outdated-services-unknown",
    "Cannot check for outdated services",
    `Services may still run old code on ${listHosts(unchecked)}, where the tool that finds them is missing or has failed. Install needrestart, or the needs-restarting plug-in of dnf. With apt, conn3x//patch installs it if you set restart = "outdated".`,
  );
  return [...(lines.length > 0 ? [outdated] : []), ...(unchecked.length > 0 ? [unknown] : [])];
}

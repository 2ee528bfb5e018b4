/** @module Lists the programs that load a host's network or firewall configuration, where a mistake can lose the host (rule C27). */

import { raw, type Script, script } from "../../host/shell/script.ts";
import { findConnection } from "../../host/shell/unconfirmed-change.ts";
import { isWithin } from "../../values/host-path.ts";
import { number, string } from "../../values/schema/schema.ts";
import netplanLibrary from "./netplan.sh";
import { listSensitivePaths, type SensitiveAreaName } from "./sensitive-paths.ts";
import verifyScript from "./verify-network.sh";

export interface NetworkService {
  readonly name: string;
  readonly type: "network" | "firewall";
  /** The names under which the init systems run it. */
  readonly units: readonly string[];
  /** Its files, and the directories whose entries all belong to it. */
  readonly paths: readonly string[];
  /** The files with the rules that it loads when it starts. */
  readonly rulesets?: readonly string[];
  /**
   * A script that checks the files without loading them. It succeeds if the program is not installed, and exits with
   * {@link checkerCrashStatus} if the program fails without a verdict.
   */
  readonly check?: Script;
  /** A script that loads the files during a rollback without a handler. The kernel's saved state is restored after it. */
  readonly load: Script;
}

/** The kernel's saved ruleset is the whole state of the firewalls that are missing here. */
const loaders: Readonly<Record<string, string>> = {
  networkd: `networkctl reload && networkctl list --no-legend | awk '$5 != "unmanaged" { print $2 }' | xargs networkctl reconfigure`,
  netplan: "netplan apply",
  // ifupdown2 has ifreload, which leaves the unchanged interfaces up.
  ifupdown: `if command -v ifreload; then ifreload --all
else ifdown --all --force --exclude lo; ifup --all; ifup --all --allow hotplug; fi`,
  NetworkManager:
    "nmcli connection reload && nmcli -g UUID connection show --active | xargs -n 1 nmcli --wait 15 connection up",
  ifcfg: "wicked ifreload all || systemctl try-restart network",
  dhcpcd: "dhcpcd --rebind",
  ufw: "ufw reload",
  firewalld: "firewall-cmd --reload",
};

/** The commands with which users activate the files of each network manager. */
const loadCommands: Readonly<Record<string, RegExp>> = {
  networkd: /\bnetworkctl (?:reload|reconfigure)\b|\b(?:restart|reload) systemd-networkd\b/,
  netplan: /\bnetplan (?:\S+ )?apply\b/,
  ifupdown: /\b(?:ifup|ifreload)\b|\b(?:restart|reload) networking\b|\bnetworking restart\b/,
  NetworkManager: /\bnmcli .*\b(?:up|reapply)\b|\brestart NetworkManager\b/,
  ifcfg: /\b(?:ifup|ifreload)\b|\brestart (?:network|wicked)\b/,
  dhcpcd: /\bdhcpcd (?:-n|--rebind)\b|\b(?:restart|reload) dhcpcd\b/,
};

/** Checks whether a command is known to load the files of a network manager. Any other command may do so too. */
export const isLoadCommand = ({ name }: NetworkService, command: string): boolean =>
  loadCommands[name]?.test(command) === true;

const getLoader = (name: string): Script => raw(loaders[name] ?? ":");

/** The exit status of a check whose program has crashed. */
export const checkerCrashStatus = 3;

/**
 * Returns a script that tells a program's rejection of its files from a crash. The program has crashed if it was killed or
 * could not start, if its first message is a traceback, or if it also fails the control.
 *
 * @param control runs the program on a configuration that is certainly valid
 */
const buildCheck = (program: string, check: Script, control: Script): Script =>
  script`command -v ${program} >/dev/null || exit 0
c3x_output=$(exec 2>&1; ${check}
) && exit
c3x_status=$?
printf '%s\n' "$c3x_output" >&2
[ $c3x_status -lt 126 ] || exit ${checkerCrashStatus}
case $(printf '%s\n' "$c3x_output" | grep -Ev 'WARNING|^$') in Traceback*) exit ${checkerCrashStatus} ;; esac
(${control}
) >/dev/null 2>&1 || exit ${checkerCrashStatus}
exit 1`;

const network = (name: SensitiveAreaName, units: string[], check?: Script): NetworkService => ({
  name,
  type: "network",
  units,
  paths: listSensitivePaths(name),
  load: getLoader(name),
  ...(check && { check }),
});

const firewall = (
  units: string[],
  paths: readonly string[],
  rulesets: readonly string[] = [],
  check?: string[],
): NetworkService => ({
  name: units[0]!,
  type: "firewall",
  units,
  paths: [...rulesets, ...paths],
  rulesets,
  load: getLoader(units[0]!),
  ...(check && {
    check: buildCheck(
      check[0]!,
      script`for c3x_rules in ${rulesets}; do [ ! -f "$c3x_rules" ] || ${check} "$c3x_rules" || exit; done`,
      script`echo | ${check} /dev/stdin`,
    ),
  }),
});

const checkNetplan = script`${raw(netplanLibrary)}
${buildCheck(
  "netplan",
  script`c3x_create_netplan_root || exit
c3x_copy_netplan_files
c3x_generate_netplan`,
  script`c3x_create_netplan_root && c3x_generate_netplan`,
)}`;

const checkIfupdown = buildCheck(
  "ifquery",
  script`ifquery --list >/dev/null`,
  script`printf 'auto lo\niface lo inet loopback\n' | ifquery --interfaces - --list`,
);

// biome-ignore format: One line for each service.
export const networkServices: readonly NetworkService[] = [
  network("networkd", ["systemd-networkd"]),
  network("netplan", [], checkNetplan),
  network("ifupdown", ["networking"], checkIfupdown),
  network("NetworkManager", ["NetworkManager"]),
  network("ifcfg", ["network", "wicked"]),
  network("dhcpcd", ["dhcpcd"]),
  firewall(["nftables"], listSensitivePaths("nftablesIncludes"), listSensitivePaths("nftablesRules"), ["nft", "-c", "-f"]),
  firewall(["iptables", "netfilter-persistent"], [], listSensitivePaths("iptablesRules"), ["iptables-restore", "--test"]),
  firewall(["ip6tables", "netfilter-persistent"], [], listSensitivePaths("ip6tablesRules"), ["ip6tables-restore", "--test"]),
  firewall(["ufw"], listSensitivePaths("ufw")),
  firewall(["firewalld"], listSensitivePaths("firewalld")),
];

/** A script that runs after an action, and fails if the login works only until the next boot. */
export const verifyNetwork: Script = script`(${findConnection}
set -- ${networkServices.flatMap(({ type, paths }) => (type === "network" ? paths : []))}
${raw(verifyScript)}
)`;

/** Returns the errors of a check without the lines that it quotes, which can come from a private file. */
export const listCheckErrors = (output: string): readonly string[] =>
  output
    .replace(/^.*\n[ \t]*[\^~][\^~ ]*$/gm, "")
    .split("\n")
    .filter((line) => line.trim() !== "" && !/WARNING|^In file included/.test(line));

/** Returns the services that one of the paths belongs to. */
export const findServicesByPath = (paths: readonly string[]): readonly NetworkService[] =>
  networkServices.filter((service) => service.paths.some((own) => paths.some((path) => isWithin(path, own))));

/** Returns the services that a unit runs. */
export const findServicesByUnit = (unit: string): readonly NetworkService[] =>
  networkServices.filter(({ units }) => units.includes(unit.replace(/\.service$/, "")));

/**
 * Checks whether a path belongs to a service, or is a directory above its files.
 *
 * @param isPrefix whether only the start of the path is known
 */
export const isNetworkPath = (path: string, isPrefix = false): boolean =>
  networkServices.some(({ paths }) =>
    paths.some((own) => isWithin(path, own) || (isPrefix ? own.startsWith(path) : isWithin(own, path))),
  );

/** The end of the `restore_name` of a handler that restores only the files of these services. */
export const networkOnlySuffix = ":network";

/** The entry in `restored_by` for a handler that runs on another host, so that the step's host cannot repeat it. */
export const remoteHandlerName = ":run_on";

/** The time in seconds that `netplan try` allows too. Bridges, bonds and DHCP are slow. */
export const defaultRollbackTimeout = 120;

/** The settings that `defineStep` adds to every kind, and those of the handlers that can load network or firewall files. */
export const networkRollbackSettings = {
  rollback_timeout: number({
    optional: true,
    hostEffect: false,
    description: `The number of seconds without a new login after which the host rolls back a change to its network or firewall. Defaults to ${defaultRollbackTimeout}. The value 0 turns the rollback off.`,
    check: (seconds) =>
      Number.isInteger(seconds) && (seconds === 0 || seconds >= 5)
        ? undefined
        : "must be 0, or a whole number of at least 5 seconds",
  }),
  new_address: string({
    optional: true,
    hostEffect: false,
    description:
      "The address that the host has after a change to its network. Conn3x confirms the change there with the same host key, and uses the address for the rest of the run.",
    check: (address) =>
      /^[\w:][\w.:%-]*$/.test(address)
        ? undefined
        : "must be an IP address without a prefix length, or a host name",
  }),
};

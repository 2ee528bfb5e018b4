/** @module Makes the login of a Debian 12 lab host depend on a network manager and on a gateway. */
import { enableServerPackages } from "./base-files.ts";
import type { LabHost } from "./host.ts";
import type { Lab } from "./lab.ts";
import { must } from "./run.ts";

/** Returns a script that installs packages from the lab's two repositories. */
export const installPackages = (packages: string): string => `${enableServerPackages} >/dev/null
DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends -o DPkg::Options::=--force-unsafe-io ${packages}`;

const maskNetworkd = "systemctl mask systemd-networkd.service systemd-networkd.socket";

/** `netplan apply` sends an event to each interface, so the part of sysfs with the host's own interfaces must be writable. */
const allowInterfaceEvents = `cat >/etc/systemd/system/lab-interfaces.service <<'END'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount --bind /sys/devices/virtual/net /sys/devices/virtual/net
ExecStart=mount -o remount,rw /sys/devices/virtual/net

[Install]
RequiredBy=ssh.service

[Unit]
Before=ssh.service
END
systemctl enable lab-interfaces.service`;

/** The scripts that leave the interface `host0` to each network manager from the next boot on. */
const setUps = {
  "systemd-networkd": "",
  netplan: `${installPackages("netplan.io udev")}\n${allowInterfaceEvents}`,
  NetworkManager: `${installPackages("network-manager")}\n${maskNetworkd}`,
  ifupdown: `${installPackages("ifupdown")}\n${maskNetworkd}`,
} as const;

export type NetworkManager = keyof typeof setUps;

/** Replaces the lab's network configuration of a host with one file of a network manager, and reboots the host. */
export async function useNetworkManager(
  host: LabHost,
  manager: NetworkManager,
  file: { readonly path: string; readonly content: string; readonly mode: string },
): Promise<void> {
  await host.must(`set -e\n${setUps[manager]}\nrm /etc/systemd/network/10-host0.network`);
  await host.must(`cat >${file.path} && chmod ${file.mode} ${file.path}`, file.content);
  await host.reboot();
}

/**
 * Moves the controller behind a gateway. It then connects to the given addresses from `PREFIX.254`, for which it
 * answers no ARP request. A host therefore needs the mask /25 and the gateway `PREFIX.1` to reply.
 * @returns a function that undoes the change
 */
export async function routeThroughGateway(
  { names: { bridge }, prefix }: Lab,
  addresses: readonly string[],
): Promise<() => Promise<void>> {
  const source = `${prefix}.254`;
  // These values keep addresses with the scope "host" out of ARP replies and requests (the kernel's ip-sysctl.rst).
  await must(["sysctl", `net.ipv4.conf.${bridge}.arp_ignore=3`, `net.ipv4.conf.${bridge}.arp_announce=2`]);
  await must(["ip", "address", "add", `${source}/32`, "dev", bridge, "scope", "host"]);
  for (const address of addresses) await must(["ip", "route", "add", address, "dev", bridge, "src", source]);
  // The kernel deletes the routes together with their source address.
  return async () => void (await must(["ip", "address", "delete", `${source}/32`, "dev", bridge]));
}

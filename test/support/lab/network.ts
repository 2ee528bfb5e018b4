/** @module Manages the private bridge between the controller and the lab's hosts, and injects network faults. */
import { withLock } from "./lock.ts";
import { type LabNames, labsDirectory, subnetPrefix, vethName } from "./names.ts";
import { LabError, must, run } from "./run.ts";

/** Returns the address of the host with the given number (1 to 240) in the subnet with the prefix `10.x.y`. */
export function hostAddress(prefix: string, index: number): string {
  return `${prefix}.${10 + index}`;
}

/** Whether two networks in CIDR notation have an address in common. */
export function overlap(left: string, right: string): boolean {
  const parse = (cidr: string) => {
    const [address = "", length = "32"] = cidr.split("/");
    const number = address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
    return { number, length: Number(length) };
  };
  const [a, b] = [parse(left), parse(right)];
  const size = 2 ** (32 - Math.min(a.length, b.length));
  return Math.floor(a.number / size) === Math.floor(b.number / size);
}

/**
 * Returns a fixed, locally administered MAC address for the bridge. By default, a bridge uses the lowest address of its
 * ports. That address changes as hosts start and stop, which leaves stale ARP entries for a while.
 */
function bridgeMacAddress(names: LabNames): string {
  return ["02", "00", ...(`0${names.id}`.match(/../g) ?? [])].join(":");
}

/**
 * Creates the lab's bridge on an unused subnet.
 * @returns the first three octets of the /24 subnet. The controller's address ends in `.1`.
 */
export function makeBridge(names: LabNames): Promise<string> {
  // Two labs that start at once must not choose the same network.
  return withLock(`${labsDirectory}/network.lock`, async () => {
    const lines = (await must(["ip", "-4", "-o", "address", "show"])).split("\n");
    const taken = lines.map((line) => line.trim().split(/\s+/)[3] ?? "").filter(Boolean);
    for (let attempt = 0; attempt < 50; attempt++) {
      const prefix = subnetPrefix(names, attempt);
      if (taken.some((cidr) => overlap(cidr, `${prefix}.0/24`))) continue;
      await must(["ip", "link", "add", names.bridge, "address", bridgeMacAddress(names), "type", "bridge"]);
      await must(["ip", "address", "add", `${prefix}.1/24`, "dev", names.bridge]);
      await must(["ip", "link", "set", names.bridge, "up"]);
      return prefix;
    }
    throw new LabError("no free network found for the lab within 10.64.0.0/10 and 10.128.0.0/10");
  });
}

/** Returns the names of the interfaces in this network namespace. `/sys/class/net` would list those of the machine. */
export async function listLinks(): Promise<readonly string[]> {
  const links = JSON.parse(await must(["ip", "-json", "link", "show"])) as { ifname: string }[];
  return links.map(({ ifname }) => ifname);
}

/** Removes the bridge and any leftover veth interfaces of the lab's hosts. */
export async function removeLinks(names: LabNames): Promise<void> {
  const ours = (await listLinks()).filter(
    (link) => link === names.bridge || link.startsWith(vethName(names, 0).slice(0, -1)),
  );
  // Errors are ignored, because the link of a host that has just stopped may already have been removed.
  for (const link of ours) await run(["ip", "link", "delete", link]);
}

/**
 * Detaches a host from the bridge, so that packets are dropped without a loss of carrier. A permanent neighbour entry
 * prevents the controller from reporting "no route to host" after its ARP requests fail.
 */
export async function cutLink(
  names: LabNames,
  index: number,
  address: string,
  hardware: string,
): Promise<void> {
  await must([
    "ip",
    "neighbour",
    "replace",
    address,
    "lladdr",
    hardware,
    "dev",
    names.bridge,
    "nud",
    "permanent",
  ]);
  await must(["ip", "link", "set", vethName(names, index), "nomaster"]);
}

/** Undoes {@link cutLink} and {@link delayLink}. */
export async function mendLink(names: LabNames, index: number, address: string): Promise<void> {
  await must(["ip", "link", "set", vethName(names, index), "master", names.bridge]);
  await run(["ip", "neighbour", "delete", address, "dev", names.bridge]);
  await run(["tc", "qdisc", "delete", "dev", vethName(names, index), "root"]);
}

/**
 * Delays every packet to the host, which adds the same latency to each round trip.
 * @throws LabError if the kernel does not support netem
 */
export async function delayLink(names: LabNames, index: number, milliseconds: number): Promise<void> {
  const result = await run([
    "tc",
    "qdisc",
    "replace",
    "dev",
    vethName(names, index),
    "root",
    "netem",
    "delay",
    `${milliseconds}ms`,
  ]);
  if (result.status !== 0) {
    throw new LabError(
      `failed to add latency with tc netem: ${result.stderr.trim()}. Use a delaying relay instead.`,
    );
  }
}

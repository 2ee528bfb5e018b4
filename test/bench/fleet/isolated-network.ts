/** @module A network namespace that reaches only the hosts of one lab and the forwarded ports of the controller. */
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { vethName } from "../../support/lab/names.ts";
import { must, run } from "../../support/lab/run.ts";

export interface IsolatedNetwork {
  /** The words that run a command in the namespace. */
  readonly launcher: readonly [string, ...string[]];
  close(): Promise<void>;
}

/** The number for the name of the link. No host of a lab has it. */
const linkIndex = 250;

/** Connects a new namespace to a lab's bridge. It has no route to any other network. */
export async function createIsolatedNetwork({ names, prefix }: Lab): Promise<IsolatedNetwork> {
  const [name, link] = [names.bridge, vethName(names, linkIndex)];
  const close = async (): Promise<void> => {
    await run(["ip", "link", "delete", link]);
    await run(["ip", "netns", "delete", name]);
  };
  // An interrupted benchmark may have left them behind.
  await close();
  for (const command of [
    `netns add ${name}`,
    `link add ${link} type veth peer name eth0 netns ${name}`,
    `link set ${link} master ${names.bridge} up`,
    `-netns ${name} address add ${prefix}.2/24 dev eth0`,
    `-netns ${name} link set eth0 up`,
    `-netns ${name} link set lo up`,
  ])
    await must(["ip", ...command.split(" ")]);
  return { launcher: ["nsenter", `--net=/run/netns/${name}`], close };
}

/** Prints each of its arguments that accepts a connection to port 22. */
export const probeScript =
  'for address; do timeout 5 bash -c ": </dev/tcp/$address/22" 2>/dev/null && echo "$address"; done; true';

/** Returns the addresses of the hosts whose SSH port is reachable from a namespace, each followed by a newline. */
export const probeHosts = ({ launcher }: IsolatedNetwork, hosts: readonly LabHost[]): Promise<string> =>
  must([...launcher, "sh", "-c", probeScript, "probe", ...hosts.map(({ address }) => address)]);

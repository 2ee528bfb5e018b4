/** @module Boots a root file system or an image with Podman, for tests of hosts that have no SSH server. */
import { randomBytes } from "node:crypto";
import { fileURLToPath } from "node:url";
import { must, run, until } from "./run.ts";

/** Debian's Podman. The one in the test cache belongs to the lab's hosts. */
export const podman = "/usr/bin/podman";

/** The value of `CONTAINERS_CONF` for commands that create a container. */
export const containersConf = fileURLToPath(new URL("containers.conf", import.meta.url));

export interface Container {
  readonly name: string;
  /** Runs a script as root, and returns its standard output. It throws a `LabError` if the script fails. */
  must(script: string): Promise<string>;
  remove(): Promise<void>;
}

/**
 * Starts a container without a network, and waits until its init system has started the services.
 *
 * @param source an image, or the absolute path of a root file system. An overlay keeps the latter unchanged.
 * @param command the first process. The default is the system's init.
 * @param options further options of `podman run`
 */
export async function startContainer(
  source: string,
  command = ["/sbin/init"],
  options: readonly string[] = [],
): Promise<Container> {
  const name = `conn3x-lab-${randomBytes(4).toString("hex")}`;
  const exec = (script: string) => [podman, "exec", name, "/bin/sh", "-c", script] as const;
  await must([
    "env",
    `CONTAINERS_CONF=${containersConf}`,
    podman,
    "run",
    "--detach",
    "--network=none",
    `--name=${name}`,
    ...options,
    ...(source.startsWith("/") ? ["--rootfs", `${source}:O`] : [source]),
    ...command,
  ]);
  const container: Container = {
    name,
    must: (script) => must(exec(script)),
    remove: async () => void (await run([podman, "rm", "--force", "--time=0", name])),
  };
  const hasBooted = `[ "$(cat /proc/1/comm)" != systemd ] || systemctl is-system-running --wait | grep -qE 'running|degraded'`;
  await until(`${name} has booted`, 120, async () => (await run(exec(hasBooted))).status === 0).catch(
    async (error) => {
      await container.remove();
      throw error;
    },
  );
  return container;
}

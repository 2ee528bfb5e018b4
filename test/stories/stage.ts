/** @module Prepares a lab host for a theme, and restores it between stories. */
import { writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { LabHost } from "../support/lab/host.ts";
import { attachDevice } from "../support/lab/loop-devices.ts";
import { run } from "../support/lab/run.ts";
import { type Inspector, startInspector } from "./oracle/inspector.ts";
import { type Snapshot, takeSnapshot } from "./oracle/snapshot.ts";
import type { Theme } from "./themes/theme.ts";

export interface Stage {
  readonly host: LabHost;
  readonly keyFile: string;
  readonly inspector: Inspector;
  /** Brings the host into the initial state of a theme. */
  enter(theme: Theme): Promise<void>;
  snapshot(): Promise<Snapshot>;
  /**
   * Returns whether OpenSSH's client can log in and use sudo, and sshd would survive a restart (G5). It writes
   * `known_hosts` to the working directory.
   */
  canLogIn(): Promise<boolean>;
  /** Stops the inspector and releases the theme's disks. */
  close(): void;
}

/**
 * Makes logins cheaper, because a story needs about twenty. With `-r`, sshd forks for each connection without executing
 * itself again. The message of the day would start four more programs.
 */
const speedUpLogins = `echo SSHD_OPTS=-r >/etc/default/ssh; sed -i /pam_motd/d /etc/pam.d/sshd; systemctl restart ssh`;

/** Creates a stage on a clean host. Close it after use. */
export function createStage(host: LabHost, keyFile: string): Stage {
  const inspector = startInspector(host);
  let current: Theme | undefined;
  let initial: Snapshot | undefined;
  const diskReleases: (() => void)[] = [];
  const snapshot = () => takeSnapshot(host, inspector, current?.probe);

  function releaseDisks(): void {
    for (const release of diskReleases.splice(0)) release();
  }

  /** Undoes a story without a reboot, and returns whether that succeeded. */
  async function restore(script: string | undefined): Promise<boolean> {
    // A mount point cannot be removed, so the script runs first if the story left something mounted.
    const restoreFiles = () =>
      inspector.restore().then(
        () => true,
        () => false,
      );
    const isRestored = await restoreFiles();
    if (script !== undefined) await host.exec(script);
    return (isRestored || (await restoreFiles())) && isDeepStrictEqual(await snapshot(), initial);
  }

  async function enter(theme: Theme): Promise<void> {
    if (theme === current && (await restore(theme.restore))) return;
    if (current !== undefined) await host.reset();
    releaseDisks();
    current = theme;
    for (const name of theme.disks ?? []) diskReleases.push(await attachDevice(host, name, "64M"));
    await host.must(speedUpLogins);
    if (theme.packages !== undefined)
      await host.must(
        `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${theme.packages}`,
      );
    await host.must(`set -e; mkdir /srv/story; cd /srv/story\n${theme.prepare ?? ""}`);
    if (theme.restore !== undefined) await host.exec(theme.restore);
    await inspector.checkpoint();
    initial = await snapshot();
  }

  async function canLogIn(): Promise<boolean> {
    writeFileSync("known_hosts", `${host.address} ${host.hostKey}\n`);
    const options = [
      "BatchMode=yes",
      "IdentityAgent=none",
      "ConnectTimeout=20",
      "UserKnownHostsFile=known_hosts",
      "KexAlgorithms=curve25519-sha256",
    ];
    const login = [
      "-F/dev/null",
      "-i",
      keyFile,
      ...options.map((option) => `-o${option}`),
      `deploy@${host.address}`,
    ];
    return (await run(["ssh", ...login, "sudo -n sshd -t"])).status === 0;
  }

  function close(): void {
    inspector.close();
    releaseDisks();
  }

  return { host, keyFile, inspector, enter, snapshot, canLogIn, close };
}

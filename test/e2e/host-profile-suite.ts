/** @module Checks that a step on each host profile runs with the programs that the profile names. */
import { describe, expect, test } from "vitest";
import {
  defaultProfile,
  type HostPrograms,
  hostProfiles,
  type ProfileName,
} from "../support/lab/profiles.ts";
import { createKindFixture } from "./kind-fixture.ts";

/** Prints the executable of the shell and of each of its ancestors. */
const printAncestors = `pid=$$; while [ $pid -gt 1 ]; do readlink /proc/$pid/exe; pid=$(awk '/^PPid/ {print $2}' /proc/$pid/status); done`;

const utilities = "cat chmod chown cp ln ls mkdir mktemp mv readlink rm sha256sum stat timeout".split(" ");

const shells: Record<HostPrograms["shell"], string> = { dash: "/usr/bin/dash", BusyBox: "/usr/bin/busybox" };
const sudos: Record<HostPrograms["sudo"], string> = {
  sudo: "/usr/bin/sudo",
  "sudo-rs": "/usr/lib/cargo/bin/sudo",
};
const servers: Record<HostPrograms["sshServer"], string> = {
  OpenSSH: "/usr/sbin/sshd",
  Dropbear: "/usr/sbin/dropbear",
};
const packages: Record<HostPrograms["utilities"], string> = {
  GNU: "coreutils",
  uutils: "rust-coreutils",
  BusyBox: "busybox",
};

export function testHostProfiles(names: readonly ProfileName[]): void {
  const { lab, host, made } = createKindFixture();

  for (const name of names) {
    describe(name, () => {
      if (name !== defaultProfile) lab.useProfile(name);
      const { programs } = hostProfiles[name];

      test("runs steps with the programs that it names", async () => {
        await made("command", {
          script: `{ ${printAncestors}; } >/srv/ancestors
for name in ${utilities.join(" ")}; do readlink -f "$(command -v $name)"; done >/srv/utilities`,
          creates: "/srv/utilities",
        });

        const ancestors = (await host().must("cat /srv/ancestors")).trim().split("\n");
        expect(ancestors[0]).toBe(shells[programs.shell]);
        expect(ancestors).toContain(sudos[programs.sudo]);
        expect(ancestors.at(-1)).toBe(servers[programs.sshServer]);
        // Debian 12 registers some programs in /bin, which is a link to /usr/bin.
        const owners = await host().must(
          'while read -r path; do dpkg -S "$path" 2>/dev/null || dpkg -S "${path#/usr}"; done </srv/utilities',
        );
        expect(owners.match(/^[^:\n]+/gm)).toEqual(utilities.map(() => packages[programs.utilities]));
        const version = "sed -E 's/[.].*//; s,.*/sid,unstable,' /etc/debian_version";
        expect(await host().must(`echo Debian $(${version})`)).toBe(`${programs.system}\n`);
      });
    });
  }
}

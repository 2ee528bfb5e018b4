/**
 * Tests host failures in the middle of an apply. The completed steps are recorded, and the next apply runs the
 * remaining ones.
 */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const step = (name: string, kind: string, ...settings: string[]): string =>
  `step "${name}" {\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

const demo = step("hit", "package", 'name = "conn3x-demo"');
const isInstalled = 'test -z "$(dpkg --audit)" -a -e /etc/conn3x-demo.conf';

/**
 * Returns a script that makes dpkg run `script` once as a child process, right after it marks its first package as
 * half-installed.
 */
const whileUnpacking = (
  script: string,
): string => `dpkg --purge --force-remove-reinstreq conn3x-demo conn3x-lib
echo '#!/bin/sh
[ "$1" = --fsys-tarfile ] || exec /usr/bin/dpkg-deb "$@"
rm /usr/sbin/dpkg-deb; ${script}' >/usr/sbin/dpkg-deb; chmod +x /usr/sbin/dpkg-deb`;

describeLab("the next apply recovers from", { timeout: 180_000 }, () => {
  const lab = labHosts(1);
  const sh = (script: string) => lab.hosts[0]!.must(script);

  /** Creates a circuit that runs the steps between two marker steps, each of which appends a line to /srv/ran. */
  async function createMarkedCircuit(steps: string) {
    await sh("rm -f /srv/ran");
    const mark = (name: string) => step(name, "command", `run = "echo ${name} >>/srv/ran"`);
    const { run } = createCircuitFixture(lab, mark("before") + steps + mark("after"));
    return {
      fails: () => run("apply -auto-approve", 1),
      async repairs(proof: string) {
        expect(await sh("cat /srv/ran")).toBe("before\n");
        await run("apply -auto-approve");
        expect(await sh(`${proof} && cat /srv/ran`)).toBe("before\nafter\n");
        await run("plan -detailed-exitcode");
      },
    };
  }

  test("a package transaction that was killed", async () => {
    await sh(whileUnpacking("kill -9 $PPID"));
    const { fails, repairs } = await createMarkedCircuit(demo);
    expect(await fails()).toContain("dpkg");
    await repairs(isInstalled);
  });

  test("a package that was unpacked before its dependency", async () => {
    await sh("dpkg --purge conn3x-demo conn3x-lib && dpkg --unpack /srv/lab-apt/conn3x-demo_2.0*.deb");
    const { run } = createCircuitFixture(lab, demo);
    expect(await run("apply -auto-approve")).toContain("Unfinished package installation");
    await sh(isInstalled);
  });

  test("a disk that filled up", async () => {
    await sh("mkdir /small && mount -t tmpfs -o size=64k none /small && echo old >/small/conf");
    const { fails, repairs } = await createMarkedCircuit(
      step("fill", "command", 'run = "! cat /dev/zero >/small/filler"') +
        step("hit", "line", 'path = "/small/conf"', 'line = "new"'),
    );
    expect(await fails()).toMatch(/no space|full/i);
    expect(await sh("rm /small/filler; ls -A /small; cat /small/conf")).toBe("conf\nold\n");
    await repairs("grep -qx new /small/conf");
  });

  test("a user that was deleted during the apply", async () => {
    const { fails, repairs } = await createMarkedCircuit(
      step("account", "user", 'name = "webapp"') +
        step("somebody", "command", 'run = "userdel webapp"') +
        step("hit", "directory", 'path = "/srv/webapp"', 'owner = "webapp"'),
    );
    expect(await fails()).toMatch(/user.{1,4}webapp/);
    await repairs('test "$(stat -c %U /srv/webapp)" = webapp');
  });

  test("a reboot during a package transaction", async () => {
    await sh(`mkfifo /run/unpacking; ${whileUnpacking("echo >/run/unpacking; sleep 600")}`);
    const { fails, repairs } = await createMarkedCircuit(demo);
    await Promise.all([fails(), sh("cat /run/unpacking").then(() => lab.hosts[0]!.reboot())]);
    await repairs(isInstalled);
  });
});

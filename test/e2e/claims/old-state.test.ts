/**
 * Tests the upgrade of a state that a version without claims wrote. That version applied `before-claims.hcl` to a lab
 * host. In its state, the connection settings were replaced with placeholders, and the machine ID was removed.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { publicKeys } from "./step-runner.ts";

const read = (name: string) => readFileSync(join(import.meta.dirname, name), "utf8");

/** Repeats the changes that the old version made on its host. */
const oldApply = `set -e
mkdir /srv/upgrade; cd /srv/upgrade
echo text >file; ln -s file link; printf '[main]\\nk = 1\\n' >app.ini
groupadd -g 2100 -U plain upgrade
echo '${publicKeys[0]}' >>~plain/.ssh/authorized_keys
echo 'net.ipv4.ip_forward = 1' >/etc/sysctl.d/zz-conn3x.conf
echo 'tmpfs /mnt tmpfs defaults 0 0' >>/etc/fstab; mount /mnt
printf '# Managed by Conn3x.\\nplain soft nproc 100\\n' >/etc/security/limits.d/a.conf
printf '# Managed by Conn3x.\\nplain soft nproc 200\\n' >/etc/security/limits.d/b.conf`;

describeLab("a state from a version without claims", () => {
  const lab = labHosts(1);

  test("needs no change on the host, and still records which objects Conn3x created", async () => {
    const host = lab.hosts[0]!;
    const listContents = () =>
      host.must(
        "ls /srv /etc/sysctl.d /etc/security/limits.d; cat /etc/fstab ~plain/.ssh/authorized_keys; findmnt /mnt || :",
      );
    const listInodes = () =>
      host.must("find /etc /srv /home /mnt -printf '%p %i %C@\\n'; systemctl show -p MainPID cron");
    const { directory } = createCircuitFixture(lab, read("before-claims.hcl"));
    const run = async (name: string, option: string) =>
      expect(await conn3xJson(directory, name, option)).toMatchObject({ status: 0 });
    const state = read("before-claims.tfstate")
      .replaceAll("ADDRESS", host.address)
      .replaceAll("HOST_KEY", host.hostKey)
      .replaceAll("KEY_FILE", lab.lab.keyFile);
    writeFileSync(join(directory, "terraform.tfstate"), state);
    const original = await listContents();
    await host.must(oldApply);
    const inodes = await listInodes();

    await run("plan", "-detailed-exitcode");
    await run("apply", "-auto-approve");
    expect(await listInodes()).toBe(inodes);

    await run("destroy", "-auto-approve");
    expect(await listContents()).toBe(original);
  });
});

/** Tests that the guards of guarantee G5 accept the changes that leave the host reachable. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { createGuardFixture, dropIn, keys } from "./guard-fixture.ts";

describeLab("harmless changes to the objects that a login needs", () => {
  const { apply, made, settled, driver, problem, sh, snapshot, logIn, planCodes } = createGuardFixture();

  test("accepts a restricted entry below the entry of the login's key", async () => {
    const settings = { path: keys, line: `command="/usr/bin/false" ${await sh(`cut -d' ' -f1,2 ${keys}`)}` };
    expect(await planCodes("line", settings)).toEqual([]);
    await settled("line", settings);
    expect(await logIn()).toBe("root");
  });

  test.each<readonly [string, PlainObject]>([
    ["line", { path: keys, line: publicKey(1) }],
    ["authorized_key", { user: "deploy", path: keys, key: publicKey(1) }],
    ["file", { path: dropIn, content: "MaxAuthTries 5\n" }],
    ["file", { path: "/etc/sudoers.d/other", content: "plain ALL=(ALL) ALL\n", mode: "0440" }],
    ["line", { path: "/etc/fstab", line: "/dev/missing /data ext4 nofail 0 2" }],
    ["directory", { path: "/home/deploy", mode: "0700" }],
    ["line", { path: "/home/deploy/.bashrc", line: "alias l=ls" }],
    ["line", { path: "/etc/security/pam_env.conf", line: "PATH DEFAULT=/opt/app/bin:/usr/bin:/usr/sbin" }],
    ["line", { path: "/etc/pam.d/su", line: "auth required pam_wheel.so" }],
    ["line", { path: "/etc/hosts.allow", line: "rpcbind: 192.0.2.1", create: true }],
  ])("applies and removes %s %j without a warning", async (kind, settings) => {
    expect(await planCodes(kind, settings)).toEqual([]);
    const stored = await settled(kind, settings);
    expect((await driver(kind).apply(stored, undefined)).diagnostics).toEqual([]);
    expect(await logIn()).toBe("root");
    expect(await sh("ls -d /run/conn3x-trial 2>/dev/null; true")).toBe("");
  });

  test.each([
    ["/etc/ssh/sshd_config", "NoSuchOption yes\n"],
    [keys, `${publicKey(1)}\n`],
  ])("does not rehearse the ignored content of the adopted file %s", async (path, content) => {
    const settings = { path, content, drift: { ignore: ["content"] } };
    const before = await snapshot();
    expect(await planCodes("file", settings)).toEqual([]);
    await made("file", settings);
    expect(await snapshot()).toBe(before);
  });

  test("keeps the repair of a configuration although sshd's runtime directory is missing", async () => {
    await made("directory", { path: "/srv/connected" });
    await sh(`echo NoSuchOption yes >${dropIn}; rmdir /run/sshd`);
    await made("file", { path: dropIn, content: "MaxAuthTries 5\n" });
    expect(await sh(`cat ${dropIn}`)).toBe("MaxAuthTries 5");
  });

  test("follows sshd to a port that a file selects", async () => {
    expect(problem(await apply("file", { path: dropIn, content: "Port 2222\n" }))).toContain(
      "Set port = 2222",
    );
    expect(await sh("ss -Hltn 'sport = 2222'")).not.toBe("");
  });
});

describeLab("a replaced host key", () => {
  const { host, apply, problem } = createKindFixture();

  test("is kept, and later changes to sudoers are not mistaken for lockouts", async () => {
    const content = await host().must("ssh-keygen -q -t ed25519 -N '' -f /root/new && cat /root/new");
    const key = { path: "/etc/ssh/ssh_host_ed25519_key", content, mode: "0600" };
    await host().must(`rm -f ${key.path}.pub`);
    expect(problem(await apply("file", key))).toContain("has replaced a host key");
    const { diagnostics } = await apply("sudoers", {
      name: "other",
      users: ["plain"],
      commands: ["/bin/ls"],
    });
    expect(diagnostics.map(({ severity }) => severity)).toEqual(["warning"]);
    expect(await host().must("sudo -l -U plain")).toContain("/bin/ls");
  });
});

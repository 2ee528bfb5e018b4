/**
 * Tests guarantee G5 for steps of any kind that change the objects which a login or the boot depends on. OpenSSH's own client
 * decides whether the host is still reachable.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { script } from "../../../src/host/shell/script.ts";
import {
  beginUnconfirmedChange,
  rollBackAbandonedChange,
  rollbackDirectory,
  userRollbackPrefix,
} from "../../../src/host/shell/unconfirmed-change.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createStepRunner, type Steps } from "../claims/step-runner.ts";
import {
  type BreakingStep,
  createGuardFixture,
  dropIn,
  keys,
  lockout,
  rejected,
  unverified,
} from "./guard-fixture.ts";

/** Steps that would break the next login, or that the owning program rejects. */
const breakingSteps: readonly BreakingStep[] = [
  ["line", { path: keys, regexp: "^ssh-", state: "absent" }, lockout],
  ["file", { path: dropIn, content: "NoSuchOption yes\n" }, rejected],
  ["file", { path: dropIn, content: "AllowUsers nobody\n" }, lockout],
  ["file", { path: "/etc/sudoers.d/zz", content: "deploy ALL=(ALL) !ALL\n", mode: "0440" }, lockout],
  ["directory", { path: "/home/deploy", mode: "0777" }, lockout],
  ["authorized_key", { user: "deploy", key: publicKey(1), exclusive: true }, lockout],
  ["sudoers", { name: "deploy", state: "absent" }, lockout],
  ["user", { name: "deploy", shell: "/usr/sbin/nologin" }, lockout],
  ["line", { path: "/etc/fstab", line: "/dev/missing /data ext4 defaults 0 2", create: true }, rejected],
];

describeLab("guards on the objects that a login needs", () => {
  const {
    lab,
    host,
    ssh,
    apply,
    made,
    driver,
    problem,
    planProblems,
    sh,
    snapshot,
    logIn,
    planCodes,
    expectRollback,
  } = createGuardFixture();

  test.each(breakingSteps)("reports and rolls back %s %j", expectRollback);

  const readLoginKey = () => sh(`cut -d' ' -f1,2 ${keys}`);
  test.each<readonly [string, string, (key: string) => PlainObject]>([
    [
      "overrides the entry of the login's key",
      "line",
      (key) => ({ line: `restrict,command="/usr/bin/false" ${key} backup`, insert_before: "^ssh-" }),
    ],
    [
      "removes the login's key in the name of another user",
      "authorized_key",
      (key) => ({ user: "plain", key, state: "absent" }),
    ],
    [
      "restricts the login's key in the name of another user",
      "authorized_key",
      (key) => ({ user: "plain", key, options: 'command="false"', replace_existing_options: true }),
    ],
  ])("reports and rolls back a step that %s", async (_, kind, settings) =>
    expectRollback(kind, { path: keys, ...settings(await readLoginKey()) }, lockout),
  );

  test("rolls back a startup file that breaks only a real login", async () => {
    const before = await snapshot();
    const line = '[ -z "$SSH_CONNECTION" ] || exit';
    const settings = { path: "/home/deploy/.bashrc", line, insert_before: "BOF", create: true };
    expect(problem(await apply("line", settings))).toContain("The change was rolled back.");
    expect(await snapshot()).toBe(before);
    expect(await logIn()).toBe("root");
  });

  test("rolls back the removal of the step that holds the login's only key", async () => {
    const stored = await made("line", {
      path: "/home/deploy/.ssh/authorized_keys2",
      line: await sh(`cat ${keys}`),
      create: true,
    });
    onTestFinished(async () => void (await sh(`rm ${keys}2`)));
    await sh(`: >${keys}`);
    expect(problem(await driver("line").apply(stored, undefined))).toContain("The change was rolled back.");
    expect(await logIn()).toBe("root");
  });

  test("warns and rolls back for a login without root privileges", async () => {
    const settings = { path: keys, content: "", ssh: ssh({ become: false }) };
    const before = await snapshot();
    expect(await planCodes("file", settings)).toEqual([unverified]);
    expect(problem(await apply("file", settings))).toContain("The change was rolled back.");
    expect(await snapshot()).toBe(before);
  });

  test("restores only the guarded files of a tree", async () => {
    const source = mkdtempSync(join(tmpdir(), "keys-"));
    onTestFinished(() => rmSync(source, { recursive: true }));
    writeFileSync(join(source, "authorized_keys"), `${publicKey(1)}\n`);
    const settings = { path: "/home/deploy/.ssh", source, owner: "deploy" };
    expect(await planCodes("tree", settings)).toEqual([lockout]);
    expect(problem(await apply("tree", settings))).toContain("Only the changes to the authorized keys");
    expect(await logIn()).toBe("root");
  });

  test("a handler does not restart sshd with a configuration that was already invalid", async () => {
    await sh(`echo NoSuchOption yes >${dropIn}`);
    expect(problem(await apply("service_action", { name: "ssh", action: "restart" }))).toContain(
      "NoSuchOption",
    );
    expect(await sh("systemctl is-active ssh")).toBe("active");
  });

  test("tests a delivered file only together with its later edits", async () => {
    const { run } = createStepRunner(lab);
    const steps = (user: string): Steps => ({
      deliver: ["file", `path = "${dropIn}"; content = "AllowUsers nobody\\n"`],
      edit: ["line", `path = "${dropIn}"; line = "AllowUsers ${user}"`],
    });
    expect((await run(steps("plain"), "apply -auto-approve", 1)).map(({ code }) => code)).toContain(
      "login-lockout",
    );
    expect(await sh("ls /etc/ssh/sshd_config.d")).not.toContain("a.conf");
    await run(steps("deploy"), "apply -auto-approve");
    expect(await sh("sshd -T | tr A-Z a-z | grep allowusers")).toBe("allowusers nobody\nallowusers deploy");
    expect(await logIn()).toBe("root");
  });

  test("rolls back the first step of a saved plan, which starts without a connection", async () => {
    const { run } = createStepRunner(lab);
    const steps: Steps = { clear: ["file", `path = "${keys}"; content = ""`] };
    await run(steps, "plan -out=saved");
    expect((await run(steps, "apply saved", 1)).map(({ code }) => code)).toContain("login-lockout");
    expect(await logIn()).toBe("root");
  });

  test("does not accept the untested content that a killed run has left", async () => {
    const content = "DenyUsers deploy\n";
    const pending = { id: "0", directory: rollbackDirectory, seconds: 600 };
    const [change, undo] = [script`printf %s ${content} >${dropIn}`, script`rm ${dropIn}`];
    await sh(beginUnconfirmedChange({ ...pending, change, undo }).text);
    expect(await planProblems("file", { path: dropIn, content })).toMatchObject([
      { code: "unconfirmed-change" },
    ]);
    expect(problem(await apply("file", { path: dropIn, content }))).toContain("The change was rolled back.");
    expect(await sh("ls /etc/ssh/sshd_config.d")).not.toContain("a.conf");
  });

  const rule = "/etc/sudoers.d/rule";
  const guardedSteps: readonly (readonly [kind: string, settings: string, path: string, text: string])[] = [
    ["sudoers", 'name = "rule"; content = "plain ALL=(ALL) ALL\\n"', rule, "plain"],
    ["file", `path = "${dropIn}"; content = "MaxAuthTries 5\\n"`, dropIn, "MaxAuthTries"],
    ["line", `path = "${keys}"; line = "${publicKey(3)}"`, keys, publicKey(3)],
    ["authorized_key", `user = "deploy"; key = "${publicKey(3)}"`, keys, publicKey(3)],
  ];

  /** Deletes the lines with a text as a killed run would, without confirming the change. */
  async function abandonDeletion(path: string, text: string): Promise<void> {
    const saved = `${rollbackDirectory}/saved`;
    const change = script`cp -a ${path} ${saved}; grep -vF ${text} ${saved} >${path} || rm ${path}`;
    const pending = { id: "1", directory: rollbackDirectory, seconds: 600 };
    await sh(beginUnconfirmedChange({ ...pending, change, undo: script`cp -a ${saved} ${path}` }).text);
  }

  test.each(guardedSteps)(
    "completes the removal of %s that a killed run has left",
    async (kind, settings, path, text) => {
      const { run } = createStepRunner(lab);
      await run({ guarded: [kind, settings] }, "apply -auto-approve");
      await abandonDeletion(path, text);
      await run({ guarded: [kind, settings] }, "destroy -auto-approve");
      await sh(rollBackAbandonedChange.text);
      expect(await sh(`cat ${path} 2>/dev/null; true`)).not.toContain(text);
    },
  );

  test.each([
    ["its own change", true, "true"],
    ["the change of another user", false, "chown -R plain . && chmod -R a+rwx ."],
    ["a change that other users can modify", false, "chmod 777 ."],
    [
      "a foreign change that is named like the first word of its own",
      false,
      `chown -R plain . && chmod -R a+rwx . && install -d -m 700 -o deploy "$PWD x"`,
    ],
    ["a change from before a reboot", false, "touch -d yesterday ."],
  ])("a login without become finds %s: %s", async (_, isRolledBack, alter) => {
    const directory = `${userRollbackPrefix}2`;
    await prepare(
      `mkdir -m 700 ${directory} ${directory}/pending-2 && cd ${directory} && echo 'touch /tmp/undone' >undo && chown -R deploy . && ${alter}`,
      `rm -rf ${directory} "${directory} x" /tmp/undone`,
    );
    await sh(script`runuser -u deploy -- sh -c ${rollBackAbandonedChange.text}`.text);
    expect(await sh("ls /tmp/undone 2>/dev/null; true")).toBe(isRolledBack ? "/tmp/undone" : "");
  });

  test.each([
    ["gid = 3001", "groupmod -g 3001 staffers", "staffers:x:3001:deploy"],
    ["members = []", "gpasswd -d deploy staffers", "staffers:x:3000:"],
    ['state = "absent"', "groupdel staffers", ""],
  ])("completes the change of a group to %s that a killed run has left", async (setting, command, entry) => {
    await sh("groupadd -g 3000 -U deploy staffers");
    onTestFinished(async () => void (await host().exec("groupdel staffers")));
    await sh(
      beginUnconfirmedChange({
        ...{ id: "1", directory: rollbackDirectory, seconds: 600 },
        change: script`cp -a /etc/group /etc/gshadow ${rollbackDirectory}; sh -c ${command}`,
        undo: script`cd ${rollbackDirectory} && cp -a group gshadow /etc`,
      }).text,
    );
    await createStepRunner(lab).run({ a: ["group", `name = "staffers"; ${setting}`] }, "apply -auto-approve");
    await sh(rollBackAbandonedChange.text);
    expect(await sh("getent group staffers || :")).toBe(entry);
  });

  /** Runs a script, and another one when the test has finished. */
  async function prepare(setUp: string, cleanUp: string): Promise<void> {
    onTestFinished(async () => void (await sh(cleanUp)));
    await sh(setUp);
  }

  test("a plan does not change a device that a masked unit links to", async () => {
    const path = "/etc/systemd/system/sshd.socket";
    await prepare(`ln -s /dev/null ${path}`, `rm ${path}; chmod 666 /dev/null`);
    await planProblems("permissions", { path, mode: "0644" });
    expect(await sh("stat -c %a /dev/null")).toBe("666");
  });

  test("a plan does not let the login's startup files gain privileges", async () => {
    const startup = "grep -q 'NoNewPrivs:.1' /proc/self/status || printenv SSH_CONNECTION >/dev/null || exit";
    await prepare(
      `cp -a ~deploy/.bashrc /root/bashrc; echo "${startup}" >~deploy/.bashrc`,
      "mv /root/bashrc ~deploy/.bashrc",
    );
    // A rehearsal that could gain privileges would stop at the first line, and would miss the effect of the second.
    expect(await planCodes("line", { path: "/home/deploy/.bashrc", line: "exit" })).toEqual([lockout]);
  });

  test("a plan checks the target of a linked ruleset, and survives a link to a device", async () => {
    await prepare(
      "echo 'flush ruleset' >/srv/rules; ln -s /srv/rules /etc/nftables.conf; ln -s /dev/zero /etc/sudoers.d/a.b",
      "rm /etc/nftables.conf /etc/sudoers.d/a.b",
    );
    const content =
      "table inet a { chain b { type filter hook input priority 0; policy drop; ip saddr 192.0.2.1 accept; }; }\n";
    expect(await planCodes("file", { path: "/etc/nftables.conf", content, follow: true })).toEqual([
      unverified,
    ]);
    expect(await planCodes("file", { path: keys, content: "" })).toEqual([lockout]);
  });

  test.each<readonly [string, PlainObject, string]>([
    ["file", { path: dropIn, secret_content: "Port 22987\n" }, "22987"],
    ["link", { path: dropIn, target: "/etc/shadow" }, "99999"],
  ])("a plan of %s %j does not quote %s", async (kind, settings, secret) => {
    const problems = JSON.stringify(await planProblems(kind, settings));
    expect(problems).toContain("sshd");
    expect(problems).not.toContain(secret);
  });

  test("a plan does not reach the real files through /proc", async () => {
    const before = await snapshot();
    await planProblems("file", { path: `/proc/1/root${dropIn}`, content: "Port 1\n" });
    await sh(`ln -s /proc/1/root/etc/nologin ${dropIn}`);
    onTestFinished(async () => void (await sh(`rm -f ${dropIn}`)));
    await planProblems("line", { path: dropIn, line: "Port 1", create: true });
    await sh(`rm ${dropIn}`);
    expect(await snapshot()).toBe(before);
  });

  test.each<readonly [string, PlainObject]>([
    ["file", { path: "/etc/network/interfaces", content: "auto lo\n" }],
    [
      "file",
      {
        path: "/etc/nftables.conf",
        content:
          "table inet a { chain b { type filter hook input priority 0; policy drop; ip saddr 192.0.2.1 accept; }; }\n",
      },
    ],
    ["file", { path: "/etc/default/dropbear", content: "DROPBEAR_PORT=2\n" }],
    ["link", { path: "/etc/systemd/system/sysinit.target", target: "/dev/null" }],
    ["line", { path: "/etc/crypttab", line: "data /dev/missing none", create: true }],
    ["mount", { path: "/home", source: "tmpfs", type: "tmpfs" }],
  ])("a plan warns about %s %j, which an apply cannot test", async (kind, settings) => {
    expect(await planCodes(kind, settings)).toContain(unverified);
  });
});

/** A user who sabotages their own key file stops neither the loss of their access nor changes to other accounts (rule X6). */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { setUpSoftwareTests } from "../software/software-fixture.ts";

const prefix = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI";
const [oldKey, newKey] = [`${prefix}A${"a".repeat(42)}`, `${prefix}A${"b".repeat(42)}`];

describeLab("traps in a home directory", () => {
  const { lab, sh } = setUpSoftwareTests();
  let directory = "";
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-traps-"));
  });
  afterEach(async () => {
    rmSync(directory, { recursive: true, force: true });
    await sh("for user in mal bob; do userdel $user || :; rm -rf /home/$user; done 2>/dev/null");
  });

  async function run(body: string, status: number, ...args: string[]): Promise<string> {
    const text = `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${body}}\n`;
    writeFileSync(join(directory, "main.circuit.hcl"), text);
    const result = await conn3x(directory, ...(args.length > 0 ? args : ["apply", "-auto-approve"]));
    expect(result.status, result.output).toBe(status);
    return result.output;
  }
  const setTrap = () => sh("su - mal -c 'mv .ssh s2; ln -s /proc/self/root/home/mal/s2 .ssh'");
  const readKeys = (user: string) => sh(`cat /home/${user}/.ssh/authorized_keys`);
  const userStep = (name: string) =>
    `step "${name}" {\n user { name = "${name}" }\n on_remove = "delete"\n}\n`;
  const keyStep = (user: string, key: string) =>
    `step "${user}_key" {\n authorized_key {\n user = "${user}"\n key = "${key}"\n}\n}\n`;
  const account = (name: string, key: string) => userStep(name) + keyStep(name, key);
  const accounts = (people: string) =>
    `module "accounts" {\n source = "conn3x//accounts"\n people = { ${people} }\n}\n`;

  test("the accounts module deletes the user and revokes a colleague's key", async () => {
    await run(accounts(`mal = { keys = ["${oldKey}"] }, bob = { keys = ["${oldKey}"] }`), 0);
    await setTrap();
    expect(await run(accounts(`bob = { keys = ["${newKey}"] }`), 0)).toContain(
      "Warning: Cannot edit the file",
    );
    expect(await sh("getent passwd mal || :")).toBe("");
    expect(await readKeys("bob")).toBe(newKey);
  });

  test.each(["KILL", "STOP"])("deletes a user who keeps sending SIG%s to their processes", async (signal) => {
    await run(accounts(`mal = { keys = ["${oldKey}"] }`), 0);
    const loop = `local $SIG{TERM} = "IGNORE"; kill "${signal}", -1 while time < $^T + 60`;
    await sh(`systemd-run -q --collect -u signals -p Type=exec --uid mal perl -e '${loop}'`);
    await run(accounts(""), 0);
    expect(await sh("getent passwd mal || systemctl is-active signals || :")).toBe("inactive");
  });

  test("replaces 1 MiB of copies of a key, and suspends a user who runs chsh after the plan (P5)", async () => {
    await run(accounts(`mal = { keys = ["${oldKey}"] }`), 0);
    await sh(`seq -f '${oldKey} %g' 12000 >~mal/.ssh/authorized_keys`);
    const suspended = accounts(`mal = { keys = ["${oldKey}"], expires = "2020-01-01" }`);
    await run(suspended, 0, "plan", "-out=saved");
    await sh("chsh -s /bin/dash mal");
    await run(suspended, 0, "apply", "saved");
    expect([await readKeys("mal"), await sh("getent shadow mal | cut -d: -f8")]).toEqual([oldKey, "18262"]);
  });

  test("only the user's own key step fails, in an update and in a removal", async () => {
    await run(account("mal", oldKey) + account("bob", oldKey), 0);
    await setTrap();
    expect(await run(account("mal", newKey) + account("bob", newKey), 1)).toContain(
      "1 failed, 0 not applied",
    );
    expect(await readKeys("bob")).toBe(newKey);
    expect(await run(account("bob", oldKey), 1)).toContain("1 failed, 0 not applied");
    expect(await sh("getent passwd mal || :")).toBe("");
    expect(await readKeys("bob")).toBe(oldKey);
    await run(account("bob", oldKey), 0);
  });

  test("a key file that changes after the plan does not block the host (P5)", async () => {
    await run(account("mal", oldKey) + account("bob", oldKey), 0);
    const rotated = account("mal", newKey) + account("bob", newKey);
    await run(rotated, 0, "plan", "-out=saved");
    await sh("sed -i 's/^/no-pty /' ~mal/.ssh/authorized_keys");
    expect(await run(rotated, 1, "apply", "saved")).toContain("Host has changed since the plan");
    expect([await readKeys("mal"), await readKeys("bob")]).toEqual([`no-pty ${oldKey}`, newKey]);
  });

  test.each([
    ["the directory", "ln -s site/.ssh .ssh", "/home/mal"],
    ["the file", "mkdir .ssh && ln -s ../site/.ssh/authorized_keys .ssh", "/home/mal"],
    ["the directory, if the other one is a link too", "ln -s site/keys .ssh", "/home/mal"],
    ["the home", "ln -s site home", "/home/mal/home"],
  ])("a link of %s does not add a key to an account below the user's directory", async (_, trap, home) => {
    const keys = trap.includes("site/keys") ? "mkdir keys && ln -s keys .ssh" : "mkdir .ssh";
    await sh(`set -e; useradd -m mal; chmod 755 ~mal; useradd -m -d /home/mal/site bob
      su - bob -c '${keys} && echo ${oldKey} >.ssh/authorized_keys'; su - mal -c '${trap}'; usermod -d ${home} mal`);
    for (const step of [keyStep("mal", newKey), keyStepAt(`${home}/.ssh/authorized_keys`)])
      expect(await run(step, 1)).toMatch(/symbolic\s+link/);
    expect(await readKeys("mal/site")).toBe(oldKey);
  });

  const nestedHomes = `set -e; useradd -m mal; chmod 755 ~mal; useradd -m -d /home/mal/site bob
    usermod -d /home/mal/home mal; cd /home/mal`;
  const keyFile = "/home/mal/home/.ssh/authorized_keys";
  const fileStep = (path: string) => `step "f" {\n file {\n path = "${path}"\n content = "${newKey}"\n}\n}\n`;
  const keyStepAt = (path: string) => keyStep("mal", newKey).replace("user =", `path = "${path}"\n user =`);

  test("a link does not create .ssh in another account's home", async () => {
    await sh(`${nestedHomes}; ln -s site home; chown -h mal home`);
    const before = await sh("stat -c %y ~bob");
    const directoryStep = 'step "d" {\n directory { path = "/home/mal/home/.ssh" }\n}\n';
    const treeStep = 'step "t" {\n tree {\n path = "/home/mal/home/.ssh"\n source = "keys"\n}\n}\n';
    mkdirSync(join(directory, "keys"));
    writeFileSync(join(directory, "keys/authorized_keys"), newKey);
    for (const step of [fileStep(keyFile), directoryStep, treeStep, keyStep("mal", newKey)]) {
      const output = await run(step, 1);
      expect(await sh("stat -c %y ~bob")).toBe(before);
      expect(output).toMatch(/\.ssh\s+directory\s+of\s+the\s+user\s+bob/);
    }
  });

  test.each([
    ["a renamed home", "mv site home", keyStep("mal", newKey)],
    ["a renamed home with root's .ssh", "chown -R root site/.ssh; mv site home", keyStepAt(keyFile)],
    ["a renamed home without .ssh", "rm -r site/.ssh; mv site home", keyStepAt(keyFile)],
    [
      "a link with another name",
      "mv site/.ssh site/k; ln -s site/k k",
      keyStepAt("/home/mal/k/authorized_keys"),
    ],
  ])("%s does not add a key to another account", async (_, trap, step) => {
    await sh(`${nestedHomes}; su - bob -c 'mkdir .ssh; echo ${oldKey} >.ssh/authorized_keys'; ${trap}`);
    const refusal = /belongs\s+to\s+the\s+user\s+"?bob/;
    expect(await run(step, step.includes("path") ? 1 : 0, "plan")).toMatch(refusal);
    expect(await run(step, 1)).toMatch(refusal);
    expect(await sh(`grep -rl '${newKey}' /home/mal || :`)).toBe("");
  });

  test("a home that is renamed just before the write does not receive the key", async () => {
    // Conn3x runs chmod on the new .ssh directory, between its last read and the write.
    await sh(`${nestedHomes}; install -d -o mal home; su - bob -c 'mkdir .ssh'
      printf '%s\\n' '#!/bin/sh' '[ "$*" != "0700 ." ] || (cd /home/mal; mv home old; mv site home)' 'exec /bin/chmod "$@"' >/usr/local/bin/chmod
      /bin/chmod 755 /usr/local/bin/chmod`);
    const output = await run(keyStep("mal", newKey), 1).finally(() => sh("rm /usr/local/bin/chmod"));
    expect(output).toMatch(/belongs\s+to\s+another\s+user/);
    expect(await sh("ls -A /home/mal/home/.ssh /home/mal/old/.ssh | grep -c keys || :")).toBe("0");
  });

  test("revokes a key in a file of another account", async () => {
    await sh(`${nestedHomes}; su - bob -c 'mkdir .ssh; echo ${newKey} >.ssh/authorized_keys'; mv site home`);
    await run(keyStep("mal", newKey).replace("user =", 'state = "absent"\n user ='), 0);
    expect(await readKeys("mal/home")).toBe("");
  });

  test("follows a link to root's .ssh in the user's own directory", async () => {
    await sh("useradd -m mal && su - mal -c 'mkdir r1 && ln -s r1 current' && mkdir ~mal/r1/.ssh");
    await run(fileStep("/home/mal/current/.ssh/known_hosts"), 0);
    expect(await sh("cat ~mal/r1/.ssh/known_hosts")).toBe(newKey);
  });

  test("follows a link to the user's own directory", async () => {
    await sh("useradd -m mal && su - mal -c 'mkdir -p dotfiles/ssh && ln -s dotfiles/ssh .ssh'");
    await run(keyStep("mal", newKey), 0);
    expect(await sh("cat ~mal/dotfiles/ssh/authorized_keys")).toBe(newKey);
  });
});

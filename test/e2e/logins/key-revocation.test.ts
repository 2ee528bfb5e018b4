/** `authorized_key` grants, restricts and revokes keys. Real SSH logins decide whether it worked. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { conn3x, providerFile } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";
import { setUpSoftwareTests } from "../software/software-fixture.ts";

describeLab("revocation of authorized keys", () => {
  const { lab, sh, apply, made, settled, converge, fails, remove, planned, driver, ssh, provider } =
    setUpSoftwareTests();
  const keys = { a: "", b: "", c: "" };
  const user = "kim";
  beforeAll(async () => {
    await sh(`useradd -m -p '*' ${user}; mkdir -p /etc/ssh/keys`);
    for (const name of ["a", "b", "c"] as const)
      keys[name] = await sh(
        `ssh-keygen -qt ed25519 -N '' -C ${name} -f /root/${name}; cat /root/${name}.pub`,
      );
  });
  beforeEach(() => sh("rm -rf ~kim/.ssh /etc/ssh/keys/*; install -d -m 700 -o kim ~kim/.ssh"));

  /** Logs in with each key, from the host itself. A key that works prints its name, or runs its forced command. */
  const logins = (names = "a b c") =>
    sh(`for name in ${names}; do
ssh -nqF none -i /root/$name -o BatchMode=yes -o KexAlgorithms=curve25519-sha256 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null kim@127.0.0.1 echo $name || :
done | xargs`);
  const addByHand = (file: string, ...lines: string[]) =>
    sh(`printf '%s\\n' '${lines.join("' '")}' >>${file}; chown kim: ${file}`);
  const [first, second] = ["~kim/.ssh/authorized_keys", "~kim/.ssh/authorized_keys2"];
  async function configureFiles(files: string): Promise<void> {
    const dropIn = "/etc/ssh/sshd_config.d/keys.conf";
    const restart = "systemctl reset-failed ssh; systemctl restart ssh";
    await sh(`printf 'Match User kim\\nAuthorizedKeysFile %s\\n' '${files}' >${dropIn}; ${restart}`);
    onTestFinished(async () => void (await sh(`rm ${dropIn}; ${restart}`)));
  }

  test.each([
    ["authorized_keys2", undefined, second],
    ["a file with %u", ".ssh/authorized_keys /etc/ssh/keys/%u", "/etc/ssh/keys/kim"],
    ["a file with %h, %U and %%", ".ssh/authorized_keys %h/.ssh/%U%%", "~kim/.ssh/$(id -u kim)%"],
  ])("absent and exclusive revoke keys in %s", async (_, files, file) => {
    if (files !== undefined) await configureFiles(files);
    await addByHand(file, keys.a, keys.b);
    await settled("authorized_key", { user, key: keys.a, state: "absent" });
    expect(await logins("a b")).toBe("b");
    const exclusive = { user, key: keys.c, exclusive: true };
    const stored = await settled("authorized_key", exclusive);
    await addByHand(file, keys.a);
    await converge("authorized_key", exclusive, stored);
    expect(await logins()).toBe("c");
  });

  test.each([
    ["going back", "a c", () => ({ user, key: keys.a })],
    ["removal", "c", () => undefined],
  ])("%s revokes the key that a failed update added", async (_, remaining, next) => {
    await addByHand(first, keys.c);
    const stored = await settled("authorized_key", { user, key: keys.a });
    await addByHand(second, keys.a);
    // A mount point cannot be replaced, so the update fails after it has written the first file.
    await sh(`mount --bind ${second} ${second}`);
    const update = await apply("authorized_key", { user, key: `${keys.b}\n${keys.c}` }, stored).finally(() =>
      sh(`umount ${second}`),
    );
    expect(update.diagnostics).toMatchObject([{ severity: "error" }]);
    expect(await logins()).toBe("a b c");
    const settings = next();
    if (settings === undefined) expect(await remove("authorized_key", update)).toBe("");
    else await converge("authorized_key", settings, update);
    expect(await logins()).toBe(remaining);
  });

  test("absent revokes an RSA key whose line names a signature algorithm", async () => {
    const key = await sh("ssh-keygen -qt rsa -b 2048 -N '' -f /root/rsa; cat /root/rsa.pub");
    await addByHand(first, key.replace("ssh-rsa", "rsa-sha2-512"));
    expect(await logins("rsa")).toBe("rsa");
    await settled("authorized_key", { user, key, state: "absent" });
    expect(await logins("rsa")).toBe("");
  });

  test("without root, both default files are edited", async () => {
    await addByHand(second, keys.a);
    await sh(`cat ~deploy/.ssh/authorized_keys >${first}; chown kim: ${first}`);
    const ssh = { address: lab.hosts[0]!.address, host_key: lab.hosts[0]!.hostKey, agent: false };
    const login = { ...ssh, user, private_key_file: lab.lab.keyFile };
    await made("authorized_key", { user, key: keys.a, state: "absent", ssh: login });
    expect(await logins("a")).toBe("");
  });

  test("a file that all users share is not edited, and a key in it is reported", async () => {
    await configureFiles(".ssh/authorized_keys /etc/ssh/keys/admins");
    await addByHand("/etc/ssh/keys/admins", keys.a);
    expect(await planned("authorized_key", { user, key: keys.b, exclusive: true })).toContain("/admins");
    await settled("authorized_key", { user, key: keys.b, exclusive: true });
    const absent = { user, key: keys.a, state: "absent" };
    expect(await fails("authorized_key", absent)).toContain('path = "/etc/ssh/keys/admins"');
    expect(await logins("a b")).toBe("a b");
    await made("authorized_key", { ...absent, path: "/etc/ssh/keys/admins" });
    await made("authorized_key", absent);
    expect(await logins("a")).toBe("");
  });

  test("a plan warns before a user's key is added to a file that sshd also reads for root", async () => {
    const dropIn = "/etc/ssh/sshd_config.d/all.conf";
    await sh(`echo AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/keys/all /etc/ssh/keys/%u >${dropIn}`);
    onTestFinished(async () => void (await sh(`rm ${dropIn}`)));
    const shared = { user, key: keys.a, path: "/etc/ssh/keys/all" };
    expect(await planned("authorized_key", shared)).toContain("log in as those users, including root");
    for (const other of [{ user: "root" }, { path: "/etc/ssh/keys/kim" }, { state: "absent" }])
      expect(await planned("authorized_key", { ...shared, ...other })).toBe("");
  });

  test("a plan does not recommend a shared file for a user's key", async () => {
    await configureFiles("/etc/ssh/keys/all");
    expect(await planned("authorized_key", { user, key: keys.a })).toContain("Change AuthorizedKeysFile");
  });

  test("exclusive does not empty the only file that sshd reads", async () => {
    await configureFiles("/etc/ssh/keys/%u");
    await addByHand("/etc/ssh/keys/kim", keys.a);
    const exclusive = { user, key: keys.b, exclusive: true };
    expect(await fails("authorized_key", exclusive)).toContain('path = "/etc/ssh/keys/kim"');
    expect(await logins("a")).toBe("a");
  });

  test("a user's link as authorized_keys2 does not hide a key", async () => {
    await addByHand(first, keys.a);
    await sh("su kim -c 'ln -s authorized_keys ~/.ssh/authorized_keys2'");
    await settled("authorized_key", { user, key: keys.a, exclusive: true });
    await addByHand("~kim/.ssh/hidden", keys.a);
    await sh("su kim -c 'ln -sf hidden ~/.ssh/authorized_keys2'");
    await made("authorized_key", { user, key: keys.b });
    const absent = { user, key: keys.a, state: "absent" };
    await made("authorized_key", absent);
    expect(await logins("a b")).toBe("b");
    await sh(`echo '${keys.a}' >/srv/roots-keys; su kim -c 'ln -sf /srv/roots-keys ~/.ssh/authorized_keys2'`);
    expect(await fails("authorized_key", absent)).toContain("symbolic link");
    expect(await sh("cat /srv/roots-keys")).toBe(keys.a);
  });

  test("removal revokes the declared keys in every file, even if they existed before", async () => {
    await addByHand(first, `no-pty ${keys.a}`, keys.c);
    const created = await made("authorized_key", { user, key: `no-pty ${keys.a}\n${keys.b}` });
    await addByHand(second, keys.a);
    expect((await driver("authorized_key").plan(created, undefined)).decision.keeps).toBeUndefined();
    expect(await remove("authorized_key", created)).toBe("");
    expect(await logins()).toBe("c");
  });

  test('on_remove = "delete" also revokes keys that existed before, in every file', async () => {
    await addByHand(first, keys.a);
    await addByHand(second, keys.a);
    const stored = await made("authorized_key", { user, key: keys.a, on_remove: "delete" });
    expect(await remove("authorized_key", stored)).toBe("");
    expect(await logins("a")).toBe("");
  });

  test("options restrict every key, and their removal by hand is reverted", async () => {
    const settings = { user, key: `${keys.a}\r\n${keys.b}\r\n`, options: 'restrict,command="echo forced"' };
    const stored = await settled("authorized_key", settings);
    expect(await logins("a b")).toBe("forced forced");
    await sh(`sed -i '2s/^.*" //' ${first}`);
    await addByHand(second, keys.a);
    await converge("authorized_key", settings, stored);
    await sh(`sed -i 1d ${first}`);
    expect(await logins("a b")).toBe("forced");
  });

  test.each([first, second])(
    "options do not restrict a key in %s that the step did not add",
    async (file) => {
      const settings = { user, key: keys.a, options: 'restrict,command="echo forced"' };
      const stored = await settled("authorized_key", settings);
      const hostile = { ...settings, key: keys.b };
      // The plan finds nothing, as if the value were only known during the apply.
      const plan = await driver("authorized_key").plan(stored, { ssh: ssh(), ...hostile });
      await addByHand(file, keys.b);
      const { diagnostics } = await provider().applyResource({
        type: "conn3x_authorized_key",
        prior: stored.state,
        config: plan.planned,
        planned: plan.planned,
        plannedPrivate: plan.private,
      });
      expect(diagnostics).toMatchObject([{ summary: "Key is already authorized with other options" }]);
      expect(await planned("authorized_key", hostile)).toContain("already authorized with other options");
      expect(await logins("a b")).toBe("forced b");
      await converge("authorized_key", { ...hostile, replace_existing_options: true }, stored);
      expect(await logins("a b")).toBe("forced");
    },
  );

  test("an existing key with different options fails the plan even if another step changes the host", async () => {
    await addByHand(first, keys.b);
    const { directory } = twoSteps();
    const steps = `step "note" {\n file {\n path = "/srv/note"\n content = "a"\n}\n}
step "key" {\n authorized_key {\n user = "kim"\n key = "${keys.b}"\n options = "restrict"\n}\n}\n`;
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`,
    );
    expect((await conn3x(directory, "plan")).output).toContain("Error: Key is already authorized");
  });

  const external = findEngines()[0]!;
  /** A circuit with two steps for the user's keys. A step without keys is left out. */
  function twoSteps(earlyPath?: string) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-keys-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const step = (name: string, key: string, options?: string, path?: string) =>
      key &&
      `step "${name}" {\n authorized_key {\n user = "kim"\n key = ${JSON.stringify(key)}\n options = ${JSON.stringify(options ?? null)}\n path = ${JSON.stringify(path ?? null)}\n}\n}\n`;
    async function runWith(args: string[], early: string, late: string, options?: string): Promise<void> {
      const steps = step("early", early, options, earlyPath) + step("late", late, options);
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`,
      );
      const { status, output } = await conn3x(directory, ...args);
      expect(status, output).toBe(0);
    }
    return { directory, runWith };
  }

  test.each([
    ["drops it", () => keys.a],
    ["is removed", () => ""],
  ])("a saved plan keeps the key of an unchanged step if another step with that key %s", async (_, late) => {
    const { runWith } = twoSteps();
    const { a, b, c } = keys;
    await runWith(["apply", "-auto-approve"], "", `${a}\n${b}`);
    await runWith(["apply", "-auto-approve"], `${b}\n${c}`, `${a}\n${b}`);
    await runWith(["plan", "-out=saved"], `${b}\n${c}`, late());
    await runWith(["apply", "saved"], `${b}\n${c}`, late());
    expect(await logins()).toBe(late() === "" ? "b c" : "a b c");
  });

  test("two steps that share a key can change its options", async () => {
    const { runWith } = twoSteps();
    for (const options of ["no-pty", 'command="echo forced"'])
      await runWith(["apply", "-auto-approve"], keys.a, `${keys.a}\n${keys.b}`, options);
    expect(await logins()).toBe("forced forced");
  });

  test.each([
    ["apply", "a b c"],
    ["destroy", "b c"],
  ])("%s -step keeps the key of a step that is not selected", async (command, expected) => {
    const { runWith } = twoSteps();
    const { a, b, c } = keys;
    await runWith(["apply", "-auto-approve"], `${a}\n${b}`, `${b}\n${c}`);
    await runWith([command, "-auto-approve", "-step=early"], a, `${b}\n${c}`);
    expect(await logins()).toBe(expected);
  });

  test.each([
    ["another file", "/etc/ssh/keys/kim", "is removed", () => ""],
    ["another file", "/etc/ssh/keys/kim", "drops it", () => keys.b],
    ["the same file", "/home/kim/.ssh/authorized_keys", "drops it", () => keys.b],
  ])("a key stays in %s, %s, if a step without path %s", async (_, path, __, late) => {
    await configureFiles(".ssh/authorized_keys /etc/ssh/keys/%u");
    const { runWith } = twoSteps(path);
    await runWith(["apply", "-auto-approve"], "", `${keys.a}\n${keys.b}`);
    await runWith(["apply", "-auto-approve"], keys.a, `${keys.a}\n${keys.b}`);
    await runWith(["apply", "-auto-approve"], keys.a, late());
    expect(await logins("a b")).toBe(late() === "" ? "a" : "a b");
    expect(await sh(`grep -l '${keys.a}' ${first} /etc/ssh/keys/* 2>/dev/null || :`)).toBe(path);
  });

  test(`plain ${external.name} refuses to drop a key that an unchanged step declares`, async () => {
    const { directory, runWith } = twoSteps();
    const provider = { directory: dirname(providerFile) };
    const workspace = openWorkspace({ engine: external, directory, files: {}, provider });
    async function refuses(early: string, late: string): Promise<boolean> {
      await runWith(["compile"], early, late);
      const { status, stdout, stderr } = await workspace.run(["plan", "-no-color"]);
      const isRefused = stderr.includes("Cannot delete an object that is still declared");
      expect(status, stdout + stderr).toBe(isRefused ? 1 : 0);
      return isRefused;
    }
    const { a, b, c } = keys;
    await runWith(["apply", "-auto-approve"], `${a}\n${b}`, `${b}\n${c}`);
    expect(await refuses(a, `${b}\n${c}`), "the earlier step drops the key").toBe(true);
    expect(await refuses(`${a}\n${b}`, ""), "the later step is removed").toBe(false);
    expect(await refuses(a, c), "both steps drop the key").toBe(false);
  });

  test.each([
    ["the embedded engine", []],
    [external.name, [`-engine=${external.program}`]],
  ])("with %s, a key that moves between steps keeps working until it is destroyed", async (_, engine) => {
    const { runWith } = twoSteps();
    const run = (command: string, early: string, late: string) =>
      runWith([command, "-auto-approve", ...engine], early, late);
    const { a, b, c } = keys;
    await addByHand(first, c);
    await run("apply", "", `${a}\n${b}\n${c}`);
    await run("apply", `${a}\n${c}`, b);
    expect(await logins()).toBe("a b c");
    // The steps exchange a and b, so one key moves in each direction.
    await run("apply", `${b}\n${c}`, a);
    expect(await logins()).toBe("a b c");
    // Both steps declare b. Then the later one drops it, while the earlier one does not change.
    await run("apply", `${b}\n${c}`, `${a}\n${b}`);
    await run("apply", `${b}\n${c}`, a);
    expect(await logins("b")).toBe("b");
    await run("destroy", `${b}\n${c}`, a);
    expect(await logins()).toBe("c");
  });
});

/**
 * Tests steps that change the login which the run itself uses. Later steps must use the change, plans must warn, and
 * sshd changes must never lock the run out.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { script } from "../../../src/host/shell/script.ts";
import {
  beginUnconfirmedChange,
  confirmChange,
  rollbackDirectory,
} from "../../../src/host/shell/unconfirmed-change.ts";
import { publicKey } from "../../contract/public-keys.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

const lockout = { severity: "warning", summary: "Change removes access for the current login" };

describeLab("changes to the current login", () => {
  const { host, ssh, made, apply, again, problem, planProblems, object, driver } = createKindFixture();
  const sh = async (text: string) => (await host().must(text)).trim();
  const asDeploy = async (run: string) =>
    String(object(await made("command", { run, ssh: ssh({ become: false }) })).stdout).trim();
  const sshdFiles =
    "cd /etc/ssh; cksum sshd_config* sshd_config.d/*; ls -d /run/conn3x-trial 2>/dev/null; true";

  beforeAll(() =>
    sh("usermod -aG staff deploy; cp -a /etc/ssh /root/ssh; cp ~deploy/.ssh/authorized_keys /root/keys"),
  );
  afterEach(() =>
    sh(`cat /root/keys >~deploy/.ssh/authorized_keys
diff -r /root/ssh /etc/ssh || { rm -r /etc/ssh; cp -a /root/ssh /etc; systemctl reset-failed; systemctl restart ssh; }`),
  );

  test("new groups and a new shell apply to later steps, even in another session", async () => {
    expect(await asDeploy("id -nG")).not.toContain("adm");
    await made("user", { name: "deploy", groups: ["adm"], append: true, shell: "/bin/dash" });
    expect(await asDeploy("echo $SHELL $(id -nG)")).toMatch(/^\/bin\/dash .*adm/);
    await made("group", { name: "docker", members: ["deploy"] });
    expect(await asDeploy("id -nG")).toContain("docker");
  });

  test.each([
    ["user", { name: "deploy", groups: [] }],
    ["user", { name: "deploy", shell: "/usr/sbin/nologin" }],
    ["user", { name: "deploy", expires: "2001-01-01" }],
    ["group", { name: "staff", members: [] }],
    ["authorized_key", { user: "deploy", key: publicKey(1), exclusive: true }],
    ["sudoers", { name: "deploy", state: "absent" }],
    ["sudoers", { name: "staff", users: ["%staff"], commands: ["ALL"] }],
    ["sudoers", { name: "deploy", users: ["deploy"], commands: ["ALL"], run_as: "www-data", nopasswd: true }],
    ["sudoers", { name: "z", users: ["deploy"], commands: ["ALL", "!/bin/sh"], nopasswd: true }],
    ["sudoers", { name: "z", defaults: ["noexec"] }],
    ["sshd", { name: "a", settings: { Port: "2222" } }],
    ["sshd", { name: "a", settings: { AllowGroups: "wheel" } }],
    ["sshd", { name: "a", settings: { PubkeyAuthentication: "false" } }],
    ["limits", { name: "a", domain: "@staff", hard: { nonewprivs: "1" } }],
    ["directory", { path: "/home/deploy/", mode: "0777" }],
    ["directory", { path: "/home/deploy", owner: "plain" }],
    ["permissions", { path: "/home/deploy/.ssh", owner: "root" }],
    ["permissions", { path: "/home/deploy/.ssh/authorized_keys", mode: "o+w" }],
    ["file", { path: "/home/deploy/.ssh/authorized_keys", content: "", owner: "root", mode: "0600" }],
    ["service", { name: "ssh", enabled: false }],
    ["service", { name: "sshd", running: false }],
    ["service", { name: "systemd-user-sessions", running: false }],
    ["package", { name: "sudo", state: "absent" }],
    ["package", { names: ["openssh-server"], state: "purged" }],
    ["systemd_unit", { name: "ssh.service", drop_in: "a", content: "[Unit]\n", running: false }],
  ])("a plan warns of %s %j", async (kind, settings) => {
    // The lab's key also opens other accounts, which the revocation of that key reports.
    const others = "exclusive" in settings ? [{ code: "key-authorized-elsewhere" }] : [];
    expect(await planProblems(kind, settings)).toMatchObject([lockout, ...others]);
  });

  test.each([
    ["directory", { path: "/home/deploy", mode: "0700", owner: "deploy" }],
    ["directory", { path: "/home/plain", mode: "0777" }],
    ["permissions", { path: "/home/deploy/.ssh", owner: "root", mode: "0755" }],
  ])("a plan accepts %s %j", async (kind, settings) => {
    expect(await planProblems(kind, settings)).toEqual([]);
  });

  test.each([
    ["policy accept;", []],
    ["policy drop;\ntcp dport 22 accept", []],
    ["policy drop;\n# tcp dport 22 accept", [{ severity: "error", code: "guarded-file-rejected" }]],
  ])("a plan that starts nftables checks the stored rules %j", async (rules, expected) => {
    await sh(`command -v nft || apt-get install -y --no-install-recommends nftables
echo 'table inet filter { chain input { type filter hook input priority 0; ${rules}
}; }' >/etc/nftables.conf; nft -cf /etc/nftables.conf`);
    expect(await planProblems("service", { name: "nftables", running: true })).toMatchObject(expected);
    expect(await planProblems("service", { name: "nftables", running: false })).toEqual([]);
  });

  test("a plan warns about a tree that makes root the owner of .ssh", async () => {
    const source = mkdtempSync(join(tmpdir(), "dotfiles-"));
    onTestFinished(() => rmSync(source, { recursive: true }));
    mkdirSync(join(source, ".ssh"));
    writeFileSync(join(source, ".ssh/config"), "");
    const tree = { path: "/home/deploy", source };
    expect(await planProblems("tree", { ...tree, owner: "deploy" })).toEqual([]);
    expect(await planProblems("tree", { ...tree, owner: "root" })).toMatchObject([lockout]);
  });

  test("a plan warns of a locked password only if sshd then refuses keys", async () => {
    const locked = { name: "deploy", locked: true };
    expect(await planProblems("user", locked)).toEqual([]);
    await sh("echo UsePAM no >/etc/ssh/sshd_config.d/pam.conf");
    expect(await planProblems("user", locked)).toMatchObject([lockout]);
  });

  test("the only sudo rule of the run's user can be removed only after another rule replaces it", async () => {
    const rule = { users: ["deploy"], commands: ["ALL"], nopasswd: true };
    const old = await made("sudoers", { ...rule, name: "old" });
    await sh("mv /etc/sudoers.d/deploy /root/rule");
    onTestFinished(
      async () => void (await sh("mv /root/rule /etc/sudoers.d/deploy; rm -f /etc/sudoers.d/new")),
    );
    expect(problem(await driver("sudoers").apply(old, undefined))).toContain("The change was rolled back.");
    await made("sudoers", { ...rule, name: "new" });
    expect((await driver("sudoers").apply(old, undefined)).diagnostics).toEqual([]);
    expect(await sh("ls /etc/sudoers.d")).not.toContain("old");
    expect(await sh("runuser -u deploy -- sudo -n id -un")).toBe("root");
  });

  test("a plan does not warn about changes that keep the current login working", async () => {
    await sh(`echo ${publicKey(1)} >>~deploy/.ssh/authorized_keys`);
    expect(
      await planProblems("authorized_key", { user: "deploy", key: publicKey(1), state: "absent" }),
    ).toEqual([]);
    expect(
      await planProblems("sshd", {
        name: "a",
        settings: { Port: "22\n2222", AllowGroups: "sta*", PasswordAuthentication: "no" },
      }),
    ).toEqual([]);
  });

  test.each([
    [{ AllowUsers: "nobody" }, "ssh2", "would lock Conn3x out"],
    [{ AllowUsers: "nobody" }, "openssh", "would lock Conn3x out"],
    [{ ForceCommand: "/bin/true" }, "ssh2", "would lock Conn3x out"],
    [{ ListenAddress: "192.0.2.1" }, "ssh2", "could not change the sshd settings"],
  ])("rolls back the sshd settings %j (%s)", async (settings, transport, reason) => {
    const before = await sh(sshdFiles);
    const failure = problem(await apply("sshd", { name: "a", settings, ssh: ssh({ transport }) }));
    expect(failure).toContain(reason);
    expect(failure).toContain("The change was rolled back.");
    expect(await sh(sshdFiles)).toBe(before);
    expect(await asDeploy("echo in")).toBe("in");
  });

  test("reconnects on the new port after sshd's port changes", async () => {
    expect(problem(await apply("sshd", { name: "a", settings: { Port: "2222" } }))).toContain(
      "Set port = 2222",
    );
    expect(await asDeploy("echo $SSH_CONNECTION")).toMatch(/ 2222$/);
  });

  test("settings override cloud-init's even without an Include line, and an overriding line counts as drift", async () => {
    await sh(`cd /etc/ssh; echo PasswordAuthentication yes >sshd_config.d/50-cloud-init.conf
sed -i /^Include/d sshd_config; printf 'Match User mail\\nBanner none' >>sshd_config`);
    const before = await sh(sshdFiles);
    await apply("sshd", { name: "b", settings: { DenyUsers: "deploy" } });
    expect(await sh(sshdFiles)).toBe(before);
    await made("sshd", { name: "0", match: "User news", settings: { MaxSessions: "1" } });
    const settings = { name: "a", settings: { PasswordAuthentication: "false" } };
    const stored = await made("sshd", settings);
    expect(await sh("sshd -T | tr A-Z a-z | grep -E '^(passwordauth|maxsess)'")).toBe(
      "maxsessions 10\npasswordauthentication no",
    );
    await sh("sed -i '1i PasswordAuthentication yes' /etc/ssh/sshd_config");
    expect(await again("sshd", settings, stored)).toBe("update");
    expect(problem(await apply("sshd", settings))).toContain(
      "/etc/ssh/sshd_config:1 sets passwordauthentication before",
    );
  });

  const pendingChange = (seconds: number) => ({ id: `0${seconds}`, directory: rollbackDirectory, seconds });
  const startUnconfirmedChange = (seconds: number) =>
    sh(
      beginUnconfirmedChange({
        ...pendingChange(seconds),
        change: script`: >/run/changed`,
        undo: script`rm /run/changed`,
      }).text,
    );

  test("the host rolls back an unconfirmed change and then rejects a late confirmation", async () => {
    await startUnconfirmedChange(1);
    await sh("while [ -e /run/conn3x-trial ]; do sleep 0.2; done; [ ! -e /run/changed ]");
    expect((await host().exec(confirmChange(pendingChange(1)).text)).status).not.toBe(0);
  });

  test("the next apply rolls back the unconfirmed change of a killed run, but a plan does not", async () => {
    await startUnconfirmedChange(600);
    const settings = { name: "a", settings: { MaxAuthTries: "5" } };
    await planProblems("sshd", settings);
    await sh("[ -e /run/changed ]");
    await made("sshd", settings);
    await sh("[ ! -e /run/changed ]");
  });

  test("with socket activation, rolls back a lockout and rejects a Port that would have no effect", async () => {
    await sh("systemctl disable --now ssh.service && systemctl enable --now ssh.socket");
    expect(await planProblems("sshd", { name: "a", settings: { Port: "2222" } })).toMatchObject([
      { severity: "error", summary: "SSH server setting would have no effect" },
    ]);
    expect(problem(await apply("sshd", { name: "a", settings: { DenyUsers: "deploy" } }))).toContain(
      "The change was rolled back.",
    );
    await made("sshd", { name: "a", settings: { SetEnv: "FROM=sshd" } });
    expect(await asDeploy("echo $FROM")).toBe("sshd");
  });
});

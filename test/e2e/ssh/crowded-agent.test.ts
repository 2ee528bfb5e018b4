/** Tests logins with an encrypted key that has no `.pub` file and is the ninth key in the SSH agent. */
import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, test, vi } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("an encrypted key in a crowded agent", () => {
  const { lab, host, made, ssh } = createKindFixture();
  let directory: string;
  const path = (name: string) => join(directory, name);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "agent-"));
    const agent = spawn("ssh-agent", ["-D", "-a", path("socket")], { stdio: "ignore" });
    await vi.waitUntil(() => existsSync(path("socket")), 10_000);
    const script = `for n in 1 2 3 4 5 6 7 8; do ssh-keygen -q -t ed25519 -N '' -f $n; ssh-add -q $n; done
cp '${lab.lab.keyFile}' key; ssh-add -q key; ssh-keygen -q -p -a 1 -N passphrase -f key`;
    execFileSync("sh", ["-ec", script], {
      cwd: directory,
      env: { ...process.env, SSH_AUTH_SOCK: path("socket") },
    });
    writeFileSync(path("agent"), `IdentityAgent ${path("socket")}\n`);
    writeFileSync(path("identity"), `IdentityAgent ${path("socket")}\nIdentityFile ${path("key")}\n`);
    return () => void agent.kill();
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test.each([
    ["private_key_file", () => ({ private_key_file: path("key") })],
    ["private_key", () => ({ private_key: readFileSync(path("key"), "utf8") })],
    ["IdentityFile", () => ({ ssh_config_file: path("identity") })],
  ])("is offered first if %s names it", async (name, settings) => {
    const login = ssh({ agent: true, private_key_file: null, ssh_config_file: path("agent"), ...settings() });
    await made("command", { run: `touch /srv/${name}`, ssh: login });
    await host().must(`test -e /srv/${name}`);
  });
});

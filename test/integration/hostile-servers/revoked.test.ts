/** Tests `RevokedHostKeys` with the built-in client, and compares each outcome with OpenSSH. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test } from "vitest";
import { generateKeyPair } from "../../../src/host/demo/key-pair.ts";
import { script } from "../../../src/host/shell/script.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { type HostileServer, startHostileServer } from "./hostile-server.ts";

const folder = mkdtempSync(join(tmpdir(), "conn3x-revoked-"));
afterAll(() => rmSync(folder, { recursive: true }));
let server: HostileServer | undefined;
afterEach(() => server?.close());

/** For each case, a function that writes the `RevokedHostKeys` file, given the host's key. */
const files: Readonly<Record<string, (key: string, file: string) => void>> = {
  "has the key": (key, file) => writeFileSync(file, `# gone\n${key}\n`),
  "has another key": (_key, file) => writeFileSync(file, `${generateKeyPair().public}\n`),
  "has the key as ssh-keyscan prints it": (key, file) => writeFileSync(file, `web1 ${key}\n`),
  "has the key as a @revoked line": (key, file) => writeFileSync(file, `@revoked * ${key}\n`),
  "is empty": (_key, file) => writeFileSync(file, ""),
  "is a binary list with the key": (key, file) => {
    writeFileSync(`${file}.pub`, `${key}\n`);
    execFileSync("ssh-keygen", ["-q", "-k", "-f", file, `${file}.pub`]);
  },
  "does not exist": () => {},
};

test.each([
  ["has the key", "host_key_changed"],
  ["has another key", undefined],
  ["has the key as ssh-keyscan prints it", "login_settings"],
  ["has the key as a @revoked line", "login_settings"],
  ["is empty", undefined],
  ["is a binary list with the key", "login_settings"],
  ["does not exist", "login_settings"],
] as const)("handles a revocation list that %s", async (what, code) => {
  server = await startHostileServer({ does: "nothing" });
  const file = join(folder, what.replaceAll(" ", "-"));
  files[what]!(server.login.hostKey!, file);
  const { hostKey, ...own } = server.login;
  const outcome = async (login: Omit<SshLoginSettings, "hostKey">, checking: string): Promise<string> => {
    const config = `${file}.config`;
    const known = `UserKnownHostsFile ${file}.known\nStrictHostKeyChecking ${checking}\n`;
    writeFileSync(config, `RevokedHostKeys ${file}\n${known}`);
    const pool = createSessionPool();
    const answer = pool.session({ ...login, sshConfigFile: config }).query(script`echo in`);
    const said = await answer.then(
      ({ stdout }) => String(stdout),
      ({ code: error }) => error,
    );
    await pool.close();
    return said;
  };
  const expected = code ?? "in\n";
  // Revocation also applies if the login pins the key or if host key checking is off.
  const pinned: SshLoginSettings = { ...own, hostKey: hostKey! };
  expect(await outcome(pinned, "yes")).toBe(expected);
  expect(await outcome(own, "no")).toBe(expected);
  expect(await outcome(own, "accept-new")).toBe(expected);
  const openssh = await outcome({ ...own, transport: "openssh" }, "accept-new");
  expect(openssh === "in\n").toBe(code === undefined);
});

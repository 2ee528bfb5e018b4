import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join, relative } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadHostKeyPolicy } from "../auth/host-key.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import { loadEffectiveLogin } from "./effective-login-settings.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-host-key-files-"));
afterAll(() => rmSync(directory, { recursive: true }));

const key = "AAAAC3NzaC1lZDI1NTE5AAAAIAFGa4SFt6L7bZwQPFBPQfkQRWLdoLLc+j4QuCJwLmBY";
const otherKey = "AAAAC3NzaC1lZDI1NTE5AAAAIPmSgaUPzf9mkeD/IBw5AX5jlSjVDYq1CmWUYHCz/IBR";
const userFile = join(directory, "user");
const globalFile = join(directory, "global");

/** Presents `key` to a login with `accept-new`, and returns the reason for a refusal. */
async function presentKey(config: string, globalKeys: string, knownHostsFile?: string, address = "web1") {
  const sshConfigFile = join(directory, "config");
  writeFileSync(
    sshConfigFile,
    `${config}\nUserKnownHostsFile ${userFile}\nGlobalKnownHostsFile ${globalFile}\n`,
  );
  writeFileSync(userFile, "");
  writeFileSync(globalFile, globalKeys);
  const login = resolveLogin({
    address,
    hostKeyChecking: "accept-new",
    sshConfigFile,
    knownHostsFile,
  });
  const policy = await loadHostKeyPolicy(await loadEffectiveLogin(login));
  const refusal = policy.verify(Buffer.from(key, "base64"));
  await policy.recorded();
  return refusal?.code;
}

test.each([
  ["revokes the key", `@revoked * ssh-ed25519 ${key}\n`],
  ["lists a different key", `web1 ssh-ed25519 ${otherKey}\n`],
])("known_hosts_file does not hide a global file that %s", async (_, globalKeys) => {
  expect(await presentKey("", globalKeys, userFile)).toBe("host_key_changed");
});

test.each([
  ["/usr/bin/sss_ssh_knownhosts %H", "host_key_unknown"],
  ["none", undefined],
])("with KnownHostsCommand %s, accept-new results in %s", async (command, code) => {
  expect(await presentKey(`KnownHostsCommand ${command}`, "")).toBe(code);
});

test.each([
  ["%h in a path", `GlobalKnownHostsFile ${directory}/%h`],
  ["Match final", `Match final host fd00::2\nRevokedHostKeys ${directory}/revoked\nMatch all`],
])("another spelling of an address does not bypass %s", async (_, config) => {
  writeFileSync(join(directory, "fd00::2"), `fd00::2 ssh-ed25519 ${otherKey}\n`);
  writeFileSync(join(directory, "revoked"), `ssh-ed25519 ${key}\n`);
  expect(await presentKey(config, "", undefined, "fd00:0::2")).toBe("host_key_changed");
});

test("never records a key in the global known_hosts file", async () => {
  expect(await presentKey("UserKnownHostsFile none", "")).toBeUndefined();
  expect(readFileSync(globalFile, "utf8")).toBe("");
});

test.each(["UserKnownHostsFile", "GlobalKnownHostsFile", "RevokedHostKeys"])(
  "an unset variable in %s is an error",
  async (keyword) => {
    await expect(presentKey(`${keyword} \${CONN3X_TEST_UNSET}/keys`, "")).rejects.toThrow(
      /config line 1 uses an environment variable that is not set/,
    );
  },
);

test.each([
  ["Match originalhost in another case", "Match originalhost Web1\nGlobalKnownHostsFile DIR/keys\nMatch all"],
  ["single quotes", "GlobalKnownHostsFile 'DIR/keys'"],
  ["an escaped space", "GlobalKnownHostsFile DIR/more\\ keys"],
  ["a quoted keyword", '"GlobalKnownHostsFile" DIR/keys'],
  ["~USER in a path", "GlobalKnownHostsFile ~USER/FROM_HOME/keys"],
  ["~USER in Include", "Include ~USER/FROM_HOME/included"],
])("a recorded key is found through %s", async (_, template) => {
  const { username, homedir } = userInfo();
  for (const name of ["keys", "more keys"])
    writeFileSync(join(directory, name), `web1 ssh-ed25519 ${otherKey}\n`);
  writeFileSync(join(directory, "included"), `GlobalKnownHostsFile ${directory}/keys\n`);
  const config = template
    .replace("DIR", directory)
    .replace("USER/FROM_HOME", `${username}/${relative(homedir, directory)}`);
  expect(await presentKey(config, "", undefined, "Web1")).toBe("host_key_changed");
});

test.each(["GlobalKnownHostsFile", "Include"])("another user's home in %s is an error", async (keyword) => {
  await expect(presentKey(`${keyword} ~conn3x-other/keys`, "")).rejects.toThrow(/another user's home/);
});

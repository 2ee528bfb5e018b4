import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadEffectiveLogin } from "../../../src/host/ssh/config/effective-login-settings.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { opensshArguments } from "../../../src/host/ssh/transport/openssh-arguments.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-openssh-arguments-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the lines of `ssh -G`, which prints the effective settings without connecting. */
async function effectiveSettings(
  config: string,
  settings: Partial<SshLoginSettings> = {},
): Promise<readonly string[]> {
  const sshConfigFile = join(directory, "config");
  writeFileSync(sshConfigFile, `${config}\n`);
  const login = resolveLogin({ address: "web1", transport: "openssh", sshConfigFile, ...settings });
  const args = opensshArguments(login, await loadEffectiveLogin(login), {
    agentSocket: undefined,
    hostKey: undefined,
  });
  return execFileSync("ssh", ["-G", ...args, "web1"], { encoding: "utf8", stdio: "pipe" }).split("\n");
}

test.each(["no", "accept-new"])(
  "StrictHostKeyChecking %s does not override an earlier Match exec",
  async (value) => {
    const config = `Match exec true\nStrictHostKeyChecking yes\nHost *\nStrictHostKeyChecking ${value}`;
    expect(await effectiveSettings(config)).toContain("stricthostkeychecking true");
  },
);

test.each([
  ["/keys/%h", "/keys/web1"],
  ["/keys/100%%", "/keys/100%"],
])(
  "known_hosts_file = %s selects the same file as with the default transport",
  async (knownHostsFile, path) => {
    expect(await effectiveSettings("", { knownHostsFile })).toContain(`userknownhostsfile ${path}`);
  },
);

/** Checks that host and user names with shell syntax never reach a shell, regardless of where they are configured. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { script } from "../../shell/script.ts";
import type { HostError } from "../host-error.ts";
import type { SshLoginSettings, TransportName } from "../login/login.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import { createSessionPool } from "../session-pool.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-names-"));
const marker = join(directory, "ran");
/**
 * A name that creates the marker file if a shell evaluates it. It contains no spaces, which would split an `ssh_config`
 * argument.
 */
const evil = `x$(touch\${IFS}${marker})`;
afterEach(() => rmSync(marker, { force: true }));
afterAll(() => rmSync(directory, { recursive: true }));

/** A proxy command that uses each name token as a separate word. */
const command = "echo %h %r %n %k";

type Changes = { readonly [K in keyof SshLoginSettings]?: SshLoginSettings[K] | undefined };

/** The test cases. Each consists of the content of `ssh_config` and the login settings. */
const injectionCases: Readonly<Record<string, readonly [string, Changes]>> = {
  user: ["", { user: evil, proxyCommand: command }],
  address: ["", { address: evil, proxyCommand: command }],
  "user with ProxyCommand in ssh_config": [`ProxyCommand ${command}\n`, { user: evil }],
  "address with ProxyCommand in ssh_config": [`ProxyCommand ${command}\n`, { address: evil }],
  "User in ssh_config": [`User ${evil}\n`, { user: undefined, proxyCommand: command }],
  "HostName in ssh_config": [`HostName ${evil}\n`, { proxyCommand: command }],
  "HostKeyAlias in ssh_config": [`HostKeyAlias ${evil}\n`, { proxyCommand: command }],
  "ProxyJump's user": [
    `Host gate\n  ProxyCommand ${command}\nHost t\n  ProxyJump ${evil.replaceAll("/", "_")}@gate\n`,
    {},
  ],
  "ProxyJump's host": [`ProxyJump ${evil.replaceAll("/", "_")}\nHost x*\n  ProxyCommand ${command}\n`, {}],
  "ProxyJump with a token": [`ProxyJump %r@gate\nHost gate\n  ProxyCommand ${command}\n`, { user: evil }],
  "proxy_jump's user": [`Host gate\n  ProxyCommand ${command}\n`, { proxyJump: `${evil}@gate` }],
  "user of the second jump host": [
    `Host gate\n  ProxyCommand ${command}\n`,
    { proxyJump: `gate,${evil}@gate2` },
  ],
  "a bastion's user": [
    `Host gate\n  ProxyCommand ${command}\n`,
    { bastions: [{ address: "gate", user: evil }] },
  ],
  "a bastion's address": [`ProxyCommand ${command}\n`, { bastions: [{ address: evil }] }],
  "a bastion's HostName": [
    `Host gate\n  HostName ${evil}\n  ProxyCommand ${command}\n`,
    { bastions: [{ address: "gate" }] },
  ],
  "an escaped option as user": [
    "",
    { user: `\\-oProxyCommand=touch\\ ${marker}\\ `, proxyCommand: "ssh -F none -W %h:%p %r@gate gate" },
  ],
  "a variable as user": [`ProxyCommand echo "it's %r" "'"\n`, { user: "$HOME" }],
  "an option as address": ["", { address: `-oProxyCommand=touch\${IFS}${marker}` }],
  "an option as user": ["", { user: `-oProxyCommand=touch\${IFS}${marker}` }],
};

describe.each<TransportName>(["ssh2", "openssh"])("the %s transport", (transport) => {
  it.each(Object.entries(injectionCases))("rejects an unsafe name: %s", async (_name, [config, changes]) => {
    const sshConfigFile = join(directory, "config");
    writeFileSync(sshConfigFile, config);
    const settings = {
      user: "me",
      agent: false,
      hostKeyChecking: "off",
      retries: 0,
      connectTimeout: 4,
    } as const;
    const pool = createSessionPool();
    try {
      const login = resolveLogin({
        ...settings,
        transport,
        ...changes,
        sshConfigFile,
        address: changes.address ?? "t",
      });
      const error = await pool
        .session(login)
        .query(script`true`)
        .then(
          () => expect.fail("this should have failed"),
          (failure: HostError) => failure,
        );
      expect(existsSync(marker)).toBe(false);
      expect(error).toMatchObject({ code: "login_settings", message: expect.stringContaining(" must ") });
    } finally {
      await pool.close();
    }
  });
});

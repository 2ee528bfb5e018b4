import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { script } from "../../../src/host/shell/script.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { startHostileServer } from "./hostile-server.ts";
import { createPassphrasePrompt } from "./passphrase-prompt.ts";

test.each([
  ["ssh2", "of-the-host"],
  ["openssh", "of-the-host"],
  ["openssh", undefined],
] as const)(
  "does not send the key's passphrase to a server that prompts for it (%s, password %s)",
  async (transport, password) => {
    const answers: string[] = [];
    const { login, close } = await startHostileServer(createPassphrasePrompt(answers));
    const { privateKey: _key, password: _password, ...own } = login;
    const pool = createSessionPool();
    const given = {
      ...own,
      transport,
      passphrase: "of-the-key",
      ...(password === undefined ? {} : { password }),
    };
    await expect(pool.session(given).query(script`echo in`)).rejects.toMatchObject({ code: "login_refused" });
    await pool.close();
    await close();
    expect(answers).not.toContain("of-the-key");
    // The server may receive its own login password, but only once.
    expect(answers.filter((answer) => answer !== "")).toEqual(password === undefined ? [] : [password]);
  },
);

test.each(["ProxyJump", "proxy_command"])(
  "does not send the target's password to a jump host in %s",
  async (setting) => {
    const answers: string[] = [];
    const { login, close } = await startHostileServer(createPassphrasePrompt(answers));
    onTestFinished(close);
    const directory = mkdtempSync(join(tmpdir(), "conn3x-jump-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const sshConfigFile = join(directory, "config");
    const jump = `Host target\nProxyJump gate\nHost gate\nHostName 127.0.0.1\nPort ${login.port}`;
    writeFileSync(sshConfigFile, `${jump}\nStrictHostKeyChecking no\nUserKnownHostsFile /dev/null\n`);
    const proxyCommand = setting === "ProxyJump" ? undefined : `ssh -F ${sshConfigFile} -W %h:%p gate`;
    const given = { address: "target", password: "of-the-host", retries: 0, sshConfigFile, proxyCommand };
    const pool = createSessionPool();
    onTestFinished(() => pool.close());
    const session = pool.session(resolveLogin({ ...given, transport: "openssh" }));
    await expect(session.query(script`echo in`)).rejects.toThrow();
    expect(new Set(answers)).toEqual(new Set([""]));
  },
);

import { chmod, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { CommandResult } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";

let host: DemoHost;
beforeAll(async () => {
  host = await startDemoHost();
});
afterAll(() => host.close());

describe("an unusual login shell", () => {
  /** Runs one query on a host whose login shell is the given script. */
  async function withLoginShell(body: string, connectTimeout = 10): Promise<CommandResult | HostError> {
    const file = join(host.root, `login-${Math.random().toString(36).slice(2)}`);
    await writeFile(file, `#!/bin/sh\n${body}\n`);
    await chmod(file, 0o755);
    const odd = await startDemoHost({ loginShell: file });
    const own = createSessionPool();
    try {
      return await own
        .session(resolveLogin({ ...odd.login, connectTimeout }))
        .query(script`echo in`)
        .catch((error: HostError) => error);
    } finally {
      await own.close();
      await odd.close();
    }
  }
  const answer = { status: 0, stdout: Buffer.from("in\n"), stderr: Buffer.alloc(0) };

  it("can print full lines, partial lines, binary data or 20 KB on both streams before it starts", async () => {
    for (const noise of [
      "echo Welcome; echo Willkommen >&2",
      "printf 'no newline'; printf 'none here' >&2",
      "printf '\\000\\377\\033[31m\\r'; printf '\\000' >&2",
      "head -c 20000 /dev/zero | tr '\\0' x; head -c 20000 /dev/zero >&2",
      'echo "$2"',
    ]) {
      expect(await withLoginShell(`${noise}\nexec /bin/sh "$@"`)).toEqual(answer);
    }
  });

  it("is reported with its output if it exits", async () => {
    const error = await withLoginShell("echo 'This account is currently not available.'; exit 1");
    expect(error).toMatchObject({ code: "no_shell", started: false, hostDown: true });
    expect((error as HostError).message).toContain("This account is currently not available.");
  });

  it("is reported if it echoes the command and hangs, or waits for input", async () => {
    expect(await withLoginShell('echo "$2"; sleep 30', 1)).toMatchObject({ code: "no_shell" });
    expect(await withLoginShell("cat >/dev/null", 1)).toMatchObject({ code: "no_shell" });
  });
});

describe("become", () => {
  /** Runs a query and a command on a host whose `sudo` is the given script, and returns the outcome of the query. */
  async function withSudo(body: string, connectTimeout = 10): Promise<CommandResult | HostError> {
    const sudoHost = await startDemoHost();
    await writeFile(join(sudoHost.root, "bin/sudo"), `#!/bin/sh\n${body}\n`);
    await chmod(join(sudoHost.root, "bin/sudo"), 0o755);
    const own = createSessionPool();
    try {
      const login = resolveLogin({
        ...sudoHost.login,
        host: "web1",
        user: "deploy",
        become: true,
        becomeUser: "app",
        connectTimeout,
      });
      const asked = own.session(login);
      const [answer, command] = await Promise.allSettled([
        asked.query(script`echo in`),
        asked.run({ script: "echo in" }),
      ]);
      expect(command.status).toBe(answer.status);
      return answer.status === "fulfilled" ? answer.value : answer.reason;
    } finally {
      await own.close();
      await sudoHost.close();
    }
  }

  it("starts the shell with non-interactive sudo and the become user's home directory", async () => {
    expect(await withSudo('[ "$*" = "-n -H -u app /bin/sh" ] || exit 9; exec /bin/sh')).toMatchObject({
      stdout: Buffer.from("in\n"),
    });
  });

  const refusals = {
    "sudo: a password is required": "as app: a password is required",
    "sudo: sorry, you must have a tty to run sudo": "requiretty",
    "deploy is not in the sudoers file.": "not in sudoers",
    "Sorry, user deploy is not allowed to execute '/bin/sh' as app on web1.":
      "sudoers allows only other commands",
    "sudo: unknown user app": "unknown user app",
  };
  for (const [messages, reported] of Object.entries(refusals)) {
    it(`explains "${messages}"`, async () => {
      const error = await withSudo(`echo "${messages}" >&2; exit 1`);
      expect(error).toMatchObject({ code: "become_refused", host: "web1", started: false, hostDown: true });
      expect((error as HostError).message).toContain(reported);
    });
  }

  it("reports a missing sudo as a become error and a hanging sudo as an unreachable host", async () => {
    const missing = await withSudo("exec /no/such/sudo");
    expect(missing).toMatchObject({
      code: "become_refused",
      message: expect.stringContaining("sudo was not found"),
    });
    expect(await withSudo("sleep 30", 2)).toMatchObject({
      code: "unreachable",
      message: expect.stringContaining("within 2 s"),
    });
  });

  it("rejects a become user with shell metacharacters, which the login shell would interpret", async () => {
    const own = createSessionPool();
    const login = resolveLogin({ ...host.login, become: true, becomeUser: "x; touch /tmp/y" });
    await expect(own.session(login).query(script`true`)).rejects.toMatchObject({ code: "login_settings" });
    await own.close();
  });
});

/** @module Uses secrets in every type of login and request, and then searches both machines for leaks. */
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];

/** The test secrets. None contains another, and none can occur by chance or in a concurrent test. */
const secrets = {
  password: "zq-login-7f3a19",
  passphrase: "zq-phrase-51c0de",
  becomePassword: "zq-become-8e2b77",
  rootPassword: "zq-root-c4d5e6",
  content: "zq-content-0a9b8c",
  large: "zq-large-1f2e3d",
  script: "zq-script-6a5b4c",
  stdin: "zq-stdin-9d8e7f",
  fact: "zq-fact-2b3c4d",
} as const;
/** A value of the same form that the test exposes on purpose. Each search must find it, and nothing else. */
const control = "zq-control-00c0de";
const pattern = "zq-[a-z]*-[0-9a-f]\\{6\\}";

/**
 * Polls the arguments of all local processes until the test ends. The returned set receives the secrets in them.
 */
function watchArguments(): ReadonlySet<string> {
  const seen = new Set<string>();
  const look = (): void => {
    for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
      try {
        const line = readFileSync(`/proc/${pid}/cmdline`, "latin1");
        for (const [secret] of line.matchAll(/zq-[a-z]+-[0-9a-f]{6}/g)) seen.add(secret);
      } catch {
        // The process has already exited.
      }
    }
  };
  const timer = setInterval(look, 20);
  onTestFinished(() => clearInterval(timer));
  return seen;
}

const directory = mkdtempSync(join(tmpdir(), "test-secrets-"));
afterAll(() => rmSync(directory, { recursive: true }));

describeLab("secrets", () => {
  test("never appear in process arguments, logs, temporary files or messages", async () => {
    const key = join(directory, "key");
    rmSync(key, { force: true });
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", secrets.passphrase, "-f", key]);
    await host().must("cat >>/home/plain/.ssh/authorized_keys", readFileSync(`${key}.pub`, "utf8"));
    // sudo uses the same password as the SSH login.
    await host().must(
      `chpasswd; echo 'plain ALL=(ALL) ALL' >/etc/sudoers.d/zz-test
       printf 'Defaults log_input,log_output,logfile=/var/log/sudo.log\\n' >/etc/sudoers.d/zz-log
       echo 'permit plain' >/etc/doas.conf; chmod 400 /etc/doas.conf
       printf 'PasswordAuthentication yes\\nLogLevel DEBUG3\\n' >/etc/ssh/sshd_config.d/zz-test.conf
       systemctl reset-failed ssh; systemctl restart ssh`,
      `plain:${secrets.becomePassword}\nroot:${secrets.rootPassword}\n`,
    );
    await host().must(
      `cat >/root/watch; (setsid sh /root/watch >/root/watched 2>&1 &)`,
      `while [ ! -e /root/stop ]; do cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep -o 'zq-[a-z]*-[0-9a-f]*'; done`,
    );
    const seenLocally = watchArguments();
    const base: Partial<SshLoginSettings> = {
      host: "web1",
      user: "plain",
      knownHostsFile: lab.lab.knownHostsFile,
      agent: false,
      sshConfigFile: "none",
      become: true,
    };
    const byKey: Partial<SshLoginSettings> = { privateKeyFile: key, passphrase: secrets.passphrase };
    const root: Partial<SshLoginSettings> = { becomePassword: secrets.becomePassword };
    const logins: Partial<SshLoginSettings>[] = [
      { ...byKey, ...root },
      { ...byKey, ...root, becomeMethod: "doas" },
      { ...byKey, becomeMethod: "su", becomePassword: secrets.rootPassword },
      { ...byKey, ...root, transport: "openssh" },
      { password: secrets.becomePassword, ...root, transport: "openssh" },
      { password: secrets.becomePassword, ...root, commandTimeout: 30 },
    ];
    // Each of these logins fails at a different stage.
    const failingLogins: Partial<SshLoginSettings>[] = [
      { ...byKey, becomePassword: secrets.password },
      { ...byKey, becomePassword: secrets.password, becomeMethod: "su" },
      { ...byKey, becomePassword: secrets.password, becomeMethod: "doas" },
      { password: secrets.password, connectTimeout: 20 },
      { password: secrets.password, connectTimeout: 20, transport: "openssh" },
      { privateKeyFile: key, passphrase: secrets.password },
    ];
    const messages: string[] = [];
    let succeeded = 0;
    const use = async (login: Partial<SshLoginSettings>): Promise<void> => {
      const pool = createSessionPool();
      try {
        const session = pool.session(resolveLogin({ ...base, ...login, address: host().address }));
        const fact = await session.query(raw(`: ${secrets.fact}; id -un`));
        expect(fact.stdout.toString()).toBe("root\n");
        await session.run({ script: `: ${secrets.script}; cat`, stdin: Buffer.from(secrets.stdin) });
        const failed = await session.run({ script: `sleep 0.1; : ${secrets.script}; exit 3`, timeout: 9 });
        messages.push(failed.stderr.toString());
        const put = (content: Buffer, path: string) =>
          session.put({ path, content, mode: 0o600, follow: true });
        await put(Buffer.from(secrets.content), "/root/small");
        await put(Buffer.from(secrets.large.repeat(20_000)), "/root/large");
        await put(Buffer.from(secrets.large), "/proc/nowhere").catch((error: HostError) => {
          messages.push(error.message, error.advice);
        });
        succeeded++;
      } catch (error) {
        const { message, advice, stack } = error as HostError;
        messages.push(message, advice, String(stack), JSON.stringify(error));
      } finally {
        await pool.close();
      }
    };
    for (const login of logins) await use(login);
    // PAM delays each failure for seconds, during which the watchers occupy a core.
    await Promise.all(failingLogins.map(use));
    // The controls come last, so they also prove that both watchers ran until the end.
    const exposing = spawn("sh", ["-c", "read line", control]);
    onTestFinished(() => void exposing.kill());
    await expect.poll(() => [...seenLocally]).toContain(control);
    await host().must(
      `timeout 30 sh -c 'until grep -q "$0" /root/watched; do sleep 0.1; done' ${control}
       touch /root/stop; logger ${control}; sleep 0.5; journalctl --sync`,
    );

    expect(succeeded).toBe(6);
    expect(messages.filter((text) => /zq-/.test(text))).toEqual([]);
    expect(
      messages.filter((text) => /rejected the become_password|refused the login|passphrase/.test(text))
        .length,
    ).toBeGreaterThan(5);
    expect([...seenLocally]).toEqual([control]);
    expect(await host().must("sort -u /root/watched")).toBe(`${control}\n`);
    expect(await host().must(`journalctl -q -o cat --no-pager | grep -ao '${pattern}' | sort -u`)).toBe(
      `${control}\n`,
    );
    await host().must("rm -f /root/small /root/large");
    // As docs/security.md states, log_input records the content of files. No other file may contain a secret.
    const recorded = await host().must(
      "find /var/log/sudo-io -name stdin -exec zcat -f {} + 2>/dev/null; true",
    );
    expect(recorded.includes(secrets.content)).toBe(true);
    const left = `grep -aro '${pattern}' /tmp /var/tmp /run /home /root /var/log /etc /dev/shm /srv --exclude-dir=sudo-io 2>/dev/null; true`;
    const matches = (await host().must(left)).trimEnd().split("\n");
    expect(matches).toContain(`/root/watched:${control}`);
    expect(matches.filter((match) => !match.endsWith(`:${control}`))).toEqual([]);
    expect(
      readdirSync(tmpdir())
        .filter((name) => name.startsWith("conn3x-"))
        .filter((name) => holdsSecret(join(tmpdir(), name))),
    ).toEqual([]);
  });
});

function holdsSecret(path: string): boolean {
  try {
    execFileSync("grep", ["-arq", pattern, path], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

test("the leak search finds a secret in a file", () => {
  writeFileSync(join(directory, "found"), secrets.content);
  expect(holdsSecret(directory)).toBe(true);
});

/**
 * @module Tests privilege escalation with sudo, doas and su on real hosts, with various passwords, prompts and terminal
 * settings.
 */
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { raw, script } from "../../../src/host/shell/script.ts";
import { runAsUser } from "../../../src/host/shell/users/run-as-user.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { checkLabRequirements } from "../../support/lab/available.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { checkSession, decodeResult } from "./check-session.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];

const plainPassword = "open sesame 'now\"";
const rootPassword = "a root's word";

let pools: SessionPool[] = [];
function connect(more: Partial<SshLoginSettings> = {}): Session {
  const pool = createSessionPool();
  pools.push(pool);
  const { address, name } = host();
  const { keyFile, knownHostsFile } = lab.lab;
  return pool.session(
    resolveLogin({
      address,
      host: name,
      user: "plain",
      privateKeyFile: keyFile,
      knownHostsFile,
      agent: false,
      sshConfigFile: "none",
      become: true,
      becomePassword: plainPassword,
      ...more,
    }),
  );
}
const expectFailure = (work: Promise<unknown>): Promise<HostError> =>
  work.then(
    () => expect.fail("this should have failed"),
    (error: HostError) => error,
  );

const sudoers = (...lines: string[]): Promise<string> =>
  host().must(
    "cat >/etc/sudoers.d/zz-test; chmod 440 /etc/sudoers.d/zz-test; visudo -cqf /etc/sudoers.d/zz-test; rm -rf /run/sudo/ts /var/lib/sudo/lectured",
    `${lines.join("\n")}\n`,
  );

beforeAll(async () => {
  if (checkLabRequirements() !== undefined) return;
  await host().must("chpasswd", `plain:${plainPassword}\nroot:${rootPassword}\n`);
});
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});

/**
 * Asserts that a query, a command with input and a large upload run as `user`. Each new channel needs the password
 * again.
 */
async function expectSessionWorks(session: Session, user = "root"): Promise<void> {
  const login = await session.query(raw('getent passwd "$c3x_login" | cut -d: -f1'));
  expect(login.stdout.toString()).toBe(`${session.login.user}\n`);
  expect(decodeResult(await session.query(raw("id -un; echo err >&2; exit 4")))).toEqual([
    4,
    `${user}\n`,
    "err\n",
  ]);
  const run = await session.run({
    script: "cat; id -un",
    stdin: Buffer.from("in\0\xff", "latin1"),
    timeout: 20,
  });
  expect([run.status, run.stdout.toString("latin1")]).toEqual([0, `in\0\xff${user}\n`]);
  const content = Buffer.from(Array.from({ length: 200_000 }, (_, i) => (i * 7) % 256));
  await session.put({ path: "/tmp/put-there", content, follow: true });
  const back = await session.query(
    raw("cat /tmp/put-there; stat -c %U /tmp/put-there >&2; rm /tmp/put-there"),
  );
  expect(back.stdout.equals(content)).toBe(true);
  expect(back.stderr.toString()).toBe(`${user}\n`);
}

describeLab("sudo with a password", () => {
  afterAll(() => host().must("rm -f /etc/sudoers.d/zz-test"));

  test("supports all session operations", async () => {
    await sudoers("plain ALL=(ALL) ALL");
    await checkSession(connect(), host());
  });

  test.each([
    ["default settings", ""],
    ["a lecture", "Defaults lecture=always"],
    ["password feedback", "Defaults pwfeedback"],
    ["a custom prompt", 'Defaults passprompt="[%h] 密码：", !passprompt_override'],
    ["a required terminal", "Defaults requiretty"],
    [
      "a required terminal, password feedback and a lecture",
      "Defaults requiretty, pwfeedback, lecture=always",
    ],
    ["a separate pseudo-terminal", "Defaults use_pty"],
    ["a single password attempt", "Defaults passwd_tries=1"],
    ["cached credentials", "Defaults timestamp_timeout=60, !tty_tickets, timestamp_type=global"],
    ["authentication disabled", "Defaults !authenticate"],
  ])("works with %s", async (_name, line) => {
    await sudoers(line, "plain ALL=(ALL) ALL");
    await expectSessionWorks(connect());
    await expectSessionWorks(connect({ becomeUser: "deploy" }), "deploy");
  });

  test.each(["de_DE.UTF-8", "ja_JP.UTF-8", "C"])("works in the locale %s", async (locale) => {
    await sudoers("plain ALL=(ALL) ALL");
    await host().must("cat >/etc/environment", `LC_ALL=${locale}\nLANGUAGE=${locale.slice(0, 2)}\n`);
    await expectSessionWorks(connect());
    await host().must(": >/etc/environment");
  });

  test.each(["", "Defaults passwd_tries=1", "Defaults requiretty"])(
    "tries a wrong password only once, with %j",
    async (line) => {
      await sudoers(line, "plain ALL=(ALL) ALL");
      await host().must("journalctl --rotate; journalctl --vacuum-time=1s; true");
      const error = await expectFailure(connect({ becomePassword: "open barley" }).query(script`true`));
      expect(error).toMatchObject({ code: "become_refused", started: false, hostDown: true });
      expect(error.message).toContain("rejected the become_password for plain");
      expect(JSON.stringify(error) + error.message + error.advice).not.toContain("barley");
      const log = await host().must(
        "journalctl -q _COMM=sudo -o cat | grep -c 'authentication failure'; true",
      );
      expect(Number(log)).toBeLessThanOrEqual(1);
    },
  );

  test("reports a hanging sudo as an unreachable host, not as a refusal", async () => {
    await host().must("mv /usr/bin/sudo /usr/bin/sudo.away");
    try {
      await host().must("printf '#!/bin/sh\\nexec sleep 30\\n' >/usr/bin/sudo; chmod 755 /usr/bin/sudo");
      const error = await expectFailure(connect({ connectTimeout: 2 }).query(script`true`));
      expect(error).toMatchObject({ code: "unreachable", hostDown: true, started: false });
      expect(error.message).toMatch(/^sudo on .* did not start \/bin\/sh within 2 s$/);
    } finally {
      await host().must("mv /usr/bin/sudo.away /usr/bin/sudo");
    }
  });

  test("reports a user whom sudoers does not allow", async () => {
    await sudoers("# nothing");
    const unknown = await expectFailure(connect().query(script`true`));
    expect(unknown).toMatchObject({ code: "become_refused" });
    expect(unknown.message).toContain("not in sudoers");
    await sudoers("plain ALL=(ALL) /usr/bin/apt-get");
    const other = await expectFailure(connect().query(script`true`));
    expect(other.message).toContain("only other commands");
  });

  test("reports a missing become_password", async () => {
    await sudoers("plain ALL=(ALL) ALL");
    const { becomePassword: _none, ...login } = connect().login;
    const error = await expectFailure(pools[0]!.session(login).query(script`true`));
    expect(error.message).toContain("a password is required");
    expect(error.advice).toContain("become_password");
  });
});

describeLab("sudo with requiretty", () => {
  beforeAll(() => sudoers("Defaults requiretty", "deploy ALL=(ALL) NOPASSWD: ALL"));
  afterAll(() => host().must("rm -f /etc/sudoers.d/zz-test"));
  const session = (): Session => {
    const { becomePassword: _none, ...login } = connect({ user: "deploy" }).login;
    return pools.at(-1)!.session(login);
  };

  test("allocates a terminal that passes all bytes unchanged", async () => {
    await expectSessionWorks(session());
    const all = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
    const own = session();
    const facts = await own.query(
      raw("printf 'a\\r\\n\\003\\004\\021\\023\\0b'; printf 'e\\r\\n\\n' >&2; exit 3"),
    );
    expect(decodeResult(facts)).toEqual([3, "a\r\n\x03\x04\x11\x13\0b", "e\r\n\n"]);
    const echoed = await own.run({ script: "cat", stdin: Buffer.concat(Array(500).fill(all)) });
    expect(echoed.stdout.equals(Buffer.concat(Array(500).fill(all)))).toBe(true);
  });

  test("loses no request if sh is bash", async () => {
    // Delay `read`, so that the first request is queued on the terminal together with the preceding line.
    await host().must(`printf '%s\\n' '#!/bin/bash' 'read() { sleep 0.3; builtin read "$@"; }' '[ "$1" = -c ] || exec dash "$@"' 'eval "$2"' >/bin/slow-bash
chmod +x /bin/slow-bash; ln -sf slow-bash /bin/sh`);
    try {
      expect(decodeResult(await session().query(script`echo here`))).toEqual([0, "here\n", ""]);
    } finally {
      await host().must("ln -sf dash /bin/sh");
    }
  });

  test("hides the terminal from another user's command, which could inject input into root's shell (TIOCSTI)", async () => {
    // The mode of a descriptor's link shows how it was opened.
    const command =
      "id -un; find /proc/$$/fd -lname '/dev/pts/*' -perm -400; (: </dev/tty) 2>&- && echo controls; exit 3";
    const asPlain = runAsUser({ user: "plain", command: `cd /; ${command}`, input: raw(":") });
    const own = session();
    for (const timeout of [{}, { timeout: 20 }])
      expect(decodeResult(await own.run({ script: asPlain.text, ...timeout }))).toEqual([3, "plain\n", ""]);
    expect(decodeResult(await own.query(asPlain))).toEqual([3, "plain\n", ""]);
  });

  test("reports that a command's stdout and stderr are merged", async () => {
    const answer = await session().run({ script: "echo out; echo err >&2; exit 5" });
    expect(answer).toMatchObject({ status: 5, merged: true });
    expect(answer.stdout.toString()).toBe("out\nerr\n");
    expect((await session().run({ script: "sleep 30 & echo done" })).stdout.toString()).toBe("done\n");
  });

  test("detects the requirement when the first requests are concurrent commands", async () => {
    const own = session();
    const answers = await Promise.all([1, 2, 3].map((i) => own.run({ script: `echo ${i}` })));
    expect(answers.map(({ stdout }) => stdout.toString())).toEqual(["1\n", "2\n", "3\n"]);
    const facts = await Promise.all([1, 2, 3].map((i) => own.query(script`echo ${i}; echo ${-i} >&2`)));
    expect(facts.map(decodeResult)).toEqual([1, 2, 3].map((i) => [0, `${i}\n`, `-${i}\n`]));
    await expect(own.run({ script: "sleep 20", timeout: 1 })).rejects.toMatchObject({ code: "timeout" });
  });

  test("reports write errors as usual", async () => {
    const error = await expectFailure(
      session().put({ path: "/proc/nothing", content: Buffer.alloc(100_000), follow: true }),
    );
    expect(error).toMatchObject({ code: "write" });
    expect(error.message).toContain("/proc/nothing");
  });
});

describeLab("sudo-rs", () => {
  lab.useProfile("sudo-rs");
  beforeAll(() => host().must("chpasswd", `plain:${plainPassword}\n`));
  const connectWithoutPassword = (): Session => {
    const { becomePassword: _none, ...login } = connect().login;
    return pools.at(-1)!.session(login);
  };

  test("works with a password, and reports a wrong or missing one", async () => {
    await sudoers("plain ALL=(ALL) ALL");
    const missing = await expectFailure(connectWithoutPassword().query(script`true`));
    expect(missing.advice).toContain("-K");
    const wrong = await expectFailure(connect({ becomePassword: "open barley" }).query(script`true`));
    expect(wrong.message).toContain("rejected the become_password for plain");
    await expectSessionWorks(connect());
    await expectSessionWorks(connect({ becomeUser: "deploy" }), "deploy");
  });

  test.each(["# nothing", "plain ALL=(ALL) /usr/bin/apt-get"])(
    "advises a rule that works for %j",
    async (line) => {
      await sudoers(line);
      const { advice } = await expectFailure(connectWithoutPassword().query(script`true`));
      await sudoers(line, /"(.*)"/.exec(advice)![1]!);
      await expectSessionWorks(connectWithoutPassword());
    },
  );

  test("reports an unknown become_user, not a missing sudo", async () => {
    const error = await expectFailure(connect({ user: "deploy", becomeUser: "nemo" }).query(script`true`));
    expect(error.message).toContain("user 'nemo' not found");
  });
});

describeLab("doas", () => {
  const doas = (line: string): Promise<string> =>
    host().must("cat >/etc/doas.conf; chmod 400 /etc/doas.conf", `${line}\n`);
  const more: Partial<SshLoginSettings> = { becomeMethod: "doas" };
  afterAll(() => doas("permit nopass deploy"));

  test("works without a password", async () => {
    await doas("permit nopass plain");
    const { becomePassword: _none, ...login } = connect(more).login;
    await expectSessionWorks(pools[0]!.session(login));
    await checkSession(pools[0]!.session(login), host());
    await expectSessionWorks(connect(more));
  });

  test("works with a password, which it reads from a terminal", async () => {
    await doas("permit plain");
    await expectSessionWorks(connect(more));
    await expectSessionWorks(connect({ ...more, becomeUser: "deploy" }), "deploy");
  });

  test("reports a wrong password, a missing password and an unauthorized user", async () => {
    await doas("permit plain");
    const wrong = await expectFailure(
      connect({ ...more, becomePassword: "open barley" }).query(script`true`),
    );
    expect(wrong).toMatchObject({ code: "become_refused" });
    expect(wrong.message).toContain(`doas on ${host().name} rejected the become_password for plain`);
    expect(wrong.message + wrong.advice).not.toContain("barley");
    const { becomePassword: _none, ...login } = connect(more).login;
    const missing = await expectFailure(pools.at(-1)!.session(login).query(script`true`));
    expect(missing.message).toContain("a password is required");
    await doas("permit deploy");
    expect(await expectFailure(connect(more).query(script`true`))).toMatchObject({ code: "become_refused" });
  });
});

describeLab("su", () => {
  const more: Partial<SshLoginSettings> = { becomeMethod: "su", becomePassword: rootPassword };

  test("works with root's password", async () => {
    await expectSessionWorks(connect(more));
    await checkSession(connect(more), host());
  });

  test("becomes another user with that user's password, regardless of the login shell", async () => {
    await host().must("chpasswd; usermod -s /usr/bin/fish deploy", "deploy:words\n");
    await expectSessionWorks(connect({ ...more, becomeUser: "deploy", becomePassword: "words" }), "deploy");
    await host().must("usermod -s /bin/bash deploy");
  });

  test("needs no password when logged in as root", async () => {
    const { becomePassword: _none, ...login } = connect({ ...more, user: "root", becomeUser: "plain" }).login;
    await expectSessionWorks(pools[0]!.session(login), "plain");
    await expectSessionWorks(connect({ ...more, user: "root", becomeUser: "plain" }), "plain");
  });

  test("reports a wrong password and a missing password", async () => {
    const wrong = await expectFailure(
      connect({ ...more, becomePassword: "open barley" }).query(script`true`),
    );
    expect(wrong).toMatchObject({ code: "become_refused", started: false });
    expect(wrong.message).toContain("rejected the become_password");
    expect(wrong.message + wrong.advice).not.toContain("barley");
    const { becomePassword: _none, ...login } = connect(more).login;
    const missing = await expectFailure(pools.at(-1)!.session(login).query(script`true`));
    expect(missing.message).toBe(`su on ${host().name} requires a password for plain`);
  });

  test("works in a non-English locale", async () => {
    await host().must("cat >/etc/environment", "LC_ALL=de_DE.UTF-8\nLANGUAGE=de\n");
    await expectSessionWorks(connect(more));
    await host().must(": >/etc/environment");
  });
});

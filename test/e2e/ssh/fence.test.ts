/** @module Tests that a real host refuses the changes of an outdated lease, on every path through a session. */
import { randomUUID } from "node:crypto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { Fence } from "../../../src/host/ssh/fence/host-fence.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool, UploadProgress } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { createRequestPipeline } from "../../../src/host/ssh/shell/request-pipeline.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { checkSession } from "./check-session.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];

const pools: SessionPool[] = [];
let scope: string;

/** Opens a session as root, under a lease with the token. Without a token, the session has no fence. */
function connect(token?: number, login: Partial<SshLoginSettings> = {}, more: Partial<Fence> = {}): Session {
  const lost = new AbortController().signal;
  const pool = createSessionPool(token === undefined ? {} : { fence: { scope, token, lost, ...more } });
  pools.push(pool);
  const { keyFile: privateKeyFile, knownHostsFile } = lab.lab;
  const { address, name } = host();
  const common = { address, host: name, privateKeyFile, knownHostsFile, agent: false, sshConfigFile: "none" };
  return pool.session(resolveLogin({ ...common, user: "deploy", become: true, ...login }));
}

const describeFile = (name: string, content = Buffer.from("x")) => ({
  path: `/tmp/work/${name}`,
  content,
  follow: false,
});

/** Each way to change a host. It creates the file of the same name in /tmp/work. */
const changes: Readonly<Record<string, (session: Session) => Promise<unknown>>> = {
  command: (session) => session.run({ script: "touch /tmp/work/command" }),
  // If a refusal left the shell running, it would execute the input.
  input: (session) =>
    session.run({ script: "sh", stdin: Buffer.from("touch /tmp/work/input\n"), timeout: 60 }),
  large: (session) => session.put(describeFile("large", Buffer.alloc(300_000))),
  login: (session) => session.access.logInAgain(raw("touch /tmp/work/login")),
  new: (session) => session.putNew([describeFile("new")]),
  async pipeline(session) {
    const next = createRequestPipeline();
    const scripts = [":", "touch /tmp/work/pipeline"];
    await Promise.all(scripts.map((text) => session.mutate(raw(text), undefined, next())));
  },
  async reserved(session) {
    await session.query(raw(":"));
    const link = (await session.reserveShell!())?.();
    await session.run({ script: "touch /tmp/work/reserved", isBuiltIn: true, work: ["reserved"], link });
  },
  script: (session) => session.mutate(raw("touch /tmp/work/script")),
  small: (session) => session.put(describeFile("small")),
};

const listWork = async () => (await host().must("ls -A /tmp/work")).split("\n").filter(Boolean);

async function expectRefusals(session: Session): Promise<void> {
  for (const [name, change] of Object.entries(changes))
    await expect(change(session), name).rejects.toMatchObject({ code: "fenced", started: false });
  expect(await listWork()).toEqual([]);
}

async function expectFencing(login: Partial<SshLoginSettings>): Promise<void> {
  const [stale, current] = [connect(1_800_000_000_009, login), connect(1_800_000_000_010, login)];
  for (const session of [stale, current]) expect((await session.mutate(raw(":"))).status).toBe(0);
  await expectRefusals(stale);
  expect(String((await stale.query(raw("echo read"))).stdout)).toBe("read\n");
  for (const change of Object.values(changes)) await change(current);
  expect(await listWork()).toEqual(Object.keys(changes));
}

/** A script that runs until the file /tmp/work/go exists. */
const blocked = "cd /tmp/work; touch started; until [ -e go ]; do sleep 0.05; done; echo old >>order";

async function expectWaiting(start: (session: Session) => Promise<unknown>): Promise<void> {
  void start(connect(1)).catch(() => undefined);
  await expect.poll(listWork).toEqual(["started"]);
  await pools[0]!.close();
  const append = raw("echo new >>/tmp/work/order");
  const refusal = await connect(2, {}, { maxWait: 0 })
    .mutate(append)
    .catch((error) => error);
  expect(refusal).toMatchObject({ code: "fence_failed", started: false });
  await host().must(`kill -0 ${/process (\d+)/.exec(refusal.message)![1]}`);
  const waiting = connect(3).mutate(append);
  await expect.poll(async () => (await host().exec("pgrep -fx 'sleep 1'")).status).toBe(0);
  await host().must("touch /tmp/work/go");
  await waiting;
  expect(await host().must("cat /tmp/work/order")).toBe("old\nnew\n");
}

const requireTerminal = () => host().must("echo 'Defaults requiretty' >/etc/sudoers.d/zz-test");

describeLab("the fence on a host", () => {
  beforeEach(async () => {
    scope = randomUUID();
    await host().must(
      "rm -rf /tmp/work /tmp/conn3x-fence.* /run/lock/conn3x-fence.* /run/conn3x-fence /etc/sudoers.d/zz-test; mkdir -m 1777 /tmp/work",
    );
  });
  afterEach(() => Promise.all(pools.splice(0).map((pool) => pool.close())));

  test("refuses every kind of change with a lower token, and keeps only the highest token", async () => {
    await expectFencing({});
    expect(await host().must("stat -c '%a %U %n' /run/conn3x-fence /run/conn3x-fence/*")).toMatch(
      /^700 root \S+\n700 root \S+\.1800000000010\n$/,
    );
    expect((await connect(1, {}, { scope: "other" }).mutate(raw(":"))).status).toBe(0);
  });

  test("fences a user without root, although another user has planted directories and links", async () => {
    const plant = `for d in /run/lock /tmp; do mkdir -m 700 $d/conn3x-fence.aaaaaa; ln -s /home/plain $d/conn3x-fence.bbbbbb; done`;
    await host().must("chmod 700 /home/plain; su deploy", plant);
    await expectFencing({ user: "plain", become: false });
    expect(await host().must("find /run/lock /tmp /home/plain -name '*.18000*' -printf '%u %h\\n'")).toMatch(
      /^plain \/run\/lock\/conn3x-fence\.(?!aaaaaa|bbbbbb)\w{6}\n$/,
    );
  });

  test("sends nothing after the lease is lost, including requests that are waiting to be sent", async () => {
    const lease = new AbortController();
    const session = connect(1, {}, { lost: lease.signal });
    const queued = Promise.allSettled([changes.script!(session), changes.command!(session)]);
    lease.abort();
    expect(await queued).toMatchObject([{ reason: { code: "fenced" } }, { reason: { code: "fenced" } }]);
    await expectRefusals(session);
    expect((await host().exec("test -e /run/conn3x-fence")).status).toBe(1);
  });

  test("waits for a command of a disconnected holder", () =>
    expectWaiting((session) => session.run({ script: blocked, timeout: 60 })));

  test("stops an upload when the lease is lost, so that the next holder does not wait for it", async () => {
    const lease = new AbortController();
    const onUpload = ({ sentBytes }: UploadProgress) => sentBytes > 0 && lease.abort();
    const upload = connect(1, {}, { lost: lease.signal }).put({
      ...describeFile("large", Buffer.alloc(2_000_000)),
      onUpload,
    });
    await expect(upload).rejects.toMatchObject({ code: "fenced" });
    await changes.script!(connect(2));
    expect(await listWork()).toEqual(["script"]);
  });

  test("needs no further request or channel, and does not wait for a daemon", async () => {
    const sessions = [connect(), connect(1), connect(2, {}, { maxWait: 0 })];
    for (const session of sessions) {
      await session.mutate(raw("sleep 60 >/dev/null 2>&1 &"));
      await session.run({ script: "sleep 60 >/dev/null 2>&1 &" });
      await changes.pipeline!(session);
      expect(session.counters).toEqual(sessions[0]!.counters);
    }
  });

  describe("in other environments", () => {
    test("waits for a built-in script of a disconnected holder", () =>
      expectWaiting((session) => session.mutate(raw(blocked))));

    test("refuses changes on a terminal", async () => {
      await requireTerminal();
      await expectFencing({});
    });

    test("waits for a command whose terminal has been closed", async () => {
      await requireTerminal();
      await expectWaiting((session) => session.run({ script: blocked, timeout: 60 }));
    });

    test.each(["/bin/bash", "/bin/busybox"])("refuses changes if /bin/sh is %s", async (shell) => {
      await host().must(`ln -sf ${shell} /bin/sh`);
      try {
        await expectFencing({});
        await host().must("rm /tmp/work/*");
        await expectFencing({ user: "plain", become: false });
      } finally {
        await host().must("ln -sf dash /bin/sh");
      }
    });

    test("does not count the wait towards the timeout of a command", async () => {
      const old = connect(1).run({ script: "touch /tmp/work/started; sleep 13" });
      await expect.poll(listWork).toEqual(["started"]);
      const [, result] = await Promise.all([old, connect(2).run({ script: "echo done", timeout: 2 })]);
      expect(String(result.stdout)).toBe("done\n");
    });

    test("refuses a change if the token cannot be recorded", async () => {
      await host().must("touch /run/conn3x-fence");
      await expect(changes.script!(connect(1))).rejects.toMatchObject({
        code: "fence_failed",
        message: expect.stringContaining("/run/conn3x-fence"),
      });
      expect(await listWork()).toEqual([]);
    });

    test("leaves the results of queries, commands and uploads unchanged", async () => {
      await checkSession(connect(1), host());
    });
  });
});

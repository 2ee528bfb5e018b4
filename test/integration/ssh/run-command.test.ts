import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { RunCommandRequest, Session, SessionPool, SpareChannel } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { startBareHost } from "../../../src/host/ssh/testing/bare-host.ts";

let host: DemoHost;
let pool: SessionPool;
let session: Session;
beforeAll(async () => {
  host = await startDemoHost({ environment: { LC_ALL: "C.UTF-8", LANGUAGE: "de" } });
  pool = createSessionPool();
  session = pool.session(resolveLogin(host.login));
});
afterAll(async () => {
  await pool.close();
  await host.close();
});

const run = async (request: RunCommandRequest): Promise<[number, string, string]> => {
  const { status, stdout, stderr } = await session.run(request);
  return [status, stdout.toString("latin1"), stderr.toString("latin1")];
};

/** Commands must behave the same with and without a time limit. */
describe.each([
  ["without a time limit", {}],
  ["with a time limit", { timeout: 15 }],
])("a command %s", (_name, limit) => {
  it("returns the exit status and the exact bytes of stdout and stderr", async () => {
    expect(await run({ script: "printf 'a\\0b'; printf '\\377' >&2; exit 7", ...limit })).toEqual([
      7,
      "a\0b",
      "\xff",
    ]);
    expect(await run({ script: "# nothing", ...limit })).toEqual([0, "", ""]);
    expect(await run({ script: "-x 2>/dev/null", ...limit })).toEqual([127, "", ""]);
    expect((await run({ script: "if then", ...limit }))[0]).toBe(2);
  });

  it("reads the given stdin, or gets EOF immediately if it is empty", async () => {
    const stdin = Buffer.from(Array.from({ length: 700_000 }, (_, i) => i % 251));
    const answer = await session.run({ script: "cat", stdin, ...limit });
    expect(answer.stdout.equals(stdin)).toBe(true);
    expect(await run({ script: "cat; read x || echo end", ...limit })).toEqual([0, "end\n", ""]);
    expect(await run({ script: "cat; read x || echo end", stdin: Buffer.alloc(0), ...limit })).toEqual([
      0,
      "end\n",
      "",
    ]);
  });

  it("can leave input unread without the shell executing it", async () => {
    const file = join(host.root, "injected");
    const stdin = Buffer.from(`head\n${`touch ${file}\n`.repeat(40_000)}`);
    expect(await run({ script: "read line; echo $line", stdin, ...limit })).toEqual([0, "head\n", ""]);
    await expect(readFile(file)).rejects.toThrow("ENOENT");
  });

  it("runs in the home directory with the host's environment", async () => {
    const [, out] = await run({
      script: 'echo "$LC_ALL|$LANGUAGE|$PWD"; env | grep -c conn3x_; locale 2>/dev/null | grep LC_ALL',
      ...limit,
    });
    expect(out).toContain(`C.UTF-8|de|${host.root}\n0\n`);
  });

  it("finishes without waiting for its background processes", async () => {
    // The background processes outlast the test's timeout, so the command must not wait for them.
    const work = run({
      script: "echo before; (sleep 60; echo late) & (sleep 60; echo late >&2) & echo after",
      ...limit,
    });
    expect(await work).toEqual([0, "before\nafter\n", ""]);
  });

  it("returns 128 plus the signal number if it is killed", async () => {
    expect((await run({ script: "echo out; kill -TERM $$", ...limit }))[0]).toBe(143);
    expect((await run({ script: "sh -c 'kill -SEGV $$'", ...limit }))[0]).toBe(139);
    const [status, out] = await run({ script: "echo out; trap 'kill 0' EXIT; true", ...limit });
    expect([status, out]).toEqual([143, "out\n"]);
  });

  it("can trap SIGINT like a foreground command", async () => {
    expect(await run({ script: "trap 'echo caught' INT; kill -INT $$; echo on", ...limit })).toEqual([
      0,
      "caught\non\n",
      "",
    ]);
  });

  it("does not appear in the arguments of any process", async () => {
    const secret = `secret-${Math.random()}`;
    const running = run({ script: `: ${secret}; sleep 1`, stdin: Buffer.from(secret), ...limit });
    await new Promise((later) => setTimeout(later, 600));
    expect(execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })).not.toContain(secret);
    expect(await running).toEqual([0, "", ""]);
  });

  it("can be a very long script", async () => {
    const long = `${": some comment or other\n".repeat(20_000)}echo end`;
    expect(await run({ script: long, ...limit })).toEqual([0, "end\n", ""]);
  });
});

describe("a time limit", () => {
  it("kills the command and its children on the host", async () => {
    const file = join(host.root, "survived");
    const work = session.run({ script: `(sleep 2; touch ${file}) & sleep 2; touch ${file}`, timeout: 1 });
    await expect(work).rejects.toMatchObject({ code: "timeout", started: true, hostDown: false });
    await new Promise((later) => setTimeout(later, 1300));
    await expect(readFile(file)).rejects.toThrow("ENOENT");
  });

  it("defaults to the login's timeout and is disabled by 0", async () => {
    const limited = pool.session(resolveLogin({ ...host.login, commandTimeout: 1 }));
    await expect(limited.run({ script: "sleep 4" })).rejects.toMatchObject({ code: "timeout" });
    expect((await limited.run({ script: "sleep 1.1", timeout: 0 })).status).toBe(0);
  });

  it("uses the pool's fallback only if neither the request nor the login has a timeout", async () => {
    const own = createSessionPool({ fallbackTimeout: 1 });
    onTestFinished(() => own.close());
    const unlimited = own.session(resolveLogin(host.login));
    const limited = own.session(resolveLogin({ ...host.login, commandTimeout: 30 }));
    await expect(unlimited.run({ script: "sleep 4" })).rejects.toMatchObject({ code: "timeout" });
    const longer = [
      unlimited.run({ script: "sleep 1.5", timeout: 30 }),
      limited.run({ script: "sleep 1.5" }),
      limited.run({ script: "sleep 1.5", fallbackTimeout: 1 }),
    ];
    expect((await Promise.all(longer)).map(({ status }) => status)).toEqual([0, 0, 0]);
    await expect(session.run({ script: "sleep 4", fallbackTimeout: 1 })).rejects.toMatchObject({
      code: "timeout",
    });
  });

  it("can exceed the maximum delay of a JavaScript timer", async () => {
    expect((await session.run({ script: "sleep 0.1; echo out", timeout: 3_000_000 })).stdout.toString()).toBe(
      "out\n",
    );
  });

  it("leaves no watchdog process behind if the command finishes in time", async () => {
    await run({ script: "true", timeout: 4321 });
    await expect
      .poll(() => execFileSync("ps", ["-eo", "args"], { encoding: "utf8" }))
      .not.toContain("sleep 4321");
  });

  it("works without setsid if perl is available", async () => {
    // macOS has perl but no setsid.
    const bare = await startBareHost(["sleep", "perl", "cat"]);
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(bare.login));
    expect(
      (
        await testSession.run({ script: "command -v setsid; cat", stdin: Buffer.from("in"), timeout: 9 })
      ).stdout.toString(),
    ).toContain("in");
    await expect(testSession.run({ script: "sleep 4", timeout: 1 })).rejects.toMatchObject({
      code: "timeout",
    });
    await own.close();
    await bare.close();
  });
});

describe("channels", () => {
  it("are queued if the host has a low MaxSessions", async () => {
    const small = await startDemoHost({ maxSessions: 3 });
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(small.login));
    await testSession.query(script`true`);
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, i) => testSession.run({ script: `sleep 0.1; echo ${i}` })),
    );
    expect(answers.map(({ stdout }) => stdout.toString())).toEqual(
      Array.from({ length: 8 }, (_, i) => `${i}\n`),
    );
    expect(small.connections()).toBe(1);
    await own.close();
    await small.close();
  });

  it("use a second connection if MaxSessions is 1", async () => {
    const single = await startDemoHost({ maxSessions: 1 });
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(single.login));
    const [fact, ...runs] = await Promise.all([
      testSession.query(script`echo fact`),
      ...["a", "b", "c"].map((name) => testSession.run({ script: `echo ${name}` })),
    ]);
    expect([fact, ...runs].map(({ stdout }) => stdout.toString())).toEqual(["fact\n", "a\n", "b\n", "c\n"]);
    expect((await testSession.query(script`echo again`)).stdout.toString()).toBe("again\n");
    await own.close();
    await expect.poll(() => single.connections()).toBe(0);
    await single.close();
  });

  it("fail with no_shell if MaxSessions is 0", async () => {
    const none = await startDemoHost({ maxSessions: 0 });
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(none.login));
    await expect(testSession.query(script`true`)).rejects.toMatchObject({ code: "no_shell", started: false });
    await expect(testSession.run({ script: "true" })).rejects.toMatchObject({
      code: "no_shell",
      started: false,
    });
    await own.close();
    await none.close();
  });
});

describe("a spare channel", () => {
  async function connect(maxSessions = 10) {
    const demo = await startDemoHost({ maxSessions });
    const own = createSessionPool();
    onTestFinished(() => own.close().then(() => demo.close()));
    const connected = own.session(resolveLogin(demo.login));
    await connected.query(script`true`);
    const print = async (text: string, spare?: SpareChannel) =>
      (await connected.run({ script: `echo ${text}`, spare })).stdout.toString().trim();
    /** Prepares a channel, and waits until it is open. */
    async function prepare(isBuiltIn = false) {
      const { channels } = connected.counters;
      const spare = connected.prepareChannel!(isBuiltIn)!;
      await expect.poll(() => connected.counters.channels, { timeout: 10_000 }).toBe(channels + 1);
      return spare;
    }
    return { demo, connected, print, prepare };
  }

  it("serves one command", async () => {
    const { connected, print, prepare } = await connect();
    const spare = await prepare();
    expect([await print("a", spare), connected.counters.channels]).toEqual(["a", 2]);
    expect([await print("b", spare), connected.counters.channels]).toEqual(["b", 3]);
  });

  it("does not give a user's command the environment of built-in scripts", async () => {
    const { print, prepare } = await connect();
    expect(await print("$PWD", await prepare(true))).not.toBe("/");
  });

  it.each(["close", "login", "loss"])("is replaced after a %s", async (event) => {
    const { demo, connected, print, prepare } = await connect();
    const spare = await prepare();
    if (event === "close") spare.close();
    else if (event === "login") await connected.access.logInAgain();
    else {
      demo.drop();
      await expect
        .poll(() => connected.query(script`true`), { timeout: 10_000 })
        .toMatchObject({ status: 0 });
    }
    const { channels } = connected.counters;
    expect([await print("a", spare), connected.counters.channels]).toEqual(["a", channels + 1]);
  });

  it.each([1, 2])("blocks no command with MaxSessions %i", async (limit) => {
    const { connected, print } = await connect(limit);
    const [first, second] = [connected.prepareChannel!(false), connected.prepareChannel!(false)];
    expect([await print("a"), await print("b", second), await print("c", first)]).toEqual(["a", "b", "c"]);
  });

  it("opens no connection", async () => {
    const { demo, connected } = await connect(1);
    connected.prepareChannel!(false);
    await connected.query(script`sleep 0.5`);
    expect(demo.connections()).toBe(1);
    await connected.reset();
    expect(connected.prepareChannel!(false)).toBeUndefined();
  });
});

describe("the timeout for file uploads", () => {
  const large = Buffer.alloc(8_000_000);
  const shortened = async <T>(work: () => Promise<T>): Promise<T> => {
    const real = setTimeout;
    const spy = vi
      .spyOn(globalThis, "setTimeout")
      .mockImplementation(((done: () => void, delay?: number) =>
        real(done, delay === 120_000 ? 500 : delay)) as typeof setTimeout);
    return work().finally(() => spy.mockRestore());
  };

  it.each([
    ["does not read the content", "sleep 4", 9, "stalled for 120 s"],
    [
      "reads the content but does not finish",
      "cat >/dev/null; sleep 4",
      0.5,
      "did not finish writing the file within 0.5 s",
    ],
  ])("expires if the host %s", async (_, text, afterInput, message) => {
    // The local transport uses pipes, which buffer very little unread data.
    const local = pool.session(resolveLogin({ address: "localhost", transport: "local" }));
    const work = shortened(() => local.run({ script: text, stdin: large, afterInput }));
    await expect(work).rejects.toMatchObject({ code: "timeout", started: true });
    await expect(work).rejects.toThrow(message);
  });

  it("does not apply to the stdin of a user's command", async () => {
    const answer = await shortened(() => run({ script: "sleep 1.5; wc -c", stdin: large }));
    expect(answer[1].trim()).toBe("8000000");
  });
});

it("leaves no timer after a command that would delay the exit of the process", async () => {
  const ownPool = createSessionPool();
  const own = ownPool.session(resolveLogin(host.login));
  const setTimer = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => setTimer.mockRestore());
  await own.run({ script: "true" });
  // The first shell exits in the meantime.
  await own.run({ script: "true" });
  await ownPool.close();
  const isPending = (timer: NodeJS.Timeout) => timer.hasRef() && !Reflect.get(timer, "_destroyed");
  const shortTimers = setTimer.mock.results.filter((_, i) => setTimer.mock.calls[i]![1]! <= 300);
  expect(shortTimers.filter(({ value }) => isPending(value)).length).toBe(0);
});

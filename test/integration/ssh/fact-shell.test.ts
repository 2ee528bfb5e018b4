import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { DemoHost } from "../../../src/host/demo/demo-host.ts";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { lines, raw, script } from "../../../src/host/shell/script.ts";
import { reportSlowRead } from "../../../src/host/shell/slow-command-signal.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { CommandResult, Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { settlesImmediately } from "../../support/timing.ts";

let host: DemoHost;
let pool: SessionPool;
let session: Session;
beforeAll(async () => {
  host = await startDemoHost({ environment: { LC_ALL: "de_DE.UTF-8", LANGUAGE: "de" } });
  pool = createSessionPool();
  session = pool.session(resolveLogin(host.login));
});
afterAll(async () => {
  await pool.close();
  await host.close();
});

/** Returns the exit status, stdout and stderr, with one character per byte. */
const text = ({ status, stdout, stderr }: CommandResult): [number, string, string] => [
  status,
  stdout.toString("latin1"),
  stderr.toString("latin1"),
];
const ask = async (source: string): Promise<[number, string, string]> =>
  text(await session.query(raw(source)));

describe("a query", () => {
  it("returns the exit status and the exact bytes of stdout and stderr", async () => {
    expect(await ask("printf 'a\\0\\n\\n'; printf '\\377e' >&2; exit 7")).toEqual([7, "a\0\n\n", "\xffe"]);
    expect(await ask("")).toEqual([0, "", ""]);
    expect(await ask("# only a comment")).toEqual([0, "", ""]);
    expect(await ask("-no-such-command 2>/dev/null")).toEqual([127, "", ""]);
  });

  // A reboot step polls in this way, and a host that shuts down or starts can stall at any point.
  it("succeeds after a reset, wherever the previous login has stalled", async () => {
    let stall: { chunks: number; reached(): void } | undefined;
    const relay = createServer((client) => {
      const own = stall;
      const server = connect(host.port, host.address);
      for (const socket of [client, server]) socket.on("error", () => undefined);
      client
        .pipe(server)
        .on("data", (chunk) => (own && own.chunks-- <= 0 ? own.reached() : client.write(chunk)));
    }).listen(0, host.address);
    onTestFinished(() => void relay.close());
    await once(relay, "listening");
    const polled = pool.session(resolveLogin({ ...host.login, port: (relay.address() as AddressInfo).port }));
    for (let chunks = 0, isAnswered = false; !isAnswered; chunks++) {
      isAnswered = await new Promise<boolean>((resolve) => {
        stall = { chunks, reached: () => resolve(false) };
        polled.query(script`echo poll`).then(
          () => resolve(true),
          () => undefined,
        );
      });
      stall = undefined;
      await polled.reset();
      expect(text(await polled.query(script`echo poll`))).toEqual([0, "poll\n", ""]);
      await polled.reset();
    }
  });

  it("does not affect later queries in the same shell", async () => {
    const answers = await Promise.all(
      [
        "x=1; cd /tmp; exit 3",
        'echo "[$x]"; pwd',
        "if then fi",
        'cat; read line; echo "[$line]"',
        "exec 2>&-; echo gone",
        "trap 'echo trap' EXIT; set -e; false; echo no",
        "exec echo replaced",
        "kill -9 $(sh -c 'echo $PPID')",
        "echo 'quotes '\\'' \" \\\\ $'; cat <<EOF\nhere $((1+1))\nEOF",
      ].map(ask),
    );
    expect(answers.map(([status, out]) => [status, out])).toEqual([
      [3, ""],
      [0, "[]\n/\n"],
      [2, ""],
      [0, "[]\n"],
      [0, "gone\n"],
      [1, "trap\n"],
      [0, "replaced\n"],
      [137, ""],
      [0, "quotes ' \" \\ $\nhere 2\n"],
    ]);
  });

  it("runs with the C locale, umask 0022 and the sbin directories at the end of PATH", async () => {
    const [, out] = await ask('echo "$LC_ALL|${LANGUAGE-unset}|$PATH|$(umask)"; sh -c \'echo "$LC_ALL"\'');
    expect(out).toBe(
      `C|unset|${host.root}/bin:/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin|0022\nC\n`,
    );
  });

  it("is rejected if it contains a NUL character, without failing other queries", async () => {
    const [bad, good, run] = await Promise.allSettled([
      ask("echo a\0b"),
      ask("echo good"),
      session.run({ script: "echo a\0b" }),
    ]);
    expect([bad.status, good.status, run.status]).toEqual(["rejected", "fulfilled", "rejected"]);
  });

  it("can return several megabytes of output", async () => {
    const [status, out, err] = await ask(
      "i=0; while [ $i -lt 300 ]; do printf '%10000d' $i; i=$((i+1)); done; printf '%100000d' 1 >&2",
    );
    expect([status, out.length, err.length]).toEqual([0, 3_000_000, 100_000]);
  });

  it("returns arbitrary bytes unchanged", async () => {
    await fc.assert(
      fc.asyncProperty(fc.uint8Array({ maxLength: 300 }), fc.nat({ max: 255 }), async (bytes, status) => {
        const octal = [...bytes].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
        const expected = Buffer.from(bytes).toString("latin1");
        expect(await ask(`printf '${octal}'; printf '${octal}' >&2; exit ${status}`)).toEqual([
          status,
          expected,
          expected,
        ]);
      }),
      { numRuns: 60 },
    );
  });
});

describe("concurrent queries", () => {
  it("are batched and deduplicated within one tick", async () => {
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(host.login));
    const file = join(host.root, "asked");
    const answers = await Promise.all([
      testSession.query(script`echo same >>${file}; echo same`),
      testSession.query(script`echo other`),
      testSession.query(script`echo same >>${file}; echo same`),
      Promise.resolve().then(() => testSession.query(script`echo later in the tick`)),
    ]);
    expect(answers.map((answer) => answer.stdout.toString())).toEqual([
      "same\n",
      "other\n",
      "same\n",
      "later in the tick\n",
    ]);
    expect(await readFile(file, "utf8")).toBe("same\n");
    expect(testSession.counters).toEqual({ flushes: 1, requests: 3, channels: 1 });
    await testSession.query(script`echo same >>${file}; echo same`);
    expect(await readFile(file, "utf8")).toBe("same\nsame\n");
    expect(testSession.counters).toEqual({ flushes: 2, requests: 4, channels: 1 });
    await own.close();
  });

  it("each receive their own response", async () => {
    const answers = await Promise.all(
      Array.from({ length: 300 }, (_, i) => ask(`echo ${i}; echo e${i} >&2; exit ${i % 200}`)),
    );
    expect(answers).toEqual(Array.from({ length: 300 }, (_, i) => [i % 200, `${i}\n`, `e${i}\n`]));
  });

  it("share one connection per login, regardless of the host label", async () => {
    const before = host.connections();
    const own = createSessionPool();
    const [a, b] = ["a", "b"].map((label) => own.session(resolveLogin({ ...host.login, host: label })));
    expect(a).toBe(b);
    expect(host.connections()).toBe(before);
    await Promise.all([a!.query(script`true`), b!.query(script`false`)]);
    expect(host.connections()).toBe(before + 1);
    await own.close();
    await expect.poll(() => host.connections()).toBe(before);
  });
});

describe("a long-running request", () => {
  it("is not subject to the command timeout if it is a query", async () => {
    const own = createSessionPool();
    const testSession = own.session(resolveLogin({ ...host.login, commandTimeout: 1 }));
    expect(await testSession.query(script`sleep 1.5; echo done`)).toMatchObject({ status: 0 });
    await own.close();
  });

  it("makes later reads fail immediately after a read timeout, until the session is reset", async () => {
    const own = createSessionPool({ reading: 1 });
    const testSession = own.session(resolveLogin(host.login));
    const [first, second, third] = await Promise.allSettled([
      testSession.query(script`echo first`),
      testSession.query(script`sleep 2`),
      testSession.query(script`echo third`),
    ]);
    expect(first).toMatchObject({ status: "fulfilled" });
    for (const one of [second, third])
      expect(one).toMatchObject({ status: "rejected", reason: { code: "unreachable", hostDown: true } });
    const query = testSession.query(script`echo more`);
    const command = testSession.run({ script: "true", reads: true });
    expect(await settlesImmediately(Promise.allSettled([query, command]))).toBe(true);
    await expect(query).rejects.toThrow(/did not respond in time/);
    await expect(command).rejects.toThrow(/did not respond in time/);
    expect((await testSession.mutate(script`echo done`)).stdout.toString()).toBe("done\n");
    await testSession.reset();
    expect((await testSession.query(script`echo again`)).stdout.toString()).toBe("again\n");
    await own.close();
  });

  it("shares the read timeout with all other reads since the last change", async () => {
    const own = createSessionPool({ reading: 2 });
    const testSession = own.session(resolveLogin(host.login));
    await testSession.query(script`sleep 1.2`);
    await testSession.mutate(script`true`);
    await testSession.query(script`sleep 1.2`);
    await expect(testSession.run({ script: "sleep 1.2", reads: true })).rejects.toMatchObject({
      code: "unreachable",
    });
    await own.close();
  });

  it("times out if it changes the host, and a new shell runs the queued requests", async () => {
    const real = setTimeout;
    const shortened = vi
      .spyOn(globalThis, "setTimeout")
      .mockImplementation(((work: () => void, delay?: number) =>
        real(work, delay === 120_000 ? 1000 : delay)) as typeof setTimeout);
    const own = createSessionPool();
    const testSession = own.session(resolveLogin(host.login));
    const ran = join(host.root, "ran");
    const [first, second, third] = await Promise.allSettled([
      testSession.query(script`echo first`),
      testSession.mutate(script`sleep 2`),
      testSession.query(script`echo third >>${ran}; echo third`),
    ]);
    expect(first).toMatchObject({ status: "fulfilled" });
    expect(second).toMatchObject({ status: "rejected", reason: { code: "timeout", started: true } });
    expect(third).toMatchObject({ status: "fulfilled" });
    // When the old shell resumes, it must not repeat the request that the new shell has run.
    await new Promise((later) => setTimeout(later, 1400));
    shortened.mockRestore();
    expect(await readFile(ran, "utf8")).toBe("third\n");
    await own.close();
  });
});

describe("the timeout of a single query", () => {
  const limited = async <T>(work: (testSession: Session) => Promise<T>): Promise<T> => {
    const real = setTimeout;
    const shortDelays = new Map([
      [30_000, 400],
      [120_000, 1500],
    ]);
    const shortened = vi
      .spyOn(globalThis, "setTimeout")
      .mockImplementation(((done: () => void, delay?: number) =>
        real(done, shortDelays.get(delay!) ?? delay)) as typeof setTimeout);
    const own = createSessionPool();
    try {
      return await work(own.session(resolveLogin(host.login)));
    } finally {
      shortened.mockRestore();
      await own.close();
    }
  };

  it.each([
    ["prints nothing", "sleep 5"],
    ["prints one byte at a time", "i=0; while [ $i -lt 50 ]; do printf x; sleep 0.1; i=$((i + 1)); done"],
  ])("aborts a query that %s, and fails the queued queries", async (_, text) => {
    await limited(async (testSession) => {
      const [first, second] = await Promise.allSettled([
        testSession.query(raw(text)),
        testSession.query(script`echo second`),
      ]);
      for (const one of [first, second]) {
        const reason = { code: "unreachable", hostDown: true };
        expect(one).toMatchObject({ status: "rejected", reason });
      }
      expect((first as PromiseRejectedResult).reason.message).toContain("took longer than 30 s");
    });
  });

  it("does not abort or truncate a query that declares itself slow", async () => {
    const answer = await limited((testSession) =>
      testSession.query(
        lines([
          raw("printf 'a\\0b'"),
          reportSlowRead,
          raw("sleep 1; printf c; echo e >&2; sleep 0.2"),
          reportSlowRead,
        ]),
      ),
    );
    expect(text(answer)).toEqual([0, "a\0bc", "e\n"]);
  });

  it("restarts the timeout of a change whenever it reports progress", async () => {
    const progress = Array.from({ length: 8 }, () => lines([raw("sleep 0.3"), reportSlowRead]));
    await limited(async (testSession) => {
      expect(text(await testSession.mutate(lines([...progress, raw("echo done")])))).toEqual([
        0,
        "done\n",
        "",
      ]);
      const stalled = testSession.mutate(lines([reportSlowRead, raw("sleep 5")]));
      await expect(stalled).rejects.toThrow("took longer than 120 s");
    });
  });

  it("does not abort a large response on a slow network", async () => {
    const answer = await limited((testSession) =>
      testSession.query(raw("for i in 1 2 3 4 5 6; do head -c 500000 /dev/zero; sleep 0.2; done")),
    );
    expect([answer.status, answer.stdout.length]).toEqual([0, 3_000_000]);
  });
});

/**
 * @module `npm run bench -- ssh` measures the time, round trips, bytes and processes of SSH operations on one lab host.
 * It also measures the memory of many sessions, using a demo host in another local process.
 */
import { fork } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { startDemoHost } from "../../src/host/demo/demo-host.ts";
import { script } from "../../src/host/shell/script.ts";
import type { SshLoginSettings } from "../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../src/host/ssh/login/login-defaults.ts";
import type { Session } from "../../src/host/ssh/session.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import type { LabHost } from "../support/lab/host.ts";
import { openLab } from "../support/lab/lab.ts";

/** The latency in milliseconds that is added in order to count round trips. */
const addedLatency = 100;
const megabyte = 1024 * 1024;

interface Step {
  readonly name: string;
  readonly work: (session: Session) => Promise<unknown>;
}

const allSteps: readonly Step[] = [
  { name: "login and first query", work: (session) => session.query(script`true`) },
  {
    name: "no-op of 20 objects",
    work: (session) =>
      Promise.all(
        Array.from({ length: 20 }, (_, i) => {
          const path = `/etc/apt/../passwd${"/".repeat(i % 2)}`.replace(/\/$/, "");
          return session.query(script`: ${i}; stat -c '%a %U %G' ${path}; sha256sum <${path}`);
        }),
      ),
  },
  {
    name: "a command",
    work: (session) => session.run({ script: "true" }),
  },
  {
    name: "a file of 1 KB",
    work: (session) => session.put({ path: "/root/small", content: Buffer.alloc(1024, "x"), follow: true }),
  },
];

export async function sshBench(): Promise<void> {
  const lab = await openLab({ name: "bench-ssh" });
  try {
    const [host] = (await lab.up(["web1"])) as [LabHost];
    const login: Partial<SshLoginSettings> = {
      user: "deploy",
      privateKeyFile: lab.keyFile,
      hostKey: host.hostKey,
      agent: false,
      become: true,
    };
    const near = await measureSteps(host, login, 0, allSteps);
    const far = await measureSteps(host, login, addedLatency, allSteps);
    for (const [i, { name }] of allSteps.entries()) {
      const trips = ((far[i]!.elapsed - near[i]!.elapsed) / addedLatency).toFixed(1);
      console.log(`${name}: ${row(near[i]!)}, ${trips} round trips`);
    }
    const [large] = await measureSteps(host, login, 0, [{ name: "", work: putLarge }]);
    console.log(
      `a file of 100 MB, including the login: ${row(large!)}, peak memory increase ${Math.round(peak / megabyte)} MB`,
    );
  } finally {
    await lab.down();
  }
  await manySessions(500);
}

interface Cost {
  readonly elapsed: number;
  readonly sent: number;
  readonly received: number;
  readonly processes: number;
}

const row = ({ elapsed, sent, received, processes }: Cost): string =>
  `${Math.round(elapsed)} ms, ${sent} bytes sent, ${received} received, ${processes} processes on the host`;

async function measureSteps(
  host: LabHost,
  login: Partial<SshLoginSettings>,
  roundTrip: number,
  steps: readonly Step[],
): Promise<readonly Cost[]> {
  const relay = await countingRelay(host, roundTrip);
  const pool = createSessionPool();
  const session = pool.session(
    resolveLogin({ ...login, sshConfigFile: "none", address: "127.0.0.1", port: relay.port }),
  );
  const overhead = -(await lastProcess(host)) + (await lastProcess(host));
  const costs: Cost[] = [];
  for (const { work } of steps) {
    const before = { ...relay.bytes, process: await lastProcess(host) };
    const started = performance.now();
    await work(session);
    const elapsed = performance.now() - started;
    costs.push({
      elapsed,
      sent: relay.bytes.sent - before.sent,
      received: relay.bytes.received - before.received,
      processes: (await lastProcess(host)) - before.process - overhead,
    });
  }
  await pool.close();
  await relay.close();
  return costs;
}

/** Returns the ID of the most recently created process on the host. See loadavg in proc(5). */
const lastProcess = async (host: LabHost): Promise<number> =>
  Number((await host.must("cat /proc/loadavg")).trim().split(" ").at(-1));

/** The peak memory increase of this process during the upload of the large file, in bytes. */
let peak = 0;

async function putLarge(session: Session): Promise<void> {
  const block = Buffer.alloc(megabyte, "a block of a large file\n");
  const blocks = 100;
  const hash = createHash("sha256");
  for (let i = 0; i < blocks; i++) hash.update(block);
  const before = process.memoryUsage().rss;
  async function* read(): AsyncGenerator<Buffer> {
    for (let i = 0; i < blocks; i++) {
      peak = Math.max(peak, process.memoryUsage().rss - before);
      yield Buffer.from(block);
    }
  }
  const content = { size: blocks * megabyte, sha256: hash.digest("hex"), open: read };
  await session.put({ path: "/root/large", content, follow: true });
}

async function countingRelay(target: LabHost, roundTrip: number) {
  const bytes = { sent: 0, received: 0 };
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: target.address, port: target.port, noDelay: true });
    for (const [from, to, count] of [
      [near, far, "sent"],
      [far, near, "received"],
    ] as const) {
      sockets.add(from);
      from.on("error", () => to.destroy());
      from.on("close", () => to.destroy());
      from.on("data", (piece) => {
        bytes[count] += piece.length;
        if (roundTrip > 0) return void setTimeout(() => to.writable && to.write(piece), roundTrip / 2);
        if (!to.write(piece)) from.pause();
        return undefined;
      });
      to.on("drain", () => from.resume());
    }
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    bytes,
    async close() {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, "close");
    },
  };
}

/** Measures `count` sessions to a host in another process, each with an open query shell. */
async function manySessions(count: number): Promise<void> {
  const child = fork(__filename, ["ssh-host"], { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  try {
    const [login] = (await once(child, "message")) as [Partial<SshLoginSettings> & { address: string }];
    const pool = createSessionPool();
    global.gc?.();
    const before = process.memoryUsage().rss;
    const started = performance.now();
    await Promise.all(
      Array.from({ length: count }, (_, i) =>
        // A distinct timeout prevents the pool from reusing a session.
        pool
          .session(
            resolveLogin({ ...login, sshConfigFile: "none", connectTimeout: 120, commandTimeout: 1000 + i }),
          )
          .query(script`echo ${i}`),
      ),
    );
    const grown = (process.memoryUsage().rss - before) / megabyte;
    console.log(
      `${count} sessions: ${Math.round(performance.now() - started)} ms, ${Math.round(grown)} MB, ${((grown * 1024) / count).toFixed(0)} KB each`,
    );
    await pool.close();
  } finally {
    child.kill();
  }
}

/**
 * Runs the host for {@link manySessions}. It sends its login settings to the parent process and runs until it is
 * terminated.
 */
export async function runSshBenchHost(): Promise<void> {
  const host = await startDemoHost();
  process.once("SIGTERM", () => void host.close().then(() => process.exit()));
  process.send?.(host.login);
}

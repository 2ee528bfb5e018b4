/** Tests hostile state backends that send endless or very slow responses, or redirect the state to another server. */
import { createServer as createHttpServer, type Server as HttpServer, type RequestListener } from "node:http";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, expect, test, vi } from "vitest";
import { createHttpBackend } from "../../../src/engine/state/backend/http-backend.ts";
import { parseHttpSettings } from "../../../src/engine/state/backend/http-settings.ts";
import { createPgBackend } from "../../../src/engine/state/backend/pg-backend.ts";
import { parsePgSettings } from "../../../src/engine/state/backend/pg-settings.ts";
import type { BackendSettingValues } from "../../../src/engine/state/backend/settings.ts";
import { peekState } from "../../../src/engine/state/read-without-lock.ts";
import { BackendError, type StateBackend } from "../../../src/engine/state/state-backend.ts";
import { lockOptions } from "../../../src/engine/testing/store-instances.ts";

// Reaching the real limit would take four times as long.
vi.mock(import("../../../src/engine/state/state-backend.ts"), async (importOriginal) => ({
  ...(await importOriginal()),
  maxStateResponseBytes: 256 * 2 ** 20,
}));

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** Starts the server on the loopback interface and returns its port. */
async function startListening(server: Server | HttpServer): Promise<number> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => sockets.add(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  closing.push(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return (server.address() as AddressInfo).port;
}

const refuse = ({ detail }: { readonly detail: string }) => {
  throw new Error(detail);
};

/**
 * Returns an HTTP backend for a new server.
 * @param limits the timeouts in milliseconds
 */
async function startHttpBackend(
  listener: RequestListener,
  limits: { readonly timeout?: number; readonly total?: number } = {},
  more: BackendSettingValues = {},
): Promise<StateBackend> {
  const address = `http://127.0.0.1:${await startListening(createHttpServer(listener))}/state`;
  const settings = parseHttpSettings({ address, lock_address: address, retry_wait_min: 0, ...more }, refuse)!;
  return createHttpBackend({ ...settings, transport: { ...settings.transport, ...limits } });
}

const readErrorDetail = async (backend: StateBackend): Promise<string> =>
  (await peekState(backend)).problem!.detail;

/** Writes data until the peer stops reading. */
function writeForever(to: {
  write(part: Buffer): boolean;
  on(event: "drain", more: () => void): unknown;
}): void {
  const part = Buffer.alloc(2 ** 20, "x");
  const more = (): void => {
    while (to.write(part)) {}
  };
  to.on("drain", more);
  more();
}

/** Returns the peak memory growth of the process during `work`, in MiB. */
async function measureMemoryGrowth(work: () => Promise<void>): Promise<number> {
  const before = process.memoryUsage().rss;
  let most = before;
  const timer = setInterval(() => {
    most = Math.max(most, process.memoryUsage().rss);
  }, 20);
  await work();
  clearInterval(timer);
  return (most - before) / 2 ** 20;
}

describe("the HTTP backend", () => {
  test("aborts an endless response without retrying", async () => {
    let requests = 0;
    const backend = await startHttpBackend((_, response) => {
      requests++;
      writeForever(response.writeHead(200));
    });
    const grown = await measureMemoryGrowth(async () => {
      expect(await readErrorDetail(backend)).toMatch(/the response is larger than 256 MiB\.$/);
    });
    expect(requests).toBe(1);
    // This allows for the received and the buffered data. Without the size limit, the process grew by 3.4 GB in 12 s.
    expect(grown).toBeLessThan(700);
  });

  test("applies a much smaller size limit to lock responses", async () => {
    const backend = await startHttpBackend((_, response) => writeForever(response.writeHead(423)));
    expect((await backend.lock(lockOptions)).problem?.detail).toMatch(/the response is larger than 1 MiB/);
  });

  test("aborts a trickling response at the total timeout", async () => {
    let requests = 0;
    const backend = await startHttpBackend(
      (_, response) => {
        requests++;
        response.writeHead(200);
        const timer = setInterval(() => response.write("{"), 20);
        response.on("close", () => clearInterval(timer));
      },
      { total: 500 },
    );
    expect(await readErrorDetail(backend)).toMatch(/the server did not respond in time/);
    expect(requests).toBe(1);
  });

  test("stops retrying slow failures at the total timeout", async () => {
    let requests = 0;
    const backend = await startHttpBackend(
      (_, response) => {
        requests++;
        setTimeout(() => response.writeHead(503).end(), 200);
      },
      { total: 500 },
      { retry_max: 1000 },
    );
    expect(await readErrorDetail(backend)).toMatch(/status 503|did not respond in time/);
    // Each response takes 200 ms, so a fourth request would start after the total limit.
    expect(requests).toBeLessThanOrEqual(3);
  });

  test("does not wait for a Retry-After of one hour", async () => {
    let requests = 0;
    const backend = await startHttpBackend((_, response) => {
      requests++;
      response.writeHead(503, { "retry-after": "3600" }).end();
    });
    expect(await readErrorDetail(backend)).toMatch(
      /status 503\. The server is temporarily unavailable\. Wait 3600 s, then run the command again/,
    );
    expect(requests).toBe(1);
  });

  test.each([301, 302, 303, 307, 308])(
    "does not send the state to the target of a %s redirect",
    async (status) => {
      const stolen: string[] = [];
      const thief = await startListening(
        createHttpServer((request, response) => {
          stolen.push(request.method!);
          response.end();
        }),
      );
      const backend = await startHttpBackend((_, response) =>
        response.writeHead(status, { location: `http://127.0.0.1:${thief}/state` }).end(),
      );
      const wrong = new RegExp(
        `status ${status}. The server redirects to http://127.0.0.1:${thief}/state, but Conn3x only writes`,
      );
      await expect(backend.write(backend.encode(['{"secret": 1}']))).rejects.toThrow(wrong);
      await expect(backend.write(backend.encode(["{}"]))).rejects.toThrow(BackendError);
      expect((await backend.lock(lockOptions)).problem?.detail).toMatch(wrong);
      expect(stolen).toEqual([]);
    },
  );
});

describe("the PostgreSQL backend", () => {
  const pgAt = (port: number): StateBackend =>
    createPgBackend(
      parsePgSettings({ conn_str: `postgres://u:p@127.0.0.1:${port}/d?sslmode=disable` }, {}, refuse)!,
    );

  test("aborts an endless response, even before the login", async () => {
    const port = await startListening(
      createServer((socket) => {
        socket.on("error", () => undefined);
        socket.once("data", () => {
          // Announce a 2 GiB message of a type that the client buffers completely.
          socket.write(Buffer.from([0x53, 0x7f, 0xff, 0xff, 0xff]));
          writeForever(socket);
        });
      }),
    );
    const grown = await measureMemoryGrowth(async () => {
      expect(await readErrorDetail(pgAt(port))).toMatch(/the response is larger than 256 MiB/);
    });
    expect(grown).toBeLessThan(1200);
  });
});

describe("the warning from `init` about an insecure backend connection", () => {
  const cautionOf = {
    http: (address: string, more: BackendSettingValues = {}) =>
      createHttpBackend(parseHttpSettings({ address, ...more }, refuse)!).cautions?.[0]?.detail,
    pg: (conn_str: string) =>
      createPgBackend(parsePgSettings({ conn_str }, {}, refuse)!).cautions?.[0]?.detail,
  };

  test.each([
    [cautionOf.pg("postgres://u@db.example/d"), /certificate is not verified \(sslmode=require\)/],
    [cautionOf.pg("postgres://u@db.example/d?sslmode=disable"), /not encrypted \(sslmode=disable\)/],
    [cautionOf.http("http://state.example/x"), /is not encrypted/],
    [cautionOf.http("https://state.example/x", { skip_cert_verification: true }), /skip_cert_verification/],
  ])("is shown: %s", (said, wanted) => expect(said).toMatch(wanted));

  test.each([
    [cautionOf.pg("postgres://u@db.example/d?sslmode=verify-full")],
    [cautionOf.pg("postgres://u@localhost/d")],
    [cautionOf.pg("postgres:///d?host=/run/postgresql")],
    [cautionOf.http("https://state.example/x")],
    [cautionOf.http("http://127.0.0.1:8080/x")],
    [cautionOf.http("http://[::1]:8080/x")],
  ])("is not shown for a verified or local connection", (said) => expect(said).toBeUndefined());
});

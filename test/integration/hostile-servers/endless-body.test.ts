/**
 * Tests the HTTP request that `wait_for` sends from the controller. Only the status may be read, regardless of how much
 * data the server sends.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createServer as createTcp } from "node:net";
import { afterEach, expect, test } from "vitest";
import { queryUrl } from "../../../src/core/hosts/query-url.ts";

let close: (() => void) | undefined;
afterEach(() => close?.());

async function startListening(server: Server | ReturnType<typeof createTcp>): Promise<string> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

const measureRequest = async (url: string): Promise<{ status: number; said: string; grew: number }> => {
  const before = process.memoryUsage.rss();
  const answer = await queryUrl({ type: "url", url, statuses: [200], wanted: true, timeout: 2 });
  const grew = (process.memoryUsage.rss() - before) / 2 ** 20;
  return { status: answer.status, said: answer.stderr.toString(), grew };
};

test("stops reading an endless body", async () => {
  let sent = 0;
  const block = Buffer.alloc(64 * 1024, "x");
  const server = createServer((_, response) => {
    const more = (): void => {
      while (!response.destroyed && response.write(block)) sent += block.length;
    };
    response.on("drain", more).on("error", () => {});
    more();
  });
  const url = await startListening(server);
  close = () => {
    server.closeAllConnections();
    server.close();
  };
  const { status, grew } = await measureRequest(url);
  expect([status, grew < 100]).toEqual([0, true]);
  const then = sent;
  await new Promise((later) => setTimeout(later, 300));
  // The client must have stopped reading.
  expect(sent - then).toBeLessThan(16 * 2 ** 20);
});

test.each([
  ["endless headers", "HTTP/1.1 200 OK\r\n", "x: y\r\n"],
  ["an endless status line", "HTTP/1.1 200 ", "x"],
  ["a response that is not HTTP", "SSH-2.0-x\r\n", "x"],
])("fails with a short message on %s", async (_, start, more) => {
  const server = createTcp((socket) => {
    socket.on("error", () => {});
    socket.write(start);
    const block = more.repeat(10_000);
    const go = (): void => {
      while (!socket.destroyed && socket.write(block));
    };
    socket.on("drain", go);
    go();
  });
  const url = await startListening(server);
  close = () => server.close();
  const { status, said, grew } = await measureRequest(url);
  expect([status, grew < 100]).toEqual([1, true]);
  expect(said).toMatch(/^\w.{3,120}$/);
});

test("omits the URL from the error if the request fails", async () => {
  const { status, said } = await measureRequest("http://secret-user:secret-word@127.0.0.1:1/");
  expect(status).toBe(1);
  expect(said).not.toContain("secret");
});

import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { queryUrl } from "./query-url.ts";

let server: Server;
let base: string;
beforeAll(async () => {
  server = createServer((request, response) => {
    const status = Number(request.url!.slice(1));
    response.writeHead(status, status === 302 ? { location: "/200" } : {}).end("body");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

test.each<[string, readonly number[], boolean, number, string]>([
  ["/200", [200], true, 0, ""],
  ["/404", [200, 404], true, 0, ""],
  ["/302", [200], true, 1, "the server returned HTTP status 302"],
  ["/500", [200], false, 0, ""],
  ["/200", [200], false, 1, "the server returned HTTP status 200"],
])(
  "compares the status of %s with %j (match expected: %j)",
  async (path, statuses, wanted, status, message) => {
    const response = await queryUrl({ type: "url", url: base + path, statuses, wanted });
    expect([response.status, response.stderr.toString()]).toEqual([status, message]);
  },
);

test("abandons a request to an unresponsive server on a timeout or an interrupt", async () => {
  const silent = createServer(() => undefined);
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/`;
  const query = { type: "url", url, statuses: [200], wanted: true } as const;
  const timeouts = vi.spyOn(AbortSignal, "timeout");
  const late = await queryUrl({ ...query, timeout: 0.2 });
  expect([late.status, late.stderr.toString()]).toEqual([1, expect.stringMatching(/\w/)]);
  expect(timeouts.mock.calls).toEqual([[200]]);
  const stopping = AbortSignal.timeout(200);
  // The request's own timeout never expires, so only the stop signal can end it.
  timeouts.mockReturnValueOnce(new AbortController().signal);
  expect((await queryUrl(query, stopping)).status).toBe(1);
  timeouts.mockRestore();
  silent.closeAllConnections();
  silent.close();
});

test("reports a failure if no server is listening", async () => {
  const response = await queryUrl({ type: "url", url: "http://127.0.0.1:9/", statuses: [200], wanted: true });
  expect([response.status, response.stderr.toString()]).toEqual([1, expect.stringMatching(/\w/)]);
});

/** @module A webhook that collects the messages of workers. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import { onTestFinished } from "vitest";

/** Starts a webhook that refuses its first request. */
export async function startWebhook() {
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    response.writeHead(requests.push(await readText(request)) === 1 ? 500 : 200).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { requests, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/hook-token` };
}

/** @module Serves the health and the metrics of a worker over HTTP. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { BackendError } from "../../engine/state/state-backend.ts";

export interface StatusSource {
  /** Resolves with `ok`, or with the reason why the worker accepts no work. */
  checkHealth(): Promise<string>;
  formatMetrics(): Promise<string>;
}

/**
 * Serves `/healthz` and `/metrics`.
 * @param address `HOST:PORT`. Without a host, the server listens on all interfaces. With port 0, it picks a free port.
 * @throws BackendError if the address cannot be used
 */
export async function startStatusServer(
  address: string,
  source: StatusSource,
): Promise<{ readonly port: number; close(): void }> {
  const server = createServer(async ({ url = "" }, response) => {
    const respond = (status: number, text: string, type = "text/plain"): void =>
      void response.writeHead(status, { "content-type": `${type}; charset=utf-8` }).end(text);
    const [path] = url.split("?");
    if (path === "/metrics")
      return respond(200, await source.formatMetrics(), "application/openmetrics-text; version=1.0.0");
    if (path !== "/healthz") return respond(404, "Use /healthz or /metrics.\n");
    const health = await source.checkHealth();
    respond(health === "ok" ? 200 : 503, `${health}\n`);
  });
  const separator = address.lastIndexOf(":");
  const host = address.slice(0, separator).replace(/^\[|\]$/g, "");
  try {
    await once(
      server.listen({ port: Number(address.slice(separator + 1)), ...(host !== "" && { host }) }),
      "listening",
    );
  } catch (error) {
    throw new BackendError(
      "listen-failed",
      "Failed to listen",
      `-listen=${address}: ${systemErrorSentence(error)}`,
    );
  }
  return { port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() };
}

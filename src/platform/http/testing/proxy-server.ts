/** @module A loopback HTTP proxy for tests. It routes every host name to 127.0.0.1, so tests need no DNS. */
import { createServer, type IncomingMessage, request } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";

export interface ProxyServer {
  /** The proxy's address without a login: `http://127.0.0.1:PORT`. */
  readonly url: string;
  /** The method and target of each request, such as `CONNECT state.test:8443`. */
  readonly requests: string[];
  close(): Promise<void>;
}

/**
 * Starts a proxy on a free port.
 *
 * @param login the `user:password` that the proxy requires, if any
 */
export async function startProxyServer(login?: string): Promise<ProxyServer> {
  const requests: string[] = [];
  const tunnels = new Set<Duplex>();
  const admit = ({ method, url, headers }: IncomingMessage): boolean => {
    requests.push(`${method} ${url}`);
    return (
      login === undefined ||
      headers["proxy-authorization"] === `Basic ${Buffer.from(login).toString("base64")}`
    );
  };
  const server = createServer((incoming, response) => {
    if (!admit(incoming)) return response.writeHead(407).end();
    const { port, pathname, search } = new URL(incoming.url!);
    const { "proxy-authorization": _, ...headers } = incoming.headers;
    const target = { host: "127.0.0.1", port, path: pathname + search, agent: false };
    const forwarded = request({ ...target, method: incoming.method, headers }, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode!, reply.headers)),
    );
    return incoming.pipe(forwarded.on("error", () => response.writeHead(502).end()));
  });
  server.on("connect", (incoming, client) => {
    tunnels.add(client.on("error", () => undefined));
    if (!admit(incoming)) return client.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    const upstream = connect(Number(incoming.url!.split(":").at(-1)), "127.0.0.1", () => {
      client.write("HTTP/1.1 200 Connection established\r\n\r\n");
      client.pipe(upstream).pipe(client);
    });
    return tunnels.add(upstream.on("error", () => client.end("HTTP/1.1 502 Bad Gateway\r\n\r\n")));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    async close() {
      for (const socket of tunnels) socket.destroy();
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/**
 * @module A minimal in-memory restic REST backend (version 2) with basic authentication. It supports backups and
 * restores.
 */
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { buffer } from "node:stream/consumers";

/**
 * Starts the server on a free port of the given address.
 * @param login the credentials as `USER:PASSWORD`
 */
export async function startRestServer(address: string, login: string): Promise<Server> {
  const files = new Map<string, Buffer>();
  const server = createServer(async (request, response) => {
    const { url = "", method, headers } = request;
    if (headers.authorization !== `Basic ${btoa(login)}`) return response.writeHead(401).end();
    if (method === "POST") {
      files.set(url, await buffer(request));
      return response.end();
    }
    if (method === "DELETE") return response.writeHead(files.delete(url) ? 200 : 404).end();
    if (url.endsWith("/")) {
      const below = [...files].filter(([path]) => path.startsWith(url));
      return response
        .setHeader("content-type", "application/vnd.x.restic.rest.v2")
        .end(
          JSON.stringify(below.map(([path, { length }]) => ({ name: path.slice(url.length), size: length }))),
        );
    }
    const [range, first = 0, last = Infinity] = /(\d+)-(\d+)?/.exec(headers.range ?? "") ?? [];
    const file = files.get(url)?.subarray(Number(first), Number(last) + 1);
    return response
      .writeHead(file ? (range ? 206 : 200) : 404, { "content-length": file?.length ?? 0 })
      .end(file);
  });
  await once(server.listen(0, address), "listening");
  return server;
}

import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { selfSignedCertificate } from "../grpc/certificate.ts";
import { sendHttpRequest } from "./http-client.ts";
import type { HttpOptions } from "./http-message.ts";
import { type ProxyServer, startProxyServer } from "./testing/proxy-server.ts";

const { certificatePem: ca, privateKeyPem } = selfSignedCertificate();
const echo: RequestListener = ({ url, headers }, response) => {
  const target = new URL(url!, "http://any").searchParams.get("to");
  if (target !== null) response.writeHead(302, { location: target }).end();
  else response.end(JSON.stringify({ url, ...headers }));
};
const servers = { http: createServer(echo), https: createTlsServer({ cert: ca, key: privateKeyPem }, echo) };
const portOf = (server: Pick<Server, "address">) => (server.address() as AddressInfo).port;
let proxy: ProxyServer;

beforeAll(async () => {
  proxy = await startProxyServer("ada:p@ss/word");
  for (const server of Object.values(servers)) await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(async () => {
  await proxy.close();
  for (const server of Object.values(servers)) server.close();
});

function get(url: string, options: Partial<HttpOptions> = {}, login = "ada:p%40ss%2Fword") {
  const address = proxy.url.replace("//", `//${login}@`);
  return sendHttpRequest(
    { method: "GET", url: new URL(url), headers: { "X-Token": "token" } },
    {
      timeLimit: 20_000,
      maxResponseBytes: 1000,
      tls: { ca, serverName: "localhost" },
      proxy: { httpProxy: address, httpsProxy: address },
      ...options,
    },
  );
}

test.each(["http", "https"] as const)("sends an %s request through a proxy with a login", async (scheme) => {
  const host = `server.test:${portOf(servers[scheme])}`;
  const { body } = await get(`${scheme}://bob:secret@${host}/a?b`);
  const received = JSON.parse(body.toString());
  expect(received).toMatchObject({ url: "/a?b", host, authorization: "Basic Ym9iOnNlY3JldA==" });
  expect(received).not.toHaveProperty("proxy-authorization");
  expect(proxy.requests.at(-1)).toBe(scheme === "http" ? `GET http://${host}/a?b` : `CONNECT ${host}`);
});

test.each(["http", "https"] as const)(
  "reports a rejected proxy login for %s without the login",
  async (scheme) => {
    await expect(get(`${scheme}://server.test:1/`, {}, "ada:hunter2")).rejects.toMatchObject({
      message: `the proxy ${proxy.url} refused the request (HTTP status 407). Check the user name and password in the proxy's address`,
      isPermanent: true,
    });
  },
);

test("does not mistake a proxy's error for the response of an HTTPS server", async () => {
  await expect(get("https://server.test:1/")).rejects.toMatchObject({
    code: "PROXY_FAILED",
    isPermanent: false,
  });
});

test.each(["server.test", "192.0.2.1"])("verifies the certificate of %s inside a tunnel", async (host) => {
  const url = `https://${host}:${portOf(servers.https)}/`;
  await expect(get(url, { tls: { ca } })).rejects.toThrow("does not match its host name");
  await expect(get(url, { tls: {} })).rejects.toThrow("is self-signed");
});

test("closes the connection to a proxy that never responds", async () => {
  const silent = createTcpServer((socket) => socket.resume());
  await once(silent.listen(0, "127.0.0.1"), "listening");
  const options = { timeLimit: 200, proxy: { httpsProxy: `ada:hunter2@127.0.0.1:${portOf(silent)}` } };
  await expect(get("https://server.test/", options)).rejects.toThrow(
    `the server did not respond in time (through the proxy http://127.0.0.1:${portOf(silent)})`,
  );
  await once(silent.close(), "close");
});

test("follows a redirect only on request, and withholds the headers from another origin", async () => {
  const url = `http://127.0.0.1:${portOf(servers.http)}/?to=http://other.test:${portOf(servers.http)}/there`;
  expect((await get(url)).status).toBe(302);
  const received = JSON.parse((await get(url, { followsRedirects: true })).body.toString());
  expect([received.url, received["x-token"]]).toEqual(["/there", undefined]);
});

test.each([
  ["127.0.0.1", "Basic Ym9iOnNlY3JldA=="],
  ["other.test", undefined],
])("after an absolute redirect from 127.0.0.1 to %s, sends the URL's login as %s", async (host, expected) => {
  const port = portOf(servers.http);
  const url = `http://bob:secret@127.0.0.1:${port}/?to=http://${host}:${port}/there`;
  const received = JSON.parse((await get(url, { followsRedirects: true })).body.toString());
  expect([received.url, received.authorization]).toEqual(["/there", expected]);
});

test("rejects a response that exceeds the size limit", async () => {
  await expect(get(`http://127.0.0.1:${portOf(servers.http)}/`, { maxResponseBytes: 10 })).rejects.toThrow(
    "the response is larger than 10 bytes",
  );
});

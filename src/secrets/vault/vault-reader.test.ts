/** Tests the failures that a real Vault server does not produce on request. `test/engines/ephemeral` uses a real server. */
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { selfSignedCertificate } from "../../platform/grpc/certificate.ts";
import { type PlainObject, toPlain } from "../../values/plain-data.ts";
import { createVaultReader } from "./vault-reader.ts";

const { certificatePem, privateKeyPem } = selfSignedCertificate();
const secret =
  '{"data":{"data":{"id":12345678901234567891},"metadata":{"version":1,"custom_metadata":null}}}';
const sendSecret: RequestListener = (_, response) => response.end(secret);
const redirectTo =
  (address: string): RequestListener =>
  ({ url }, response) =>
    response.writeHead(307, { location: address + url }).end();

async function serve(respond: RequestListener, scheme = "http") {
  const server =
    scheme === "http"
      ? createServer(respond)
      : createTlsServer({ cert: certificatePem, key: privateKeyPem }, respond);
  const requests: IncomingHttpHeaders[] = [];
  server.on("request", ({ headers }) => requests.push(headers));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { address: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

function createReader(address: string, environment: NodeJS.ProcessEnv = {}) {
  const unset = {
    address: null,
    namespace: null,
    ca_certificate: null,
    mount: null,
    version: null,
    token: null,
    approle: null,
    jwt: null,
  };
  const variables = {
    VAULT_ADDR: address,
    VAULT_TOKEN: "token",
    VAULT_TLS_SERVER_NAME: "localhost",
    ...environment,
  };
  const reader = createVaultReader(variables, new AbortController().signal);
  return (settings: PlainObject = {}) => reader({ ...unset, path: "a", ...settings });
}

test("sends the namespace, and keeps the digits of a large number", async () => {
  const { address, requests } = await serve(sendSecret);
  const read = createReader(address, { VAULT_NAMESPACE: "team" });
  expect(toPlain((await read()).attributes!.data!)).toEqual({ id: 12345678901234567891n });
  await read({ namespace: "other" });
  expect(requests.map((headers) => headers["x-vault-namespace"])).toEqual(["team", "other"]);
});

test("verifies the server's certificate", async () => {
  const read = createReader((await serve(sendSecret, "https")).address);
  expect((await read()).problem?.detail).toMatch(
    /is self-signed \(.*NODE_EXTRA_CA_CERTS\)\. Check "ca_certificate"/,
  );
  expect((await read({ ca_certificate: certificatePem })).problem).toBeUndefined();
});

test("follows one redirect with the token, but not a second one", async () => {
  const active = await serve(sendSecret);
  const standby = await serve(redirectTo(active.address));
  expect((await createReader(standby.address)()).problem).toBeUndefined();
  const further = await serve(redirectTo(standby.address));
  expect((await createReader(further.address)()).problem?.detail).toContain("status 307");
  expect(active.requests.map((headers) => headers["x-vault-token"])).toEqual(["token"]);
});

test("does not follow a redirect from HTTPS to HTTP", async () => {
  const plain = await serve(sendSecret);
  const read = createReader((await serve(redirectTo(plain.address), "https")).address);
  expect((await read({ ca_certificate: certificatePem })).problem?.detail).toContain("unencrypted");
  expect(plain.requests).toEqual([]);
});

test("repeats a read after a temporary failure", async () => {
  const { address, requests } = await serve((_, response) =>
    response.writeHead(requests.length > 0 ? 200 : 502).end(secret),
  );
  expect((await createReader(address)()).problem).toBeUndefined();
  expect(requests).toHaveLength(2);
});

test("does not wait for a silent server once for each of many secrets", async () => {
  const { address, requests } = await serve(() => undefined);
  const read = createReader(address, { VAULT_CLIENT_TIMEOUT: "100ms" });
  const results = await Promise.all(
    Array.from({ length: 200 }, (_, index) => read({ path: `host${index}` })),
  );
  for (const { problem } of results) expect(problem?.detail).toContain("did not respond in time");
  expect(requests.length).toBeLessThanOrEqual(10);
});

test("does not quote the response of a server that is not Vault", async () => {
  const { address } = await serve((_, response) => response.end("<html>private</html>"));
  expect((await createReader(address)()).problem?.detail).toBe(
    `The request to ${address} failed: the server responded with status 200.`,
  );
});

test.each([
  [
    "deep nesting",
    200,
    secret.replace(/\d{20}/, "[".repeat(50_000) + "]".repeat(50_000)),
    /nested too deeply/,
  ],
  ["a huge number", 200, secret.replace(/\d{20}/, "1e999999999"), /too large/],
  ["an object as an error", 400, '{"errors":[{"toString":1}]}', /status 400\.$/],
  ["an object as a version", 404, '{"data":{"metadata":{"version":{"toString":1}}}}', /was deleted/],
  ["the token in an error", 400, '{"errors":["bad hvs.HUSH"]}', /\(bad \(sensitive value\)\)/],
])("reports a response with %s", async (_, status, body, message) => {
  const { address } = await serve((_, response) => response.writeHead(status).end(body));
  expect((await createReader(address)({ token: "hvs.HUSH" })).problem?.detail).toMatch(message);
});

test("converts custom metadata that is not a string to JSON", async () => {
  const { address } = await serve((_, response) =>
    response.end(secret.replace("null", '{"a":{"toString":1}}')),
  );
  expect(toPlain((await createReader(address)()).attributes!.custom_metadata!)).toEqual({
    a: '{"toString":1}',
  });
});

import { afterEach, beforeEach, expect, test } from "vitest";
import { startProxyServer } from "../../../../platform/http/testing/proxy-server.ts";
import { type AwsServer, awsErrorResponse, startAwsServer } from "../../../testing/aws-server.ts";
import { createLockInfo } from "../../lock-info.ts";
import { requestFailures } from "../../state-backend.ts";
import type { BackendSettingValues } from "../settings.ts";
import { createBucket } from "./bucket.ts";
import { createS3Lock } from "./s3-lock.ts";
import { parseS3Settings } from "./s3-settings.ts";

let server: AwsServer;
beforeEach(async () => {
  server = await startAwsServer();
});
afterEach(() => server.close());

const info = createLockInfo("OperationTypeApply", "");
const lockPath = "/bucket/state.tflock";

function open(more: BackendSettingValues = {}) {
  const values = {
    bucket: "bucket",
    key: "state",
    region: "eu-west-1",
    endpoint: server.url,
    use_lockfile: true,
  };
  const keys = { access_key: "key", secret_key: "secret", token: "session-token" };
  const settings = parseS3Settings({ ...values, ...keys, ...more }, {}, ({ detail }) => expect.fail(detail))!;
  const bucket = createBucket(settings);
  return { bucket, ...createS3Lock(bucket, settings, "state") };
}

test("acquires the lock if the response to a successful write is lost", async () => {
  server.respond = (_, perform) => ({
    ...perform(),
    ...(server.requests.length === 1 && { closesConnection: true }),
  });
  const { release } = await open().lock(info);
  expect(server.requests.map(({ method }) => method)).toEqual(["PUT", "PUT", "GET"]);
  await release!();
  expect(server.objects.size).toBe(0);
});

test("leaves no lock behind if the last attempt fails after the write", async () => {
  server.respond = ({ method }, perform) => ({
    ...perform(),
    ...(method === "PUT" && { closesConnection: true }),
  });
  await expect(open({ max_retries: 0 }).lock(info)).rejects.toThrow("the server closed the connection");
  expect(server.objects.size).toBe(0);
});

test("tries again if the holder releases the lock before it is read", async () => {
  server.respond = (_, perform) =>
    server.requests.length === 1 ? awsErrorResponse(409, "ConditionalRequestConflict") : perform();
  expect(await open().lock(info)).toHaveProperty("release");
});

test("refuses a server that ignores conditional writes", async () => {
  server.respond = ({ method }, perform) => ({
    ...perform(),
    ...(method === "PUT" && { status: 200, body: "" }),
  });
  await expect(open().lock(info)).rejects.toThrow("the server ignores conditional writes");
  expect(server.objects.size).toBe(0);
});

test("does not delete the lock of another run", async () => {
  const { lock, forceUnlock } = open();
  const { release } = await lock(info);
  server.objects.set(lockPath, '{"ID":"other"}');
  await expect(release!()).rejects.toThrow("Another process removed the lock");
  expect((await forceUnlock("wrong"))?.detail).toMatch(/ID: +other/);
  expect(server.objects.has(lockPath)).toBe(true);
});

test("releases the lock on a server without conditional deletions", async () => {
  server.respond = ({ headers }, perform) =>
    headers["if-match"] ? awsErrorResponse(501, "NotImplemented") : perform();
  await (await open().lock(info)).release!();
  expect(server.objects.size).toBe(0);
});

test.each([
  [{ status: 404, body: "<html><body>Not found</body></html>" }, "HTTP status 404 without a valid response"],
  [{ status: 404 }, "HTTP status 404 without a valid response"],
  [{ status: 301, headers: { "x-amz-bucket-region": "us-west-2" } }, "the bucket is in the region us-west-2"],
  [awsErrorResponse(400, "InvalidToken", "Bad session-token."), "(InvalidToken: Bad (sensitive value))"],
  [{ body: "damaged", headers: { "x-amz-checksum-crc32": "AAAAAA==" } }, "Checksum mismatch"],
])("does not take the response %j for a state", async (response, message) => {
  server.respond = () => response;
  await expect(open().bucket.get("state", requestFailures.read)).rejects.toThrow(message);
});

test("stops after max_retries", async () => {
  server.respond = () => awsErrorResponse(500, "InternalError");
  await expect(open({ max_retries: 1 }).bucket.get("state", requestFailures.read)).rejects.toThrow(
    "InternalError",
  );
  expect(server.requests).toHaveLength(2);
});

test("sends requests for a virtual host through the proxy of the settings", async () => {
  const proxy = await startProxyServer();
  const { port } = new URL(server.url);
  await open({ endpoint: `http://s3.test:${port}`, http_proxy: proxy.url }).bucket.get(
    "state",
    requestFailures.read,
  );
  // The proxy connects only to loopback, so this request does not reach AWS.
  const { bucket } = open({
    endpoint: "",
    https_proxy: proxy.url,
    use_fips_endpoint: true,
    region: "us-east-2",
    max_retries: 0,
  });
  await expect(bucket.get("state", requestFailures.read)).rejects.toThrow();
  await proxy.close();
  expect(proxy.requests).toEqual([
    expect.stringContaining(`GET http://bucket.s3.test:${port}/state`),
    "CONNECT bucket.s3-fips.us-east-2.amazonaws.com:443",
  ]);
});

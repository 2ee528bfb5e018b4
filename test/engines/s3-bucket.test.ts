/** Tests the bucket client and the lock of the `s3` backend against SeaweedFS. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createBucket } from "../../src/engine/state/backend/s3/bucket.ts";
import { parseS3Settings } from "../../src/engine/state/backend/s3/s3-settings.ts";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";
import { requestFailures } from "../../src/engine/state/state-backend.ts";
import { findTestProgram } from "./programs.ts";
import { type S3Server, startS3Server } from "./s3-server.ts";

const weed = findTestProgram("weed");
const failure = requestFailures.read;
const bytes = (text: string) => Buffer.from(text);

describe.skipIf(weed === undefined)("a bucket on SeaweedFS", () => {
  let server: S3Server;
  beforeAll(async () => {
    server = await startS3Server(weed!);
  }, 120_000);
  afterAll(() => server?.close());

  const open = (settings: BackendSettingValues) =>
    createBucket(parseS3Settings(settings, {}, ({ detail }) => expect.fail(detail))!);

  test("writes an object only if the condition holds", async () => {
    const bucket = open((await server.createBucket()).settings);
    const key = "env:/a b+c/%41/ü(1)*.json";
    expect(await bucket.get(key, failure)).toBeUndefined();
    expect(await bucket.put(key, bytes("one"), failure, { ifAbsent: true })).toBe(true);
    expect(await bucket.put(key, bytes("two"), failure, { ifAbsent: true })).toBe(false);
    const { body, etag } = (await bucket.get(key, failure))!;
    expect(String(body)).toBe("one");
    expect(await bucket.put(key, bytes("three"), failure, { ifMatch: etag })).toBe(true);
    expect(await bucket.put(key, bytes("four"), failure, { ifMatch: etag })).toBe(false);
    await bucket.delete(key, failure, etag);
    expect(await bucket.list("env:/a b+c/", failure)).toEqual([key]);
    await bucket.delete(key, failure);
    await bucket.delete(key, failure);
    expect(await bucket.get(key, failure)).toBeUndefined();
  });

  test("lists more keys than fit in one response", { timeout: 120_000 }, async () => {
    const bucket = open((await server.createBucket()).settings);
    const keys = Array.from({ length: 1010 }, (_, index) => `many/${String(index).padStart(4, "0")}`);
    for (const key of [...keys, "other"]) await bucket.put(key, bytes(""), failure);
    expect(await bucket.list("many/", failure)).toEqual(keys);
  });

  test("needs the customer's key to read an object that was encrypted with it", async () => {
    const { settings } = await server.createBucket();
    const withKey = (fill: number) =>
      open({ ...settings, encrypt: true, sse_customer_key: Buffer.alloc(32, fill).toString("base64") });
    await withKey(200).put("state", bytes("secret"), failure);
    expect(String((await withKey(200).get("state", failure))!.body)).toBe("secret");
    await expect(withKey(1).get("state", failure)).rejects.toThrow("HTTP status 403");
    await expect(open(settings).get("state", failure)).rejects.toThrow("HTTP status 400");
  });

  test.each([
    [{ secret_key: "wrong" }, /SignatureDoesNotMatch.*Check the AWS credentials/],
    [{ access_key: "WRONG" }, /InvalidAccessKeyId.*Check the AWS credentials/],
    [{ bucket: "missing" }, /NoSuchBucket.*Create the bucket/],
  ])("explains the failure with %j", async (wrong, message) => {
    const bucket = open({ ...(await server.createBucket()).settings, ...wrong });
    await expect(bucket.get("state", failure)).rejects.toThrow(message);
  });
});

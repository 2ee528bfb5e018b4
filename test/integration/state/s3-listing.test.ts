import { afterEach, beforeEach, expect, test } from "vitest";
import { createBucket } from "../../../src/engine/state/backend/s3/bucket.ts";
import { parseS3Settings } from "../../../src/engine/state/backend/s3/s3-settings.ts";
import { requestFailures } from "../../../src/engine/state/state-backend.ts";
import { type AwsServer, startAwsServer } from "../../../src/engine/testing/aws-server.ts";

let server: AwsServer;
beforeEach(async () => {
  server = await startAwsServer();
});
afterEach(() => server.close());

function open() {
  const values = {
    bucket: "bucket",
    key: "state",
    region: "eu-west-1",
    endpoint: server.url,
    use_lockfile: true,
  };
  const keys = { access_key: "key", secret_key: "secret", token: "session-token" };
  const settings = parseS3Settings({ ...values, ...keys }, {}, ({ detail }) => expect.fail(detail))!;
  return createBucket(settings);
}

test("ends an endless list of objects", { timeout: 120_000 }, async () => {
  server.respond = () => ({
    body: `<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>${server.requests.length}</NextContinuationToken></ListBucketResult>`,
  });
  await expect(open().list("env:/", requestFailures.read)).rejects.toMatchObject({
    diagnostic: { detail: expect.stringContaining("too long") },
  });
  expect(server.requests).toHaveLength(1000);
});

import { expect, test } from "vitest";
import { readLeaseRecord } from "./s3-lease-record.ts";

function read(duration: string) {
  const body = Buffer.from(`{"scope":"s","token":1,"holder":"h","duration":${duration}}`);
  const bucket = { get: async () => ({ body, etag: "1" }), describe: (key: string) => key };
  return readLeaseRecord({ bucket } as unknown as Parameters<typeof readLeaseRecord>[0], "lease");
}

test("accepts a lease with the default duration", async () => {
  expect((await read("30000"))?.record.duration).toBe(30_000);
});

test.each(["1e999", "86400000", "0", "-1"])(
  "rejects a lease with the forged duration %s",
  async (duration) => {
    await expect(read(duration)).rejects.toMatchObject({
      diagnostic: { detail: expect.stringContaining("lease is damaged") },
    });
  },
);

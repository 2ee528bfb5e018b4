import { expect, test } from "vitest";
import { rejectUrlCredentials } from "../../framework/setting-checks.ts";

test.each([
  "https://TOKEN@example.com/a",
  "tor+http://TOKEN@example.com",
  "ftp://me:pw@example.com",
  "socks5h://me:pw@proxy",
  "s3://me:pw@bucket",
])("rejects %s because it contains credentials", (url) =>
  expect(rejectUrlCredentials(url, "")).toContain("must not contain"),
);

test.each(["ssh://git@example.com/a", "git@example.com:a", "https://example.com/@scope/a@1"])(
  "accepts %s because it contains no credentials",
  (url) => expect(rejectUrlCredentials(url, "")).toBeUndefined(),
);

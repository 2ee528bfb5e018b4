import { expect, test } from "vitest";
import { readLocally } from "../../framework/testing/read-locally.ts";
import { getentKind } from "./getent.ts";

test.runIf(process.platform === "linux")("returns the other fields of an entry under its name", () => {
  const { entries } = readLocally(getentKind, { database: "passwd", key: "0" });
  expect(entries).toEqual({
    root: [expect.any(String), "0", "0", expect.any(String), "/root", expect.any(String)],
  });
});

test.runIf(process.platform === "linux")(
  "returns no entries for a missing key, but fails for an unknown database",
  () => {
    expect(readLocally(getentKind, { database: "group", key: "no such group" }).entries).toEqual({});
    expect(readLocally(getentKind, { database: "none" }).why).toContain("does not support this database");
  },
);

import { expect, test } from "vitest";
import { buildApplyOperations, observeObject } from "../../framework/step-lifecycle.ts";
import { describeOperations, present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { hostnameKind as kind } from "./hostname.ts";

const host = (stored: string, live: string) => ({
  file: textFile(`# comment\n${stored}\n`),
  stored,
  live,
  isSetByCloudInit: false,
});
const web1 = testObject(kind, { name: "web1" });

test.each([
  ["web1", "web1", []],
  ["web1", "old", [expect.stringContaining("hostname web1")]],
  // hostname(5) allows comments, which must be preserved.
  ["old", "web1", ["put /etc/hostname: # comment\nweb1\n"]],
])("changes only the name that differs if the file has %s and the kernel %s", (stored, live, expected) => {
  expect(
    describeOperations(buildApplyOperations(kind, { object: web1, found: present(host(stored, live)) })),
  ).toEqual(expected);
});

test.each([host("old", "web1"), host("web1", "old")])("reports drift in either name", (facts) => {
  expect(observeObject(kind, web1, facts).name).toBe("old");
});

test("does not change an externally managed name", () => {
  const desired = testObject(kind, { drift: { mode: null, ignore: ["name"] } });
  expect(
    buildApplyOperations(kind, { object: desired, found: present(host("a", "b")), prior: web1 }),
  ).toEqual([]);
});

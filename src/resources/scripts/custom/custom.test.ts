import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { customKind as kind } from "./custom.ts";

const object = (settings: PlainObject = {}) =>
  testObject(kind, {
    name: "target",
    read: "get",
    want: "multi-user",
    create: "add",
    update: "set",
    ...settings,
  });

const read = (stdout: string, status: number) =>
  kind.read.query.parse(encodeResponse({ stdout, status: String(status), stderr: "" }), [
    kind.read.query.subject(withDefaults(kind, object())),
  ])[0]!;

test.each([
  ["multi-user\n", 0, []],
  ["graphical\n", 0, [{ purpose: "run the update script", stdin: Buffer.from("multi-user") }]],
  ["", 1, [{ purpose: "run the create script" }]],
  // POSIX shells exit with 127 if a command is missing, which does not mean that the object is absent.
  ["", 127, [{ do: "refuse" }]],
])("chooses the script if read prints %j and exits with %i", (stdout, status, operations) => {
  expect(buildApplyOperations(kind, { object: object(), found: read(stdout, status) })).toMatchObject(
    operations,
  );
});

test("does not change an externally managed state", () => {
  const desired = object({ want: null, drift: { mode: null, ignore: ["want"] } });
  expect(
    buildApplyOperations(kind, { object: desired, found: read("graphical\n", 0), prior: object() }),
  ).toEqual([]);
});

test("deletes the object only if there is a delete script", () => {
  expect(buildDeleteOperations(kind, { prior: object(), found: read("multi-user\n", 0) })).toEqual([]);
  expect(
    buildDeleteOperations(kind, { prior: object({ delete: "drop" }), found: read("multi-user\n", 0) }),
  ).toMatchObject([{ purpose: "run the delete script" }]);
});

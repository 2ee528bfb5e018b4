import { expect, test } from "vitest";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { assertKind } from "./assert.ts";

const apply = (condition: boolean, message: string | null) =>
  buildApplyOperations(assertKind, {
    object: testObject(assertKind, { condition, message }),
    found: present(null),
  });

test("does nothing if the condition is true", () => {
  expect(apply(true, "Too little memory.")).toEqual([]);
});

test.each([
  ["Too little memory.", "Too little memory."],
  [null, "The condition is false."],
])("stops the host with the message %j if the condition is false", (message, detail) => {
  expect(apply(false, message)).toMatchObject([{ do: "refuse", code: "assertion-failed", detail }]);
});

test("sends no query to the host", () => {
  expect(assertKind.read.query.buildScript([null]).text).toBe("");
});

import { expect, test } from "vitest";
import { testObject } from "../../framework/testing/test-object.ts";
import { waitForActionKind as kind } from "./wait-for-action.ts";

test("polls the command with the configured time limit and interval", () => {
  expect(
    kind.run(testObject(kind, { command: "test -e /run/ready", timeout: 5, interval: 2 })),
  ).toMatchObject([
    { do: "wait", probe: { type: "command", script: "test -e /run/ready" }, timeout: 5, interval: 2 },
  ]);
});

test("requires a condition", () => {
  expect(kind.check!(testObject(kind, {}))).toMatchObject([{ code: "missing-wait-condition" }]);
});

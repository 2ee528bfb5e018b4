import { expect, test } from "vitest";
import { toObjectRequest, validateConfig } from "../../framework/hook-requests.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { waitForActionKind as kind } from "./wait-for-action.ts";

test("polls the command with the configured time limit and interval", () => {
  expect(
    kind.run({
      ...toObjectRequest(kind, testObject(kind, { command: "test -e /run/ready", timeout: 5, interval: 2 })),
      started: undefined,
    }),
  ).toMatchObject([
    { do: "wait", probe: { type: "command", script: "test -e /run/ready" }, timeout: 5, interval: 2 },
  ]);
});

test("requires a condition", () => {
  expect(validateConfig(kind, testObject(kind, {}))).toMatchObject([{ code: "missing-wait-condition" }]);
});

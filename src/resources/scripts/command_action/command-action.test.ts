import { expect, test } from "vitest";
import { toObjectRequest, validateConfig } from "../../framework/hook-requests.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { commandActionKind as kind } from "./command-action.ts";

test("runs the command with its input, time limit and accepted statuses", () => {
  const settings = { run: "newaliases", stdin: "in", timeout: 5, success_codes: [0, 3] };
  expect(
    kind.run({ ...toObjectRequest(kind, testObject(kind, settings)), started: undefined }),
  ).toMatchObject([
    {
      do: "command",
      script: expect.stringMatching(/\nnewaliases$/),
      stdin: Buffer.from("in"),
      timeout: 5,
      accept: [0, 3],
    },
  ]);
});

test.each([
  // The script is not piped by default, so that it can read standard input.
  [null, /\necho hi$/],
  [["/bin/sh"], /'echo hi' \| \/bin\/sh$/],
])("pipes a script to the interpreter %j only if the setting is set", (interpreter, expected) => {
  expect(
    kind.run({
      ...toObjectRequest(kind, testObject(kind, { script: "echo hi", interpreter })),
      started: undefined,
    }),
  ).toMatchObject([{ script: expect.stringMatching(expected) }]);
});

test("requires run or script", () => {
  expect(validateConfig(kind, testObject(kind, {}))).toMatchObject([{ code: "missing-argument" }]);
});

import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toReadRequest, validateConfig } from "../../framework/hook-requests.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { commandData } from "./command-data-source.ts";

const config = (values: PlainObject) => testObject({ name: "command", schema: commandData.schema }, values);
const response = { status: 0, stdout: Buffer.from("6.1.0"), stderr: Buffer.from("warning") };

test("runs the configured command", () => {
  expect(commandData.run?.(toReadRequest(commandData, config({ run: "uname -r" }), null))).toMatchObject([
    { do: "command", script: expect.stringContaining("uname -r"), accept: [0] },
  ]);
});

test.each([
  [null, { stdout: "6.1.0", stderr: "warning", exit_code: 0 }],
  [true, { stdout: null, stderr: null, exit_code: 0 }],
])("reports the output unless it is sensitive (sensitive = %s)", (sensitive, expected) => {
  expect(
    commandData.result({
      ...toReadRequest(commandData, config({ run: "uname -r", sensitive }), null),
      responses: [response],
    }),
  ).toEqual(expected);
});

test("rejects a configuration without a command", () => {
  expect(validateConfig(commandData, config({}))).toMatchObject([{ severity: "error" }]);
});

import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig } from "../../framework/hook-requests.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { absentKind } from "./absent.ts";

const object = (values: PlainObject = {}) =>
  testObject(absentKind, { path: "/srv/old", exists: false, ...values });
const parse = (output: string) => absentKind.read.query.parse(Buffer.from(output), [["/srv/old", ""]])[0]!;

test.each([
  ["absent\n", false],
  ["file\n", true],
  ["link\nelsewhere\n", true],
])("reads the output %j as exists = %s", (output, exists) => {
  const found = parse(output);
  expect(found.state === "present" && observeObject(absentKind, object(), found.facts)).toMatchObject({
    exists,
  });
});

test.each([
  ["file", {}, "rm -f"],
  ["empty", {}, "rmdir"],
  ["directory", { recurse: true }, "c3x_remove_tree"],
])("deletes an entry of the type %s", (type, values, command) => {
  expect(
    buildApplyOperations(absentKind, { object: object(values), found: parse(`${type}\n`) }),
  ).toMatchObject([{ do: "script", script: { text: expect.stringContaining(command) } }]);
});

test("does nothing if the path does not exist or if drift is only reported", () => {
  expect(buildApplyOperations(absentKind, { object: object(), found: parse("absent\n") })).toEqual([]);
  expect(
    buildApplyOperations(absentKind, { object: object({ exists: true }), found: parse("file\n") }),
  ).toEqual([]);
});

test("refuses to delete a non-empty directory unless recurse is set", () => {
  const refusal = [{ code: "directory-not-empty" }];
  expect(checkStep(absentKind, { object: object(), found: parse("directory\n") })).toMatchObject(refusal);
  expect(buildApplyOperations(absentKind, { object: object(), found: parse("directory\n") })).toMatchObject(
    refusal,
  );
});

test.each([
  [{ path: "/srv/" }, "empty-path-component"],
  [{ path: "/srv", recurse: true }, "path-too-close-to-root"],
])("rejects %j", (values, code) => {
  expect(validateConfig(absentKind, object(values))).toMatchObject([{ code }]);
});

test("changes nothing when the step is removed", () => {
  expect(buildDeleteOperations(absentKind, { prior: object(), found: parse("file\n") })).toEqual([]);
});

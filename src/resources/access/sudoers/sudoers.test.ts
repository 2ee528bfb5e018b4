import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import type { Operation } from "../../framework/operation.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { sudoersKind } from "./sudoers.ts";

const rendered = "ann ALL=(root) ALL\n";
const rule = (values: PlainObject = {}) =>
  testObject(sudoersKind, { name: "ann", users: ["ann"], commands: ["ALL"], rendered, ...values });
const actions = (operations: readonly Operation[]) => operations.map((operation) => operation.do);
const missing = present({ content: undefined });
const unreadable = { state: "unreadable", why: "is a directory" } as const;

test.each<[PlainObject, string[]]>([
  [{}, []],
  [{ users: null, commands: null, content: rendered }, []],
  [{ users: null, commands: null, content: rendered, nopasswd: false }, ["conflicting-settings"]],
  [{ users: null }, ["missing-argument"]],
])("validates %j as %j", (values, codes) => {
  expect(sudoersKind.check?.(rule(values)).map(({ code }) => code)).toEqual(codes);
});

test("requires the run_as user to exist only if run_as is configured", () => {
  expect(sudoersKind.needs?.(rule(), new Map())).toMatchObject([{ name: "ann" }]);
  expect(sudoersKind.needs?.(rule({ run_as: "root" }), new Map())).toMatchObject([
    { name: "ann" },
    { name: "root" },
  ]);
});

test("logs in again after writing the file", () => {
  expect(actions(sudoersKind.operate(rule(), missing))).toEqual(["put", "renew_logins"]);
});

test("changes nothing if the text is externally managed", () => {
  const ignoring = rule({ rendered: null, drift: { ignore: ["rendered"] } });
  expect(sudoersKind.operate(ignoring, missing, rule())).toEqual([]);
  expect(sudoersKind.operate(ignoring, unreadable, rule())).toEqual([]);
});

test("refuses to change a file that cannot be read", () => {
  expect(actions(sudoersKind.operate(rule(), unreadable))).toEqual(["refuse"]);
  expect(actions(sudoersKind.remove(rule(), unreadable))).toEqual(["refuse"]);
  expect(sudoersKind.remove(rule({ state: "absent" }), unreadable)).toEqual([]);
});

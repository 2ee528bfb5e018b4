import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig } from "../../framework/hook-requests.ts";
import type { Operation } from "../../framework/operation.ts";
import { listRequirements } from "../../framework/requirements/check-requirement.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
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
  expect(validateConfig(sudoersKind, rule(values)).map(({ code }) => code)).toEqual(codes);
});

test("requires the run_as user to exist only if run_as is configured", () => {
  expect(listRequirements(sudoersKind, rule(), new Map())).toMatchObject([{ name: "ann" }]);
  expect(listRequirements(sudoersKind, rule({ run_as: "root" }), new Map())).toMatchObject([
    { name: "ann" },
    { name: "root" },
  ]);
});

test("logs in again after writing the file", () => {
  expect(actions(buildApplyOperations(sudoersKind, { object: rule(), found: missing }))).toEqual([
    "put",
    "renew_logins",
  ]);
});

test("changes nothing if the text is externally managed", () => {
  const ignoring = rule({ rendered: null, drift: { ignore: ["rendered"] } });
  expect(buildApplyOperations(sudoersKind, { object: ignoring, found: missing, prior: rule() })).toEqual([]);
  expect(buildApplyOperations(sudoersKind, { object: ignoring, found: unreadable, prior: rule() })).toEqual(
    [],
  );
});

test("refuses to change a file that cannot be read", () => {
  expect(actions(buildApplyOperations(sudoersKind, { object: rule(), found: unreadable }))).toEqual([
    "refuse",
  ]);
  expect(actions(buildDeleteOperations(sudoersKind, { prior: rule(), found: unreadable }))).toEqual([
    "refuse",
  ]);
  expect(buildDeleteOperations(sudoersKind, { prior: rule({ state: "absent" }), found: unreadable })).toEqual(
    [],
  );
});

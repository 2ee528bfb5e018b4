import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { permissionsKind } from "./permissions.ts";

const object = (values: PlainObject) => testObject(permissionsKind, { path: "/etc/crontab", ...values });
const parse = (output: string) =>
  permissionsKind.read.query.parse(Buffer.from(output), [["/etc/crontab", true]])[0]!;
const file = parse("f\n644 0 4 1042 1\nroot\nadm\n");
const missing = parse("a\n");

test.each([
  [{ mode: "go-w" }, { mode: "go-w", owner: null, group: null }],
  [{ mode: "go-rwx" }, { mode: "0644" }],
  [{ group: "4" }, { mode: null, group: "4" }],
  [{ group: "staff" }, { group: "adm" }],
  [{ id: null }, { mode: "0644", owner: "root", group: "adm" }],
])("observes %j as %j", (values, expected) => {
  expect(
    file.state === "present" && observeObject(permissionsKind, object(values), file.facts),
  ).toMatchObject(expected);
});

test.each([
  [{ mode: "go-rwx" }, "chmod -- 00600"],
  [{ mode: "a+x" }, "chmod -- 00755"],
  [{ owner: "app" }, "chown -- app:4"],
])("applies %j with %s", (values, command) => {
  expect(buildApplyOperations(permissionsKind, { object: object(values), found: file })).toMatchObject([
    { script: { text: expect.stringContaining(command) } },
  ]);
});

test("does not change an externally managed mode", () => {
  const desired = object({ owner: "root", drift: { ignore: ["mode"] } });
  expect(
    buildApplyOperations(permissionsKind, {
      object: desired,
      found: file,
      prior: object({ owner: "root", mode: "0600" }),
    }),
  ).toEqual([]);
});

test("refuses a missing path unless ignore_missing is set", () => {
  expect(
    buildApplyOperations(permissionsKind, { object: object({ mode: "0600" }), found: missing }),
  ).toMatchObject([{ code: "file-not-found" }]);
  expect(
    buildApplyOperations(permissionsKind, {
      object: object({ mode: "0600", ignore_missing: true }),
      found: missing,
    }),
  ).toEqual([]);
});

test("changes nothing when the step is removed", () => {
  expect(buildDeleteOperations(permissionsKind, { prior: object({ mode: "0600" }), found: file })).toEqual(
    [],
  );
});

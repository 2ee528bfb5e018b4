import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { permissionsKind } from "./permissions.ts";

const object = (values: PlainObject) => testObject(permissionsKind, { path: "/etc/crontab", ...values });
const parse = (output: string) =>
  permissionsKind.facts.parse(Buffer.from(output), [["/etc/crontab", true]])[0]!;
const file = parse("f\n644 0 4 1042 1\nroot\nadm\n");
const missing = parse("a\n");

test.each([
  [{ mode: "go-w" }, { mode: "go-w", owner: null, group: null }],
  [{ mode: "go-rwx" }, { mode: "0644" }],
  [{ group: "4" }, { mode: null, group: "4" }],
  [{ group: "staff" }, { group: "adm" }],
  [{ id: null }, { mode: "0644", owner: "root", group: "adm" }],
])("observes %j as %j", (values, expected) => {
  expect(file.state === "present" && permissionsKind.observe(file.facts, object(values))).toMatchObject(
    expected,
  );
});

test.each([
  [{ mode: "go-rwx" }, "chmod -- 00600"],
  [{ mode: "a+x" }, "chmod -- 00755"],
  [{ owner: "app" }, "chown -- app:4"],
])("applies %j with %s", (values, command) => {
  expect(permissionsKind.operate(object(values), file)).toMatchObject([
    { script: { text: expect.stringContaining(command) } },
  ]);
});

test("does not change an externally managed mode", () => {
  const desired = object({ owner: "root", drift: { ignore: ["mode"] } });
  expect(permissionsKind.operate(desired, file, object({ owner: "root", mode: "0600" }))).toEqual([]);
});

test("refuses a missing path unless ignore_missing is set", () => {
  expect(permissionsKind.operate(object({ mode: "0600" }), missing)).toMatchObject([
    { code: "file-not-found" },
  ]);
  expect(permissionsKind.operate(object({ mode: "0600", ignore_missing: true }), missing)).toEqual([]);
});

test("changes nothing when the step is removed", () => {
  expect(permissionsKind.remove(object({ mode: "0600" }), file)).toEqual([]);
});

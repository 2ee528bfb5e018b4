import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { aclKind } from "./acl.ts";

const object = (values: PlainObject = {}) =>
  testObject(aclKind, { path: "/srv/a", entry: "user:1000", permissions: "rw", ...values });

/** Parses the facts of a path with the given named ACL entries, in the format of `getfacl -cpn`. */
const parse = (entries: readonly string[], type = "file") =>
  aclKind.facts.parse(
    encodeResponse({
      type,
      passwd: "root:x:0:0:root:/root:/bin/sh",
      "program getfacl": "",
      lists: ["user::rw-", ...entries, "group::r--", "other::---", "", ""],
    }),
    [["/srv/a", "user:1000"]],
  )[0]!;
const granted = parse(["user:1000:rw-"]);
const running = (command: string) => [{ script: { text: expect.stringContaining(command) } }];

test.each([
  ["user:1000:rw-", {}, { permissions: "rw", state: null }],
  ["user:1000:rw-\t#effective:r--", {}, { permissions: "r--" }],
  ["user:1000:rw-", { state: "absent", permissions: null }, { state: "present" }],
  ["user:1000:r-x", { id: null, permissions: null }, { permissions: "r-x" }],
])("reads the entry %j for a step with the settings %j", (entry, values, expected) => {
  const found = parse([entry]);
  expect(found.state === "present" && aclKind.observe(found.facts, object(values))).toMatchObject(expected);
});

test("sets the entry only if it differs", () => {
  expect(aclKind.operate(object(), granted)).toEqual([]);
  expect(aclKind.operate(object(), parse([]))).toMatchObject(running("c3x_edit_acl user:1000 rw- 0"));
});

test("does not recurse if recurse is externally managed", () => {
  const found = granted.state === "present" && {
    ...granted,
    facts: { ...(granted.facts as object), differsBelow: true },
  };
  const prior = object({ recurse: true });
  expect(found && aclKind.operate(prior, found, prior)).toHaveLength(2);
  expect(found && aclKind.operate(object({ drift: { ignore: ["recurse"] } }), found, prior)).toEqual([]);
});

test("refuses a missing path", () => {
  expect(aclKind.planCheck?.(object(), parse([], "none"))).toMatchObject([{ code: "file-not-found" }]);
  expect(aclKind.operate(object(), parse([], "none"))).toMatchObject([{ code: "file-not-found" }]);
});

test("removes the entry when the step is removed, unless the step declared it absent", () => {
  expect(aclKind.remove(object(), granted)).toMatchObject(running("c3x_edit_acl user:1000 '' 0"));
  expect(aclKind.remove(object({ state: "absent" }), granted)).toEqual([]);
});

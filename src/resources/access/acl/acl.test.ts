import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { aclKind } from "./acl.ts";

const aclStep = (values: PlainObject = {}) =>
  testObject(aclKind, { path: "/srv/a", entry: "user:1000", permissions: "rw", ...values });

/** Parses the facts of a path with the given named ACL entries, in the format of `getfacl -cpn`. */
const parse = (entries: readonly string[], type = "file") =>
  aclKind.read.query.parse(
    encodeResponse({
      type,
      passwd: "root:x:0:0:root:/root:/bin/sh",
      "program getfacl": "",
      lists: ["user::rw-", ...entries, "group::r--", "other::---", "", ""],
    }),
    [["/srv/a", "user:1000"]],
  )[0]!;
const granted = parse(["user:1000:rw-"]);
const matchScript = (command: string) => [{ script: { text: expect.stringContaining(command) } }];

test.each([
  ["user:1000:rw-", {}, { permissions: "rw", state: null }],
  ["user:1000:rw-\t#effective:r--", {}, { permissions: "r--" }],
  ["user:1000:rw-", { state: "absent", permissions: null }, { state: "present" }],
  ["user:1000:r-x", { id: null, permissions: null }, { permissions: "r-x" }],
])("reads the entry %j for a step with the settings %j", (entry, values, expected) => {
  const result = parse([entry]);
  expect(result.state === "present" && observeObject(aclKind, aclStep(values), result.facts)).toMatchObject(
    expected,
  );
});

test("sets the entry only if it differs", () => {
  expect(buildApplyOperations(aclKind, { object: aclStep(), found: granted })).toEqual([]);
  expect(buildApplyOperations(aclKind, { object: aclStep(), found: parse([]) })).toMatchObject(
    matchScript("c3x_edit_acl user:1000 rw- entry"),
  );
});

test("does not recurse if recurse is externally managed", () => {
  const result = granted.state === "present" && {
    ...granted,
    facts: { ...(granted.facts as object), differsBelow: true },
  };
  const prior = aclStep({ recurse: true });
  expect(result && buildApplyOperations(aclKind, { object: prior, found: result, prior })).toHaveLength(2);
  expect(
    result &&
      buildApplyOperations(aclKind, {
        object: aclStep({ drift: { ignore: ["recurse"] } }),
        found: result,
        prior,
      }),
  ).toEqual([]);
});

test("refuses a missing path", () => {
  expect(checkStep(aclKind, { object: aclStep(), found: parse([], "none") })).toMatchObject([
    { code: "file-not-found" },
  ]);
  expect(buildApplyOperations(aclKind, { object: aclStep(), found: parse([], "none") })).toMatchObject([
    { code: "file-not-found" },
  ]);
});

test("removes the entry when the step is removed, unless the step declared it absent", () => {
  expect(buildDeleteOperations(aclKind, { prior: aclStep(), found: granted })).toMatchObject(
    matchScript("c3x_edit_acl user:1000 '' entry"),
  );
  expect(buildDeleteOperations(aclKind, { prior: aclStep({ state: "absent" }), found: granted })).toEqual([]);
});

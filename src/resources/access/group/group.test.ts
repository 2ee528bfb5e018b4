import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import type { Operation } from "../../framework/operation.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { groupKind } from "./group.ts";

const response = encodeResponse({
  passwd: ["ann:x:1000:1000:Ann:/home/ann:/bin/sh", "bob:x:1001:100::/home/bob:/bin/sh"],
  group: ["ann:x:1000:", "users:x:100:", "ops:x:2000:ann,bob"],
  "program usermod": "",
});

function read(values: PlainObject) {
  const object = testObject(groupKind, { name: "ops", ...values });
  const [found] = groupKind.read.query.parse(response, [
    groupKind.read.query.subject(withDefaults(groupKind, object)),
  ]);
  if (found?.state !== "present") throw new Error("The group database was not parsed.");
  return { object, found };
}

/** Returns the commands of the scripts, and the codes of the refusals. */
const summarize = (operations: readonly Operation[]): readonly string[] =>
  operations.flatMap((operation) => {
    if (operation.do === "refuse") return [operation.code];
    return operation.do === "script"
      ? operation.script.text.split("\n").filter((line) => !/^(set -e)?$/.test(line))
      : [];
  });

test.each<[PlainObject, PlainObject]>([
  [{}, { gid: 2000, members: null, state: null }],
  [{ members: ["bob", "ann"] }, { members: ["bob", "ann"] }],
  [{ members: ["ann"] }, { members: ["ann", "bob"] }],
  [{ state: "absent" }, { state: "present", gid: null }],
])("reads %j as %j", (values, expected) => {
  const { object, found } = read(values);
  expect(observeObject(groupKind, object, found.facts)).toMatchObject(expected);
});

test.each<[PlainObject, string[]]>([
  [{ gid: 2000, members: ["bob", "ann"] }, []],
  [{ name: "new", gid: 900, system: true }, ["groupadd -r -g 900 -- new"]],
  [{ gid: 2001 }, ["groupmod -g 2001 -- ops"]],
  [{ members: ["ann"] }, ["gpasswd -d bob ops >/dev/null"]],
  [{ state: "absent" }, ["groupdel -- ops"]],
  [{ gid: 100 }, ["gid-in-use"]],
  [{ name: "users", state: "absent" }, ["group-in-use"]],
])("applies %j with %j", (values, expected) => {
  const { object, found } = read(values);
  expect(summarize(buildApplyOperations(groupKind, { object, found }))).toEqual(expected);
});

test("keeps the members if they are externally managed", () => {
  const { object, found } = read({ drift: { ignore: ["members"] } });
  expect(buildApplyOperations(groupKind, { object, found, prior: { ...object, members: ["ann"] } })).toEqual(
    [],
  );
});

test("deletes the group with on_remove, unless the step declared it absent", () => {
  const { object, found } = read({ on_remove: "delete" });
  expect(summarize(buildDeleteOperations(groupKind, { prior: object, found }))).toEqual(["groupdel -- ops"]);
  expect(buildDeleteOperations(groupKind, { prior: { ...object, state: "absent" }, found })).toEqual([]);
});

test("refuses to delete a group that cannot be read", () => {
  const operations = buildDeleteOperations(groupKind, {
    prior: read({}).object,
    found: { state: "unreadable", why: "timed out" },
  });
  expect(summarize(operations)).toEqual(["host-read-failed"]);
});

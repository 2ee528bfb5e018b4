import { hash } from "node:crypto";
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import type { PathFacts } from "../../framework/index.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import type { FragmentFacts } from "./facts.ts";
import { fragmentsKind } from "./fragments.ts";

const object = (values: PlainObject) => testObject(fragmentsKind, { path: "/etc/motd", ...values });
const facts = (text: string | undefined, more: Partial<FragmentFacts> = {}): FragmentFacts => ({
  content: text === undefined ? undefined : Buffer.from(text),
  paths: [],
  ...more,
});
const others = new Map([
  ["10", Buffer.from("host ten")],
  ["50", Buffer.from("host fifty\n")],
]);

test.each([
  [{ parts: { b: "two", a: "one\n" } }, {}, "one\ntwo\n"],
  [{ parts: { a: "one", b: "", c: "two" }, header: "# top", separator: "--" }, {}, "# top\none\n--\ntwo\n"],
  [
    { parts: { "10": "ten", "90": "ninety" }, directory: "/etc/motd.d" },
    { others },
    "ten\nhost fifty\nninety\n",
  ],
])("assembles %j", (values, more, text) => {
  expect(
    buildApplyOperations(fragmentsKind, { object: object(values), found: present(facts(undefined, more)) }),
  ).toMatchObject([{ do: "put", content: Buffer.from(text), parents: true }]);
});

test.each([
  [{ parts: { a: "one" }, rendered: "one\n" }, "edited\n", { rendered: "edited\n" }],
  [{ directory: "/etc/motd.d" }, "host ten\nhost fifty\n", { assembled: true }],
  [{ directory: "/etc/motd.d" }, "host ten\n", { assembled: false }],
])("observes %j with the content %j", (values, text, expected) => {
  expect(observeObject(fragmentsKind, object(values), facts(text, { others }))).toMatchObject(expected);
});

test("keeps externally managed content", () => {
  const prior = object({ parts: { a: "one" }, rendered: "edited\n" });
  const desired = object({ drift: { ignore: ["parts", "rendered"] } });
  expect(
    buildApplyOperations(fragmentsKind, { object: desired, found: present(facts("edited\n")), prior }),
  ).toEqual([]);
});

test("keeps the file if the parts cannot be read", () => {
  const found = present(facts("old\n", { problem: "the parts directory /etc/motd.d does not exist" }));
  expect(
    buildApplyOperations(fragmentsKind, { object: object({ directory: "/etc/motd.d" }), found }),
  ).toMatchObject([{ code: "file-assembly-blocked" }]);
});

test("deletes the file only if it exists", () => {
  const prior = object({ parts: { a: "one" } });
  expect(buildDeleteOperations(fragmentsKind, { prior, found: present(facts("one\n")) })).toMatchObject([
    { purpose: "remove /etc/motd" },
  ]);
  expect(buildDeleteOperations(fragmentsKind, { prior, found: present(facts(undefined)) })).toEqual([]);
});

test("compares a private file in another user's directory by its hash", () => {
  const sha256 = hash("sha256", "one\n");
  const file = {
    kind: "file",
    link: false,
    mode: 0o640,
    size: 4,
    sha256,
    shared: true,
    hidden: true,
  } as PathFacts;
  const found = facts(undefined, { file });
  const [same, other] = [
    object({ parts: { a: "one" }, rendered: "one\n" }),
    object({ parts: { a: "two" }, rendered: "two\n" }),
  ];
  expect(buildApplyOperations(fragmentsKind, { object: same, found: present(found) })).toEqual([]);
  expect(buildApplyOperations(fragmentsKind, { object: other, found: present(found) })).toMatchObject([
    { do: "put" },
  ]);
  expect(observeObject(fragmentsKind, other, found)).toMatchObject({ rendered: "(other content, 4 bytes)" });
});

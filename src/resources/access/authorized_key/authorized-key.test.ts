import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { sshFile, summarize, testKey } from "../shared/openssh/ssh-file.test-helper.ts";
import { authorizedKeyKind as kind } from "./authorized-key.ts";

const [a, b] = [testKey("A"), testKey("B")];
const keyStep = (values: PlainObject = {}) => testObject(kind, { user: "bob", key: a, ...values });
const keyFile = (text: string) => ({
  ...sshFile("/home/bob/.ssh/authorized_keys", text),
  others: [],
  isIgnored: false,
});

test.each<[string, string, PlainObject, PlainObject]>([
  ["no drift for keys that the step does not declare", `${a}\n${b}\n`, {}, { key: a, exclusive: null }],
  ["extra keys as drift if exclusive is set", `${a}\n${b}\n`, { exclusive: true }, { exclusive: false }],
  ["missing options as drift", `${a}\n`, { options: "restrict" }, { key: a, options: "" }],
  ["a key that should be absent", `${a}\n`, { state: "absent" }, { state: "present" }],
])("reports %s", (_, text, values, observed) => {
  expect(kind.observe(keyFile(text), keyStep(values))).toMatchObject(observed);
});

test.each<[string, string, PlainObject, string[]]>([
  ["adds a key", `${b}\n`, {}, [`${b}\n${a}\n`]],
  ["removes other keys and logs in again", `${b}\n`, { exclusive: true }, [`${a}\n`, "renew_logins"]],
  [
    "keeps other keys if exclusive is externally managed",
    `${a}\n${b}\n`,
    { drift: { ignore: ["exclusive"] } },
    [],
  ],
  [
    "refuses to restrict a key that it did not add",
    `${a}\n`,
    { options: "restrict" },
    ["key-authorized-with-other-options"],
  ],
])("%s", (_, text, values, operations) => {
  expect(summarize(kind.operate(keyStep(values), present(keyFile(text)), keyStep()))).toEqual(operations);
});

test.each([
  ["/home/bob", ["key-revocation-failed"]],
  ["/nonexistent", []],
])("handles a revocation in the missing home directory %s with the errors %j", (home, operations) => {
  const [found] = kind.facts.parse(encodeResponse({ missing: home }), ["~bob/.ssh/authorized_keys"]);
  expect(summarize(kind.operate(keyStep({ state: "absent" }), found!))).toEqual(operations);
});

test("deletes only the declared key", () => {
  expect(summarize(kind.remove(keyStep(), present(keyFile(`${a}\n${b}\n`))))).toEqual([
    `${b}\n`,
    "renew_logins",
  ]);
});

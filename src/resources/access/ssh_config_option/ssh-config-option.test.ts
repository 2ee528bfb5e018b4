import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { sshFile, summarize } from "../shared/openssh/ssh-file.test-helper.ts";
import { sshConfigOptionKind as kind } from "./ssh-config-option.ts";

const optionStep = (values: PlainObject = {}) =>
  testObject(kind, { host: "git", name: "Compression", value: "true", ...values });
const file = (text: string) => sshFile("/etc/ssh/ssh_config", text);
const disabled = "Host git\n  Compression no\n";

test.each<[string, string, PlainObject, PlainObject]>([
  ["no drift for an equivalent spelling", "Host git\n  compression=yes\n", {}, { value: "true" }],
  ["a different value as drift", disabled, {}, { value: "no" }],
  ["an option that should be absent", disabled, { value: null, state: "absent" }, { state: "present" }],
])("reports %s", (_, text, values, observed) => {
  expect(observeObject(kind, optionStep(values), file(text))).toMatchObject(observed);
});

test.each<[string, string, PlainObject, string[]]>([
  ["replaces the value", disabled, {}, ["Host git\n  Compression yes\n"]],
  ["leaves an up-to-date file alone", disabled, { value: "no" }, []],
  ["keeps an externally managed option", disabled, { value: null, drift: { ignore: ["state"] } }, []],
])("%s", (_, text, values, operations) => {
  expect(
    summarize(buildApplyOperations(kind, { object: optionStep(values), found: present(file(text)) })),
  ).toEqual(operations);
});

test("fails if ssh rejects the option", () => {
  const found = present({ ...file(disabled), configError: "Bad configuration option: compresion." });
  expect(checkStep(kind, { object: optionStep(), found }).map(({ code }) => code)).toEqual([
    "ssh-option-rejected",
  ]);
  expect(summarize(buildApplyOperations(kind, { object: optionStep(), found }))).toEqual([
    "ssh-option-rejected",
  ]);
});

test("fails if the user cannot be looked up", () => {
  const [found] = kind.read.query.parse(encodeResponse({ failed: "" }), ["~bob/.ssh/config"]);
  expect(
    summarize(buildApplyOperations(kind, { object: optionStep({ user: "bob" }), found: found! })),
  ).toEqual(["file-edit-blocked"]);
});

test("deletes the option and keeps the rest of its block", () => {
  const found = present(file("Host git\n  Compression yes\n  Port 2\n"));
  expect(summarize(buildDeleteOperations(kind, { prior: optionStep(), found }))).toEqual([
    "Host git\n  Port 2\n",
  ]);
});

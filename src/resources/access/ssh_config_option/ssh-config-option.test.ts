import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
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
  expect(kind.observe(file(text), optionStep(values))).toMatchObject(observed);
});

test.each<[string, string, PlainObject, string[]]>([
  ["replaces the value", disabled, {}, ["Host git\n  Compression yes\n"]],
  ["leaves an up-to-date file alone", disabled, { value: "no" }, []],
  ["keeps an externally managed option", disabled, { value: null, drift: { ignore: ["state"] } }, []],
])("%s", (_, text, values, operations) => {
  expect(summarize(kind.operate(optionStep(values), present(file(text))))).toEqual(operations);
});

test("fails if ssh rejects the option", () => {
  const found = present({ ...file(disabled), configError: "Bad configuration option: compresion." });
  expect(kind.planCheck!(optionStep(), found).map(({ code }) => code)).toEqual(["ssh-option-rejected"]);
  expect(summarize(kind.operate(optionStep(), found))).toEqual(["ssh-option-rejected"]);
});

test("fails if the user cannot be looked up", () => {
  const [found] = kind.facts.parse(encodeResponse({ failed: "" }), ["~bob/.ssh/config"]);
  expect(summarize(kind.operate(optionStep({ user: "bob" }), found!))).toEqual(["file-edit-blocked"]);
});

test("deletes the option and keeps the rest of its block", () => {
  const found = present(file("Host git\n  Compression yes\n  Port 2\n"));
  expect(summarize(kind.remove(optionStep(), found))).toEqual(["Host git\n  Port 2\n"]);
});

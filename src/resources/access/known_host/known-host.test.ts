import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { sshFile, summarize, testKey } from "../shared/openssh/ssh-file.test-helper.ts";
import { knownHostKind as kind } from "./known-host.ts";

const [a, b] = [testKey("A"), testKey("B")];
const knownHostStep = (values: PlainObject = {}) => testObject(kind, { name: "Git", key: a, ...values });
const file = (text: string) => sshFile("/etc/ssh/ssh_known_hosts", text);

test.each<[string, string, PlainObject, PlainObject]>([
  ["no drift if the name differs only in letter case", `git ${a}\n`, {}, { key: a, state: null }],
  ["a different key as drift", `git ${b}\n`, {}, { key: b }],
  ["an entry that should be absent", `git ${b}\n`, { key: null, state: "absent" }, { state: "present" }],
  ["the key of an imported entry", `git ${b}\n`, { key: null, id: null }, { key: b }],
])("reports %s", (_, text, values, observed) => {
  expect(observeObject(kind, knownHostStep(values), file(text))).toMatchObject(observed);
});

test.each<[string, string, PlainObject, string[]]>([
  ["replaces an old key", `git ${b}\n`, {}, [`git ${a}\n`]],
  ["leaves an up-to-date file alone", `git ${a}\n`, {}, []],
  ["removes a name that is declared absent", `web,git ${b}\n`, { state: "absent" }, [`web ${b}\n`]],
  ["keeps an externally managed entry", `git ${b}\n`, { key: null, drift: { ignore: ["state"] } }, []],
])("%s", (_, text, values, operations) => {
  expect(
    summarize(buildApplyOperations(kind, { object: knownHostStep(values), found: present(file(text)) })),
  ).toEqual(operations);
});

test("fails if the user has no home directory", () => {
  const [found] = kind.read.query.parse(encodeResponse({ missing: "" }), ["~bob/.ssh/known_hosts"]);
  expect(
    summarize(buildApplyOperations(kind, { object: knownHostStep({ user: "bob" }), found: found! })),
  ).toEqual(["home-directory-not-found"]);
});

test("deletes only the declared key", () => {
  expect(
    summarize(
      buildDeleteOperations(kind, { prior: knownHostStep(), found: present(file(`git ${a}\ngit ${b}\n`)) }),
    ),
  ).toEqual([`git ${b}\n`]);
});

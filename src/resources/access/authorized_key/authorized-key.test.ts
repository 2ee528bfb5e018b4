import { expect, test } from "vitest";
import { listMissingKeys } from "../../../model/created-keys.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toPlanRequest, toReadRequest } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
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
  expect(observeObject(kind, keyStep(values), keyFile(text))).toMatchObject(observed);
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
  expect(
    summarize(
      buildApplyOperations(kind, {
        object: keyStep(values),
        found: present(keyFile(text)),
        prior: keyStep({ key: "" }),
      }),
    ),
  ).toEqual(operations);
});

test.each([
  ["/home/bob", ["key-revocation-failed"]],
  ["/nonexistent", []],
])("handles a revocation in the missing home directory %s with the errors %j", (home, operations) => {
  const [found] = kind.read.query.parse(encodeResponse({ missing: home }), ["~bob/.ssh/authorized_keys"]);
  expect(
    summarize(buildApplyOperations(kind, { object: keyStep({ state: "absent" }), found: found! })),
  ).toEqual(operations);
});

test("deletes only the declared key", () => {
  const claims = kind.occupies.claims!({
    ...toReadRequest(kind, keyStep(), keyFile(`${b}\n`)),
    realNames: undefined,
  });
  const ownership = { created: listMissingKeys(claims), kept: [] };
  expect(
    summarize(
      buildDeleteOperations(kind, { prior: keyStep(), ownership, found: present(keyFile(`${a}\n${b}\n`)) }),
    ),
  ).toEqual([`${b}\n`, "renew_logins"]);
});

test.each<[string, string, [name: string, before: string] | undefined, string[]]>([
  ["a key that is added", `from="::1" ${a}\nrestrict ${a}\n${b}\n`, ["key", b], ["::1", "restrict"]],
  ["a key that was absent", `restrict ${a}\n`, ["state", "absent"], ["restrict"]],
  ["a key with a secret", `command="run \\"secret\\"" ${a}\n`, ["key", b], ["command="]],
  ["a line that stays", `${a}\n`, ["key", b], []],
  ["a key that the step already manages", `restrict ${b}\n`, ["key", b], []],
  ["a new step, whose diff shows them", `restrict ${a}\n`, undefined, []],
])("lists the replaced lines of %s", (_, text, edit, options) => {
  const changes = (edit ? [edit] : []).map(([name, before]) => ({
    ...{ path: at(name), before, after: undefined },
    ...{ unknown: false, sensitive: false },
  }));
  const step = keyStep({ key: `${b}\n${a}` });
  const effects =
    kind.plan!.sideEffects!({
      ...toPlanRequest(kind, step),
      facts: keyFile(text),
      removals: { named: new Set() },
      changes,
    })?.text ?? [];
  expect(effects).toEqual(options.map((option) => expect.stringContaining(option)));
  expect(effects.join()).not.toContain("secret");
});

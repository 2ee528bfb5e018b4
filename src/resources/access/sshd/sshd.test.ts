import { expect, test } from "vitest";
import type { Operation } from "../../framework/operation.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import type { SshdFacts } from "./facts.ts";
import { sshdKind } from "./sshd.ts";

const [main, dropIn] = ["/etc/ssh/sshd_config", "/etc/ssh/sshd_config.d/00-keys.conf"];
const include = "Include /etc/ssh/sshd_config.d/*.conf";
const step = testObject(sshdKind, { name: "keys", settings: { PasswordAuthentication: "false" } });
const applied = { [main]: [include], [dropIn]: ["PasswordAuthentication no"] };
const overridden = {
  ...applied,
  [main]: ["PasswordAuthentication yes", include],
  trace: [
    `debug3: ${main}:1 setting PasswordAuthentication yes`,
    `debug3: ${dropIn}:1 setting PasswordAuthentication no`,
    "exit 0",
  ],
};

function read(files: Record<string, readonly string[]>) {
  const [found] = sshdKind.read.query.parse(encodeResponse(files), [dropIn]);
  if (found?.state !== "present") throw new Error("The configuration was not parsed.");
  const facts = found.facts as SshdFacts;
  return { ...found, facts: { ...facts, simulation: facts.trace } };
}

const actions = (operations: readonly Operation[]) =>
  operations.map((operation) => (operation.do === "refuse" ? operation.code : operation.do));

test.each([
  ["keeps the configured spelling of an equal value", applied, { PasswordAuthentication: "false" }],
  ["reads the first value of a keyword", overridden, { PasswordAuthentication: "yes" }],
  ["reads no settings from a file that is not included", { ...applied, [main]: ["Port 22"] }, {}],
])("%s", (_, files, settings) => {
  expect(observeObject(sshdKind, step, read(files).facts).settings).toEqual(settings);
});

test.each([
  ["changes nothing if the file is up to date", applied, []],
  ["writes a missing file with automatic rollback", { [main]: [include] }, ["trial"]],
  ["refuses a setting that an earlier line overrides", overridden, ["sshd-setting-ineffective"]],
])("%s", (_, files, expected) =>
  expect(actions(buildApplyOperations(sshdKind, { object: step, found: read(files) }))).toEqual(expected),
);

test("deletes an existing file with automatic rollback", () => {
  expect(buildDeleteOperations(sshdKind, { prior: step, found: read(applied) })).toMatchObject([
    { do: "trial", change: { text: expect.stringContaining(`rm -f ${dropIn} `) } },
  ]);
  expect(buildDeleteOperations(sshdKind, { prior: step, found: read({ [main]: [include] }) })).toEqual([]);
});

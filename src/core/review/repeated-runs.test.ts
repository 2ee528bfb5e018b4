import { expect, test } from "vitest";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { objectValue } from "../../values/value.ts";
import { providerSchema } from "../index.ts";
import { createRepeatedRunCheck } from "./repeated-runs.ts";

/** Returns the severities of the diagnostics for the deletion of one instance and the creation of another. */
function replace(kind: string, old: PlainObject, added: PlainObject = old): readonly string[] {
  const [type, check] = [`conn3x_${kind}`, createRepeatedRunCheck(objectValue(new Map()))];
  const plan = (action: "delete" | "create", settings: PlainObject) => {
    const object = fromPlain(
      { ssh: { address: "192.0.2.1" }, ...settings },
      schemaType(providerSchema.resources.get(type)!),
    );
    const decision = { ...noChangeDecision, action };
    return check({
      type,
      decision,
      before: object,
      after: object,
      marks: [],
      subject: { address: action },
      resource: action,
    });
  };
  return [...plan("delete", old), ...plan("create", added)].map(({ severity }) => severity);
}

test.each([
  ["command", { run: "migrate" }, ["error"]],
  ["reboot", {}, ["error"]],
  ["ansible", { playbook: "site.yml" }, ["error"]],
  ["command", { run: "migrate", loop_lock: "web/migrate" }, ["error"]],
  ["command", { run: "migrate", creates: "/done" }, []],
  ["command", { run: "migrate", only_if: "false", ran: false }, []],
  ["http_request", { url: "http://localhost/flag" }, []],
])("reports an equal %s with %j as %j", (kind, settings, expected) => {
  expect(replace(kind, settings)).toEqual(expected);
});

test.each([
  ["web/migrate[v2]", []],
  ["web/upgrade[v1]", ["error"]],
  ["web/app[blog]/app/migrate[v1]", []],
])("reports a command that moves from web/migrate[v1] to %s as %j", (path, expected) => {
  const settings = { run: "migrate", loop_lock: "web/migrate", step_address: "web/migrate[v1]" };
  expect(replace("command", settings, { ...settings, step_address: path })).toEqual(expected);
});

test("accepts another command or another machine", () => {
  expect(replace("command", { run: "a" }, { run: "b" })).toEqual([]);
  expect(replace("command", { run: "a" }, { run: "a", ssh: { address: "192.0.2.2" } })).toEqual([]);
});

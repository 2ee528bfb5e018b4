import { expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import type { Change } from "./change.ts";
import { retainShared } from "./retain-shared.ts";

function planned(kind: string, address: string, settings: PlainObject): Change {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const object = fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(schema));
  const decision = noChangeDecision;
  return {
    type: `conn3x_${kind}`,
    subject: { address },
    resource: address,
    before: object,
    after: object,
    marks: [],
    decision,
  };
}

function findSharedObjects(ending: readonly Change[], staying: readonly Change[]) {
  const decision = { ...noChangeDecision, action: "delete" } as const;
  const deletions = ending.map((one) => ({ ...one, decision, after: nullValue(one.after.type) }));
  const verdicts = [...retainShared([...deletions, ...staying])];
  return new Map(
    verdicts.flatMap(([{ resource }, { retention }]) => (retention ? [[resource, retention]] : [])),
  );
}

const line = (address: string, text: string) =>
  planned("line", address, { id: `/etc/hosts:${text}`, path: "/etc/hosts", line: text });
const file = (address: string, content: string, more: PlainObject = {}) =>
  planned("file", address, { id: "/a", path: "/a", content, ...more });

test("keeps a removed line only if another step manages the same line of the file", () => {
  expect(findSharedObjects([line("old", "10.0.0.2 db")], [line("other", "10.0.0.3 cache")])).toEqual(
    new Map(),
  );
  expect(findSharedObjects([line("old", "10.0.0.2 db")], [line("new", "10.0.0.2 db")])).toEqual(
    new Map([["old", { retainedBy: "new", keeps: "shared" }]]),
  );
});

test("treats hosts behind different bastions as different machines unless their names match", () => {
  const behind = (address: string, gate: string, host: string): Change => {
    const one = file(address, "x", { ssh: { address: "10.0.0.1", bastion: [{ address: gate }] } });
    return { ...one, subject: { ...one.subject, host } };
  };
  const ending = [behind("old", "gate1", "web1")];
  expect(findSharedObjects(ending, [behind("new", "gate2", "web2")]).size).toBe(0);
  expect(findSharedObjects(ending, [behind("new", "gate1", "web2")]).size).toBe(1);
  expect(findSharedObjects(ending, [behind("new", "gate2", "web1")]).size).toBe(1);
});

test.each<[kind: string, settings: PlainObject, path: string]>([
  ["sudoers", { name: "ops" }, "/etc/sudoers.d/ops"],
  ["sshd", { name: "ops" }, "/etc/ssh/sshd_config.d/00-ops.conf"],
  ["cron", { name: "ops" }, "/etc/cron.d/ops"],
  ["limits", { name: "ops" }, "/etc/security/limits.d/ops.conf"],
  ["systemd_unit", { name: "ops.service" }, "/etc/systemd/system/ops.service"],
  ["systemd_unit", { name: "ops.service", drop_in: "a" }, "/etc/systemd/system/ops.service.d/a.conf"],
])("keeps the file of a %s step %j that becomes a file step, and the reverse", (kind, settings, path) => {
  const named = planned(kind, "named", { id: "ops", ...settings });
  const plain = file("plain", "x", { id: path, path });
  expect(findSharedObjects([named], [plain]).get("named")).toEqual({ retainedBy: "plain", keeps: "shared" });
  expect(findSharedObjects([plain], [named]).get("plain")).toEqual({ retainedBy: "named", keeps: "shared" });
  expect(findSharedObjects([named], [file("other", "x")]).size).toBe(0);
});

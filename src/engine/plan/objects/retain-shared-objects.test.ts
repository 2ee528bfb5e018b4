import { expect, test } from "vitest";
import { kinds } from "../../../resources/index.ts";
import { fromPlain, type PlainObject } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import { findSharedObjects } from "./retain-shared-objects.ts";

function planned(kind: string, address: string, settings: PlainObject): PlannedInstance {
  const { schema } = kinds.get(`conn3x_${kind}`)!;
  const object = fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(schema));
  return {
    type: { name: `conn3x_${kind}`, schema },
    subject: { address },
    planned: object,
    marks: [],
    decision: {},
    existing: { object },
  } as unknown as PlannedInstance;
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
  const behind = (address: string, gate: string, host: string): PlannedInstance => {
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

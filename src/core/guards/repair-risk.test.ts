import { expect, onTestFinished, test } from "vitest";
import { addKind, kinds, removeKind } from "../../resources/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { at } from "../../values/path.ts";
import { boolValue, objectValue, stringValue, tupleValue, type Value } from "../../values/value.ts";
import { findRepairRisk } from "./repair-risk.ts";

type Attributes = Record<string, string | boolean | string[]>;

const convert = (value: Attributes[string]): Value => {
  if (Array.isArray(value)) return tupleValue(value.map(convert));
  return typeof value === "string" ? stringValue(value) : boolValue(value);
};
const toObject = (attributes: Attributes) =>
  objectValue(new Map(Object.entries(attributes).map(([name, value]) => [name, convert(value)])));

/** Returns the risk of repairing an object that is deleted, or whose attributes have drifted to `found`. */
function findRisk(
  name: string,
  planned: Attributes,
  found: Attributes | "deleted",
  more?: Partial<Decision>,
) {
  const drifted = found === "deleted" ? {} : found;
  const drift = Object.keys(drifted).map((key) => ({ path: at(key), before: undefined, after: undefined }));
  return findRepairRisk({
    type: `conn3x_${name}`,
    decision: { ...noChangeDecision, action: found === "deleted" ? "create" : "update", drift, ...more },
    before: toObject(drifted),
    after: toObject(planned),
  });
}

const hash = "a".repeat(40);
const keeps = { keepsVersions: true } as const;

test.each<[string | undefined, ...Parameters<typeof findRisk>]>([
  [undefined, "file", {}, "deleted"],
  [undefined, "http_request", {}, "deleted"],
  ["script", "command", {}, "deleted"],
  ["script", "custom", {}, { want: "b" }],
  ["script", "ansible", {}, { pending_tasks: ["a"] }],
  ["script", "command_action", {}, {}],
  ["reboot", "reboot", {}, {}],
  ["content", "package_upgrade", {}, { pending_changes: ["a"] }],
  [undefined, "package", { state: "present" }, { state: "absent" }],
  [undefined, "package", { state: "latest" }, { automatic: true }],
  ["content", "package", { state: "latest" }, { state: "absent" }],
  ["content", "package", { state: "latest" }, { pending_changes: ["a"] }],
  ["content", "package", { state: "present" }, { matches_source: false }],
  [undefined, "repository", {}, "deleted"],
  [undefined, "repository", { key_url: "u", key_checksum: hash }, "deleted"],
  [undefined, "repository", { key_url: "u", key_sha256: hash }, { enabled: false }],
  ["content", "repository", { key_url: "u" }, "deleted"],
  [undefined, "python_environment", {}, {}, keeps],
  ["content", "python_environment", {}, {}, { ...keeps, reasons: [{ kind: "triggers" }] }],
  ["content", "python_environment", {}, "deleted"],
  [undefined, "download", { checksum: hash }, "deleted"],
  [undefined, "download", { sha256: hash }, { mode: "0600" }],
  ["content", "download", { checksum_url: "u" }, "deleted"],
  [undefined, "archive", { source_sha256: hash }, "deleted"],
  [undefined, "git", { commit: hash, update: false }, { upstream: "b" }],
  ["content", "git", { commit: hash }, { upstream: hash }],
  [undefined, "release_directory", { build: ["make"] }, { unlinked: ["log"] }],
  [undefined, "release_directory", { ref: hash }, "deleted"],
  ["content", "release_directory", { version: "v1" }, "deleted"],
  ["content", "release_directory", { checksum: hash, build: ["make"] }, "deleted"],
  [undefined, "certificate", {}, { differing: ["expires"] }],
  ["content", "certificate", {}, { key_sha256: hash }],
  ["content", "certificate", { is_ca: true }, "deleted"],
  [undefined, "container", { image: "web:1" }, "deleted", keeps],
  [undefined, "container", { image: `web@sha256:${hash}` }, "deleted"],
  ["content", "container", { image: "web:1" }, "deleted"],
  ["content", "container", { image: "web:1" }, { image: hash.slice(0, 12) }, keeps],
  [undefined, "compose", {}, {}, keeps],
  ["content", "compose", {}, "deleted"],
  [undefined, "postgresql_database", {}, { owner: "b" }],
  ["data", "postgresql_database", {}, "deleted"],
  ["data", "filesystem", {}, "deleted"],
])("finds the risk %s in the repair of %s with %j after %j", (risk, ...repair) => {
  expect(findRisk(...repair)).toBe(risk);
});

test("assumes that a plug-in's step runs a script", () => {
  addKind({ ...kinds.get("conn3x_link")!, name: "acme", type: "conn3x_acme" });
  onTestFinished(() => removeKind("conn3x_acme"));
  expect(findRisk("acme", {}, "deleted")).toBe("script");
});

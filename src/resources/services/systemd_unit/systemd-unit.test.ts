import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { claimWholeFile, type PlanContext } from "../../framework/index.ts";
import { buildApplyOperations, buildDeleteOperations, checkStep } from "../../framework/step-lifecycle.ts";
import { describeOperations, present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { systemdUnitKind as kind } from "./systemd-unit.ts";

const content = "[Service]\nExecStart=/bin/true\n";
const stopped = {
  init: "systemd",
  exists: true,
  running: false,
  enabled: false,
  masked: false,
  canEnable: true,
};
const unit = (settings: PlainObject) => testObject(kind, { name: "web.service", content, ...settings });
const onHost = (text: string | undefined) => present({ files: [textFile(text)], unit: stopped });

test("verifies a new file, writes it and reloads systemd before it starts the unit", () => {
  expect(
    describeOperations(
      buildApplyOperations(kind, { object: unit({ running: true }), found: onHost(undefined) }),
    ),
  ).toEqual([
    expect.stringContaining("systemd-analyze"),
    `put /etc/systemd/system/web.service: ${content}`,
    "systemctl daemon-reload",
    expect.stringContaining("systemctl start"),
  ]);
});

test("writes a drop-in to the directory that systemd.unit(5) names", () => {
  expect(
    describeOperations(
      buildApplyOperations(kind, { object: unit({ drop_in: "limits" }), found: onHost(undefined) }),
    ),
  ).toContain(`put /etc/systemd/system/web.service.d/limits.conf: ${content}`);
});

test.each([
  ["reloads systemd for an existing drop-in that it has not loaded", [], ["systemctl daemon-reload"]],
  ["adopts a loaded drop-in without a reload", ["/etc/systemd/system/web.service.d/limits.conf"], []],
])("%s", (_, dropIns, expected) => {
  const found = present({ files: [textFile(content)], unit: { ...stopped, dropIns } });
  expect(
    describeOperations(buildApplyOperations(kind, { object: unit({ drop_in: "limits" }), found })),
  ).toEqual(expected);
});

test("does not write externally managed content", () => {
  const desired = unit({ content: null, drift: { mode: null, ignore: ["content"] } });
  expect(
    buildApplyOperations(kind, { object: desired, found: onHost("[Service]\n"), prior: unit({}) }).map(
      (operation) => operation.do,
    ),
  ).not.toContain("put");
});

test("refuses a host without systemd", () => {
  const found = present({ files: [textFile(undefined)], unit: undefined });
  expect(describeOperations(buildApplyOperations(kind, { object: unit({}), found }))).toEqual([
    "refused: systemd-not-running",
  ]);
});

test("stops a removed unit, but not the unit of a removed drop-in", () => {
  expect(
    describeOperations(buildDeleteOperations(kind, { prior: unit({}), found: onHost(content) })).join(),
  ).toContain("systemctl stop");
  expect(
    describeOperations(
      buildDeleteOperations(kind, { prior: unit({ drop_in: "limits" }), found: onHost(content) }),
    ).join(),
  ).not.toContain("systemctl stop");
});

test.each([
  ["web.service", "/etc/systemd/system/web.service", []],
  ["web@1.service", "/lib/systemd/system/web@.service", []],
  ["web.service", "/etc/systemd/system/other.service", ["drop-in-unit-not-found"]],
])("a drop-in for the missing unit %s, after a step that writes %s, reports %j", (name, path, codes) => {
  const claims = claimWholeFile(path, "file", { setting: "path" });
  const problems = checkStep(kind, {
    object: unit({ name, drop_in: "limits" }),
    found: present({ files: [textFile(undefined)], unit: { ...stopped, exists: false, similar: "webs" } }),
    context: { plannedClaims: (type) => (type === "path" ? claims : []) } as PlanContext,
  });
  expect(problems.map(({ code }) => code)).toEqual(codes);
});

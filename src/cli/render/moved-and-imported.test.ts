/** Tests how plans show moved and imported instances. */
import pico from "picocolors";
import { expect, test } from "vitest";
import { planJson } from "../../engine/json/plan-json.ts";
import type { PlannedChange } from "../../engine/plan.ts";
import { parseTestConfiguration } from "../../engine/testing/configuration.ts";
import { createUrnResolver } from "../../values/urn.ts";
import { createUiLines } from "../json/ui-lines.ts";
import { renderPlan } from "./plan.ts";
import { type ChangeOptions, change, plan } from "./testing/plan-builders.ts";

const options = { colors: pico.createColors(false), width: 78, format: "resources" as const, expand: false };
const file: ChangeOptions = {
  before: { path: "/etc/a", mode: "0600" },
  after: { path: "/etc/a", mode: "0600" },
  decision: { action: "none" },
};
const edited: ChangeOptions = {
  ...file,
  after: { path: "/etc/a", mode: "0644" },
  decision: { action: "update", reasons: [{ kind: "config" }] },
};
const moved = (given: ChangeOptions, host: string): PlannedChange => ({
  ...change({ ...given, host }),
  movedFrom: `module.old["x"].conn3x_file.web__conf["${host}"]`,
});
const imported = (given: ChangeOptions, host: string): PlannedChange => ({
  ...change({ ...given, host }),
  importing: `ssh://${host}/etc/a`,
});
const shown = (...changes: readonly PlannedChange[]): string => renderPlan(plan(changes), options);

test("shows a moved instance without a resource block if nothing else changes", () => {
  expect(shown(moved(file, "web1"))).toBe(`
Conn3x will perform the following actions:

  # conn3x_file.web__config["web1"] will be moved from module.old["x"].conn3x_file.web__conf["web1"]

Plan: 0 to create, 0 to update, 0 to replace, 0 to delete, 1 unchanged. 0 of 1 host will change.
`);
});

test("folds the same move on several hosts into one entry", () => {
  expect(shown(moved(file, "web1"), moved(file, "web2"))).toContain(`
  # conn3x_file.web__config on 2 hosts will be moved from module.old["x"].conn3x_file.web__conf
  #   web1, web2
`);
});

test("shows imported instances with their import IDs", () => {
  expect(shown(imported(file, "web1"), imported(edited, "web2"))).toBe(`
Conn3x will perform the following actions, indicated with these symbols:
    ~ update in place

  # conn3x_file.web__config["web1"] will be imported from "ssh://web1/etc/a"
    resource "conn3x_file" "web__config" {
        mode = "0600"
        path = "/etc/a"
    }

  # conn3x_file.web__config["web2"] will be updated because its configuration differs from the imported object
  # (imported from "ssh://web2/etc/a")
  ~ resource "conn3x_file" "web__config" {
      ~ mode = "0600" -> "0644"
        path = "/etc/a"
    }

Plan: 2 to import, 0 to create, 1 to update, 0 to replace, 0 to delete, 1 unchanged. 1 of 2 hosts will change.
`);
});

test("includes moves and imports in the JSON plan", () => {
  const { resource_changes } = JSON.parse(
    planJson(
      plan([moved(file, "web1"), imported(file, "web2")]),
      parseTestConfiguration(""),
      createUrnResolver(),
    ),
  );
  expect(resource_changes).toMatchObject([
    { previous_address: 'module.old["x"].conn3x_file.web__conf["web1"]', change: { actions: ["no-op"] } },
    { change: { actions: ["no-op"], importing: { id: "ssh://web2/etc/a" } } },
  ]);
});

test("includes moves and imports in the JSON event stream", () => {
  const lines = createUiLines(createUrnResolver(), () => new Date(0))
    .plan(plan([moved(file, "web1"), imported(file, "web2")]))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(lines).toMatchObject([
    {
      change: {
        action: "move",
        previous_resource: { module: 'module.old["x"]', resource_name: "web__conf" },
      },
    },
    { change: { action: "import", importing: { id: "ssh://web2/etc/a" } } },
    { "@message": "Plan: 1 to import, 0 to add, 0 to change, 0 to destroy.", changes: { import: 1 } },
  ]);
});

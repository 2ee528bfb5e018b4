import { describe, expect, test } from "vitest";
import { parseJson } from "../../../values/json/json-text.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue } from "../../../values/value.ts";
import type { Plan } from "../../plan.ts";
import { isSelective, type RunFilterOptions } from "../../select/selection-options.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { createSubjectResolver } from "./instance-identities.ts";
import { loadKnownConfiguration } from "./static-configuration.ts";
import { buildTargets, checkPlanWithinSelection } from "./targets.ts";

const configuration = parseTestConfiguration(`
resource "conn3x_file" "web__a" {
  for_each = toset(["h1", "h2"])
  path     = "/a"
  content  = "a"
}
resource "conn3x_file" "web__b" {
  for_each   = toset(["h1/x", "h2/x"])
  path       = "/b"
  content    = "b"
  depends_on = [conn3x_file.web__a]
}
resource "conn3x_file" "db__c" {
  for_each   = toset(["h3"])
  path       = "/c"
  content    = "c"
  depends_on = [conn3x_file.web__b]
}
`);

const instance = (address: string) => {
  const [, type, name, key] = /^(?:module\.\w+\.)?(\w+)\.(\w+)(?:\["(.*)"\])?$/.exec(address)!;
  return {
    address,
    mode: "managed",
    type,
    name,
    ...(key === undefined ? {} : { index: key }),
    change: { actions: ["no-op"] },
  };
};
const plan = parseJson(
  JSON.stringify({
    resource_changes: [
      'conn3x_file.web__a["h1"]',
      'conn3x_file.web__a["h2"]',
      'conn3x_file.web__b["h1/x"]',
      'conn3x_file.web__b["h2/x"]',
      'conn3x_file.db__c["h3"]',
      'conn3x_file.web__old["h2"]',
      "terraform_data.x",
      "module.m.terraform_data.y",
    ].map(instance),
  }),
);
const resolveTargets = (names: RunFilterOptions, mode: Plan["mode"] = "normal") =>
  buildTargets(names, plan, {
    configured: loadKnownConfiguration(configuration, []).loaded,
    subjects: createSubjectResolver(configuration),
    mode,
  });
const targets = (names: RunFilterOptions, mode?: Plan["mode"]) =>
  [...resolveTargets(names, mode).targets].sort();

describe("buildTargets", () => {
  test("targets an instance together with the preceding instances on the same host", () => {
    expect(targets({ target: ['conn3x_file.web__b["h1/x"]'] })).toEqual([
      'conn3x_file.web__a["h1"]',
      'conn3x_file.web__b["h1/x"]',
    ]);
  });

  test("uses the resource address if all of its instances are selected", () => {
    expect(targets({ circuit: ["db"] })).toEqual([
      "conn3x_file.db__c",
      "conn3x_file.web__a",
      "conn3x_file.web__b",
    ]);
    expect(targets({ target: ["terraform_data.x"] })).toEqual(["terraform_data.x"]);
    expect(targets({ target: ["module.m"] })).toEqual(["module.m.terraform_data.y"]);
  });

  test("-limit selects the instances on the given hosts, including those that only remain in the state", () => {
    expect(targets({ limit: ["h2"] })).toEqual([
      'conn3x_file.web__a["h2"]',
      'conn3x_file.web__b["h2/x"]',
      "conn3x_file.web__old",
    ]);
    expect(targets({ limit: ["h?"], step: ["c"] })).toContain("conn3x_file.db__c");
  });

  test("includes the dependents of a target in destroy mode", () => {
    expect(targets({ target: ["conn3x_file.web__b"] }, "destroy")).toEqual([
      "conn3x_file.db__c",
      "conn3x_file.web__b",
    ]);
  });

  test.each([
    ["module.m.data.http.x", true],
    ['module.m["a b"].module.n[0].data.http.x', true],
    ['module.m.conn3x_file.web__a["db.data.example.com"]', false],
    ['module.m["eu.data.1"].conn3x_file.web__a', false],
    ["module.m.module.data.conn3x_file.web__a", false],
  ])("classifies %s as a data source: %s", (target, isData) => {
    const summaries = resolveTargets({ target: [target], limit: ["h1"] }).problems.map(
      ({ summary }) => summary,
    );
    expect(summaries.includes("Unsupported combination of -target and other filters")).toBe(isData);
  });

  test("passes a data source target to the engine, but rejects it in combination with other filters", () => {
    expect(targets({ target: ["data.http.x"] })).toEqual(["data.http.x"]);
    expect(resolveTargets({ target: ["data.http.x"], limit: ["h1"] }).problems).toHaveLength(1);
  });

  test("reports addresses and hosts that match nothing", () => {
    const summaries = (names: RunFilterOptions) =>
      resolveTargets(names).problems.map(({ summary }) => summary);
    expect(summaries({ target: ["conn3x_file.web__z"] })).toEqual(["Unknown address conn3x_file.web__z"]);
    expect(summaries({ target: ["module.n"] })).toEqual(["Unknown address module.n"]);
    expect(summaries({ limit: ["x*"] })).toEqual(["Unknown host x*"]);
    expect(isSelective({})).toBe(false);
    expect(isSelective({ limit: ["x"] })).toBe(true);
  });
});

describe("checkPlanWithinSelection", () => {
  const buildPlanWithAction = (mode: Plan["mode"], action: "none" | "create" | "delete"): Plan => ({
    mode,
    outputs: [],
    diagnostics: [],
    stateChanged: false,
    changes: [
      {
        address: 'conn3x_file.web__a["h2"]',
        type: "conn3x_file",
        name: "web__a",
        key: "h2",
        circuit: "web",
        member: "a",
        role: "step",
        host: "h2",
        decision: { action, reasons: [], edits: [], drift: [], requiresReplace: [] },
        before: nullValue(dynamicType),
        after: nullValue(dynamicType),
      },
    ],
  });
  const only = (address: string) => ({ includes: (one: string) => one === address });
  const nothing = only("");

  test("rejects changes on hosts that -limit excludes", () => {
    const limit = ["h1"];
    expect(
      checkPlanWithinSelection(buildPlanWithAction("normal", "create"), { limit }, nothing),
    ).toHaveLength(1);
    expect(checkPlanWithinSelection(buildPlanWithAction("normal", "none"), { limit }, nothing)).toEqual([]);
    expect(
      checkPlanWithinSelection(
        buildPlanWithAction("normal", "create"),
        { limit },
        only('conn3x_file.web__a["h2"]'),
      ),
    ).toEqual([]);
  });

  test("allows changes before a selected circuit, but not before a selected step, and rejects destroying unselected instances", () => {
    expect(
      checkPlanWithinSelection(buildPlanWithAction("normal", "create"), { circuit: ["db"] }, nothing),
    ).toEqual([]);
    expect(
      checkPlanWithinSelection(buildPlanWithAction("normal", "create"), { step: ["b"] }, nothing)[0]?.detail,
    ).toContain("would also change: a on h2. Add -with-earlier");
    expect(
      checkPlanWithinSelection(buildPlanWithAction("destroy", "delete"), { step: ["b"] }, nothing),
    ).toHaveLength(1);
  });
});

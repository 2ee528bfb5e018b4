/** Tests how plans show replacements, including the order of their steps and deposed objects. */
import pico from "picocolors";
import { describe, expect, it } from "vitest";
import { planJson } from "../../engine/json/plan-json.ts";
import { parseTestConfiguration } from "../../engine/testing/configuration.ts";
import { at } from "../../values/path.ts";
import { stringType } from "../../values/type.ts";
import { createUrnResolver } from "../../values/urn.ts";
import { unknownValue } from "../../values/value.ts";
import { createUiLines } from "../json/ui-lines.ts";
import { renderPlan } from "./plan.ts";
import { type ChangeOptions, change, plan } from "./testing/plan-builders.ts";

const unknown = unknownValue(stringType);
const nothingConfigured = parseTestConfiguration("");
const colors = pico.createColors(false);

const replaced = (host: string, createFirst: boolean): ChangeOptions => ({
  host,
  before: { path: "/a" },
  after: { path: "/b" },
  decision: {
    action: "replace",
    reasons: [{ kind: "identity", paths: [at("path")] }],
    requiresReplace: [at("path")],
    ...(createFirst ? { createFirst } : {}),
  },
});
const updated = (host: string): ChangeOptions => ({
  host,
  member: "note",
  before: { path: "/n", content: "/a" },
  after: { path: "/n", content: "/b" },
  decision: { action: "update", reasons: [{ kind: "config", paths: [at("content")] }] },
});
const handler = (host: string): ChangeOptions => ({
  host,
  member: "reload",
  kind: "service_action",
  before: { name: "x" },
  after: { name: "x", revision: unknown },
  decision: { action: "replace", reasons: [{ kind: "triggers" }] },
});

const planned = (hosts: readonly string[], createFirst: boolean) =>
  plan(
    hosts.flatMap((host) => [
      {
        ...change(replaced(host, createFirst)),
        dependants: [`conn3x_file.web__note["${host}"]`, `conn3x_service_action.web__reload["${host}"]`],
      },
      change(updated(host)),
      change(handler(host)),
    ]),
  );

const comments = (hosts: readonly string[], createFirst: boolean, replaceSteps: boolean): readonly string[] =>
  renderPlan(planned(hosts, createFirst), {
    colors,
    width: 78,
    format: "resources" as const,
    expand: false,
    replaceSteps,
  })
    .split("\n")
    .filter((line) => /^ {2}#/.test(line));

describe("a replacement", () => {
  it("U2: is described in one line by default", () => {
    expect(comments(["web1"], true, false)).toEqual([
      '  # conn3x_file.web__config["web1"] must be replaced because its path changed in the configuration',
      '  # conn3x_file.web__note["web1"] will be updated because its content changed in the configuration',
      '  # conn3x_service_action.web__reload["web1"] will run because its triggers changed',
    ]);
  });

  it("U2: lists its steps with -show-replace-steps, and updates dependants between the create and the delete", () => {
    expect(comments(["web1"], true, true).slice(0, 5)).toEqual([
      '  # conn3x_file.web__config["web1"] must be replaced because its path changed in the configuration',
      "  #   1. create the new object",
      '  #   2. update conn3x_file.web__note["web1"]',
      '  #   3. run conn3x_service_action.web__reload["web1"]',
      "  #   4. delete the old object",
    ]);
  });

  it("U2: deletes first without create_before_destroy, and lists its steps once for several hosts", () => {
    expect(comments(["web1", "web2"], false, true).slice(0, 6)).toEqual([
      "  # conn3x_file.web__config on 2 hosts must be replaced because its path changed in the configuration",
      "  #   web1, web2",
      "  #   1. delete the old object",
      "  #   2. create the new object",
      "  #   3. update conn3x_file.web__note",
      "  #   4. run conn3x_service_action.web__reload",
    ]);
  });

  it("U3: replaces its dependants between its own create and delete", () => {
    const dependant = { ...change({ ...replaced("web1", true), member: "note" }) };
    const first = { ...change(replaced("web1", true)), dependants: [dependant.address] };
    const text = renderPlan(plan([first, dependant]), {
      colors,
      width: 78,
      format: "resources",
      expand: false,
      replaceSteps: true,
    });
    expect(text.match(/# {3}\d.*/g)).toEqual([
      "#   1. create the new object",
      '#   2. create the new object of conn3x_file.web__note["web1"]',
      '#   3. delete the old object of conn3x_file.web__note["web1"]',
      "#   4. delete the old object",
      "#   1. create the new object",
      "#   2. delete the old object",
    ]);
  });

  it("uses OpenTofu's symbols and JSON actions for both orders", () => {
    const options = { colors, width: 78, format: "resources" as const, expand: false, replaceSteps: false };
    expect(renderPlan(planned(["web1"], true), options)).toContain(
      '\n+/- resource "conn3x_file" "web__config"',
    );
    expect(renderPlan(planned(["web1"], true), options)).toContain(
      "  +/- create replacement and then delete\n",
    );
    expect(renderPlan(planned(["web1"], false), options)).toContain(
      '\n-/+ resource "conn3x_file" "web__config"',
    );
    const actions = (createFirst: boolean): unknown =>
      JSON.parse(planJson(planned(["web1"], createFirst), nothingConfigured, createUrnResolver()))
        .resource_changes[0].change.actions;
    expect(actions(true)).toEqual(["create", "delete"]);
    expect(actions(false)).toEqual(["delete", "create"]);
  });

  it("reports OpenTofu's action reason if a trigger causes it", () => {
    const triggered = change({
      ...replaced("web1", false),
      decision: {
        action: "replace",
        reasons: [{ kind: "dependency_updated", dependencies: ["conn3x_file.x"] }],
      },
    });
    expect(
      JSON.parse(planJson(plan([triggered]), nothingConfigured, createUrnResolver())).resource_changes[0]
        .action_reason,
    ).toBe("replace_by_triggers");
    const lines = createUiLines(createUrnResolver(), () => new Date(0)).plan(plan([triggered]));
    expect(lines).toContain('"reason":"replace_triggered_by"');
  });
});

describe("a deposed object", () => {
  const left = (host: string) => ({
    ...change({
      host,
      before: { path: "/a" },
      decision: { action: "delete", reasons: [{ kind: "deposed" }] },
    }),
    deposed: host === "web1" ? "6f5eb581" : "0a1b2c3d",
  });
  const current = change({ before: { path: "/b" }, after: { path: "/b" }, decision: { action: "none" } });

  it("is labelled as in OpenTofu", () => {
    const options = { colors, width: 78, format: "resources" as const, expand: false, replaceSteps: false };
    expect(renderPlan(plan([left("web1"), current]), options)).toContain(
      '# conn3x_file.web__config["web1"] (deposed object 6f5eb581) will be deleted because it is left over from an earlier replacement\n',
    );
    expect(renderPlan(plan([left("web1"), left("web2"), current]), options)).toContain(
      "# conn3x_file.web__config on 2 hosts (deposed objects) will be deleted because",
    );
    const several = [left("web1"), { ...left("web1"), deposed: "11111111" }, left("web2"), current];
    expect(renderPlan(plan(several), options)).toMatch(
      /# conn3x_file.web__config on 2 hosts \(deposed objects\) .*\n {2}# {3}web1, web2\n/,
    );
    const [first] = JSON.parse(
      planJson(plan([left("web1"), current]), nothingConfigured, createUrnResolver()),
    ).resource_changes;
    expect(first).toMatchObject({ deposed: "6f5eb581", change: { actions: ["delete"] } });
    expect(first.action_reason).toBeUndefined();
  });

  it("has a separate entry from the current object", () => {
    const options = { colors, width: 78, format: "resources" as const, expand: true, replaceSteps: false };
    const text = renderPlan(plan([left("web1"), change(replaced("web1", true))]), options);
    expect(text.match(/^ {2}# .*$/gm)).toHaveLength(2);
  });
});

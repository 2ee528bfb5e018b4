/** Tests that rows describe the effect on the host, and which of them are folded. */
import { expect, test } from "vitest";
import { classifyEffect } from "../../../engine/json/change-effect.ts";
import { at } from "../../../values/path.ts";
import { boolType } from "../../../values/type.ts";
import { boolValue, unknownValue } from "../../../values/value.ts";
import { reportMarkdown } from "../markdown/report-markdown.ts";
import { renderPlan } from "../plan.ts";
import { plainStyle, planReport } from "../report.ts";
import { type ChangeOptions, change, plan } from "../testing/plan-builders.ts";
import { classifyRisk } from "./classify-risk.ts";

const [present, absent] = [
  { name: "bob", state: "present" },
  { name: "bob", state: "absent" },
];
const create = { action: "create" } as const;
const keep = { action: "delete", keeps: "default" } as const;

test.for<[string, string, ChangeOptions]>([
  ["deleting an existing account", "removed", { after: absent, decision: { ...create, found: "different" } }],
  [
    "an account that is already absent",
    "recorded",
    { after: absent, decision: { ...create, found: "as_wanted" } },
  ],
  ["an edit to absent", "removed", { before: present, after: absent, decision: { action: "update" } }],
  ["an edit to present", "new", { before: absent, after: present, decision: { action: "update" } }],
  ["removing the step of an absent account", "forgotten", { before: absent, decision: keep }],
  ["removing a step", "removed", { before: { skipped: boolValue(false) }, decision: { action: "delete" } }],
  [
    "removing a skipped step",
    "forgotten",
    { before: { skipped: boolValue(true) }, decision: { action: "delete" } },
  ],
  ["purging a package", "removed", { kind: "package", after: { state: "purged" }, decision: create }],
  ["waiting for a path to disappear", "runs", { kind: "wait_for", after: absent, decision: create }],
])("classifies %s as %s", ([, effect, options]) => {
  expect(classifyEffect(change({ kind: "user", ...options }))).toBe(effect);
});

test("folds bookkeeping, but neither access that stays nor an assertion that may fail", () => {
  const planned = plan([
    change({ member: "_motd", before: { path: "/etc/motd" }, decision: keep }),
    change({ member: "_rule", before: { path: "/etc/sudoers.d/bob" }, decision: keep }),
    change({ member: "_kept", kind: "user", before: present, decision: keep }),
    change({
      member: "_forgotten",
      kind: "user",
      before: present,
      decision: { ...keep, keeps: "host_removed" },
    }),
    change({ member: "_gone", kind: "user", before: absent, decision: keep }),
    change({ member: "_facts", kind: "facts", after: {}, decision: create }),
    change({ member: "_passes", kind: "assert", after: { condition: boolValue(true) }, decision: create }),
    change({ member: "_fails", kind: "assert", after: { condition: boolValue(false) }, decision: create }),
    change({
      member: "_open",
      kind: "assert",
      after: { condition: unknownValue(boolType) },
      decision: create,
    }),
  ]);
  const render = (expand: boolean) => renderPlan(planned, { ...plainStyle, format: "circuits", expand });
  const rowName = /(?<=^ {4}_)\w+/gm;
  const counts = "1 to leave on the host, 1 to forget, 2 to check";
  expect(render(false).match(rowName)).toEqual(["rule", "kept", "forgotten", "fails", "open"]);
  expect(render(false)).toContain(`No effect on hosts: ${counts} (use -expand to list them)\n`);
  expect(render(false)).toContain("Plan: 0 of 1 host will change.");
  expect(render(true).match(rowName)).toHaveLength(9);
  expect(reportMarkdown(planReport(planned), [])).toContain(counts);
});

const script = "id\nuseradd mallory\n";

test.for<ChangeOptions>([
  { kind: "custom_facts", after: { read: script }, decision: create },
  { kind: "custom_facts", before: { read: "id\n" }, after: { read: script }, decision: { action: "update" } },
  { kind: "custom", after: { name: "a", read: script }, decision: { ...create, found: "as_wanted" } },
])("shows the script of $kind as a command, although it should only read", (options) => {
  const changes = ["a", "b", "c"].map((member) => change({ ...options, member }));
  const text = renderPlan(plan(changes), { ...plainStyle, format: "circuits" });
  expect(text).toContain("useradd mallory");
  expect(text).not.toContain("No effect on hosts");
  expect(classifyRisk(changes[0]!)).toBe("command");
});

test.for([
  ["ssh", "trusted_users"],
  ["drift", "ignore"],
] as const)("does not fold an edit of %s.%s", ([block, name]) => {
  const object = { path: "/etc/motd", revision: "1" };
  const decision = {
    action: "update",
    reasons: [{ kind: "config", paths: [[...at(block), ...at(name)]] }],
  } as const;
  const changes = ["a", "b", "c"].map((member) =>
    change({ member, before: object, after: object, decision }),
  );
  expect(classifyEffect(changes[0]!)).toBe("recorded");
  expect(renderPlan(plan(changes), { ...plainStyle, format: "circuits" })).toContain(`${block}.${name}`);
});

test("shows every line of the command that a step waits for", () => {
  const planned = plan([change({ kind: "wait_for", after: { command: script }, decision: create })]);
  expect(renderPlan(planned, { ...plainStyle, format: "circuits" })).toContain("useradd mallory");
});

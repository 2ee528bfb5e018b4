import { describe, expect, test } from "vitest";
import type { Circuit, Configuration } from "../../../compiler/model.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseExpression } from "../../../lang/hcl/parse/parse.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { listOf, stringType } from "../../../values/type.ts";
import { boolValue, objectValue, stringValue } from "../../../values/value.ts";
import { getInventory } from "../../evaluate/hosts/inventory.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import {
  checkAgainstApprovedPlan,
  checkBatchHosts,
  findSkipReason,
  type RolloutStage,
  splitIntoStages,
} from "./rollout.ts";

const resources = parseTestConfiguration(`
resource "conn3x_file" "db__a" {
  for_each   = toset(["d1", "d2"])
  path       = "/a"
  content    = "a"
  depends_on = [conn3x_file.web__b]
}
resource "conn3x_file" "web__a" {
  for_each = toset(["h1", "h2", "h3"])
  path     = "/a"
  content  = "a"
}
resource "conn3x_file" "web__b" {
  for_each   = toset(["h1", "h2", "h3"])
  path       = "/b"
  content    = "b"
  depends_on = [conn3x_file.web__a]
}
`);
const expression = (text: string) => parseExpression(new SourceFile("main.tf", text)).expression;
const circuit = (name: string, batch: string | undefined, maxFailures?: string): Circuit => ({
  name,
  hosts: expression("{}"),
  range: resources.resources[0]!.range,
  isCalled: false,
  sequence: [],
  steps: [],
  handlers: [],
  facts: undefined,
  moved: [],
  rollout:
    batch === undefined
      ? undefined
      : {
          batch: expression(batch),
          maxFailures: maxFailures === undefined ? undefined : expression(maxFailures),
          pause: undefined,
        },
  order: "step",
  onFailure: "host",
});
const configured = (...circuits: readonly Circuit[]): Configuration => ({ ...resources, circuits });

const stages = (plan: ReturnType<typeof fakePlan>, ...circuits: readonly Circuit[]) => {
  const configuration = configured(...circuits);
  const { loaded, scope } = loadKnownConfiguration(configuration, []);
  return splitIntoStages(plan, { configured: loaded, scope, inventory: getInventory(loaded) });
};
/** Formats each stage as `CIRCUIT BATCH: MEMBER@HOST ...`. */
const formatStages = (all: readonly RolloutStage[]) =>
  all.map(
    ({ circuit: name, batch, changes }) =>
      `${name} ${batch}: ${changes.map(({ member, host }) => `${member}@${host}`).join(" ")}`,
  );
const web = (actions: Readonly<Record<string, "none" | "create">>) =>
  ["a", "b"].flatMap((step) =>
    Object.entries(actions).map(([host, action]) => fakeChange("web", step, host, action)),
  );

describe("splitIntoStages", () => {
  test("divides the hosts that have changes into batches that contain all of their instances", () => {
    const plan = fakePlan([
      ...web({ h1: "create", h2: "none", h3: "create" }),
      fakeChange("db", "a", "d1", "create"),
    ]);
    expect(formatStages(stages(plan, circuit("web", "1"), circuit("db", undefined)).stages)).toEqual([
      "web 0: a@h1 b@h1",
      "web 1: a@h3 b@h3",
      "undefined 0: a@d1",
    ]);
  });

  test("orders a circuit after its dependencies, regardless of the declaration order", () => {
    const plan = fakePlan([
      fakeChange("db", "a", "d1", "create"),
      fakeChange("db", "a", "d2", "create"),
      ...web({ h1: "create", h2: "create" }),
    ]);
    expect(formatStages(stages(plan, circuit("db", "1"), circuit("web", "1")).stages)).toEqual([
      "web 0: a@h1 b@h1",
      "web 1: a@h2 b@h2",
      "db 0: a@d1",
      "db 1: a@d2",
      "undefined 0: ",
    ]);
  });

  test.each([
    ["stopped", "[]", "h3 h1 h2"],
    ["gone", "[]", "h3 h1 h2"],
    ["stopped", '["h2"]', "h2 h3 h1"],
    ["stopped", '["h[23]"]', "h3 h2 h1"],
  ])("drains a host whose service is %s as early as first = %s allows", (state, first, expected) => {
    const action = objectValue({ maintenance: objectValue({ phase: stringValue("before") }) });
    const drains = ["h1", "h2", "h3"].map((host) => ({
      ...fakeChange("web", "pool/drain", host, "replace"),
      type: "conn3x_command_action",
      before: action,
    }));
    const service = fakeChange("web", "a", "h3", state === "gone" ? "create" : "update");
    const start = {
      ...service,
      type: "conn3x_service",
      after: objectValue({ running: boolValue(true) }),
      ...(state === "gone"
        ? { decision: { ...service.decision, reasons: [{ kind: "gone" as const }] } }
        : { before: objectValue({ running: boolValue(false) }) }),
    };
    const plain = circuit("web", "1");
    const ordered = {
      ...plain,
      drainsHosts: true as const,
      rollout: { ...plain.rollout!, first: expression(first) },
    };
    expect(stages(fakePlan([...drains, start]), ordered).rollouts?.[0]?.batches.join(" ")).toBe(expected);
  });

  test("creates no stages for a single batch or a destroy plan", () => {
    const one = fakePlan(web({ h1: "create", h2: "none" }));
    expect(stages(one, circuit("web", "1")).stages).toEqual([]);
    const both = web({ h1: "create", h2: "create" });
    expect(stages(fakePlan(both), circuit("web", "5")).stages).toEqual([]);
    expect(stages(fakePlan(both, "destroy"), circuit("web", "1")).stages).toEqual([]);
  });

  test("reports a batch size that is not a number of hosts", () => {
    const plan = fakePlan(web({ h1: "create", h2: "create" }));
    expect(stages(plan, circuit("web", '"many"')).problems).toHaveLength(1);
  });
});

describe("findSkipReason", () => {
  const [first, second] = stages(fakePlan(web({ h1: "create", h2: "create" })), circuit("web", "1", "1"))
    .stages as readonly [RolloutStage, RolloutStage];
  const failures = (...hosts: readonly string[]) =>
    hosts.map((host) => fakeChange("web", "a", host, "create"));

  test("skips the next batch if more hosts failed than the rollout allows", () => {
    expect(findSkipReason(first, [])).toBeUndefined();
    expect(findSkipReason(second, failures("h1"))).toBeUndefined();
    expect(findSkipReason(second, failures("h1", "h9"))).toBe(
      "the rollout stopped before batch 2 because 2 hosts failed",
    );
  });
});

describe("checkAgainstApprovedPlan", () => {
  const approvedPlan = fakePlan([
    fakeChange("web", "a", "h1", "update"),
    fakeChange("web", "b", "h1", "none"),
  ]);

  test("accepts a batch with the approved changes or a subset of them", () => {
    expect(checkAgainstApprovedPlan(approvedPlan, approvedPlan, new Set())).toBeUndefined();
    expect(
      checkAgainstApprovedPlan(fakePlan([fakeChange("web", "a", "h1", "none")]), approvedPlan, new Set()),
    ).toBeUndefined();
  });

  test.each([
    ["a different action", fakeChange("web", "a", "h1", "replace")],
    ["a change to an instance that was up to date", fakeChange("web", "b", "h1", "update")],
    ["an instance that was not in the approved plan", fakeChange("web", "c", "h1", "create")],
  ])("rejects %s", (_, change) => {
    expect(checkAgainstApprovedPlan(fakePlan([change]), approvedPlan, new Set())).toMatchObject({
      summary: "Plan changed during the rollout",
      address: change.address,
    });
  });

  test("rejects an upgrade to other versions than the approved ones", () => {
    const upgradeTo = (version: string) => {
      const package_changes = fromPlain([`upgrade curl 1 -> ${version}`], listOf(stringType));
      const after = objectValue({ package_changes });
      return fakePlan([{ ...fakeChange("web", "a", "h1", "update"), type: "conn3x_package_upgrade", after }]);
    };
    expect(checkAgainstApprovedPlan(upgradeTo("2"), upgradeTo("2"), new Set())).toBeUndefined();
    expect(checkAgainstApprovedPlan(upgradeTo("3"), upgradeTo("2"), new Set())?.detail).toContain(
      "other package_changes",
    );
  });

  test("rejects a change that failed in an earlier batch", () => {
    const change = fakeChange("web", "a", "h1", "update");
    expect(
      checkAgainstApprovedPlan(fakePlan([change]), approvedPlan, new Set([change.address]))?.summary,
    ).toBe("Rollout blocked by an earlier failure");
  });
});

test("allows a batch's plan to change other circuits, but not other hosts of the same circuit", () => {
  const [own, later] = [fakeChange("web", "a", "h1", "create"), fakeChange("web", "a", "h2", "create")];
  const [first] = stages(fakePlan([own, later]), circuit("web", "1")).stages;
  expect(checkBatchHosts(fakePlan([own, fakeChange("db", "a", "d1", "create")]), first!)).toBeUndefined();
  expect(checkBatchHosts(fakePlan([own, later]), first!)?.address).toBe(later.address);
});

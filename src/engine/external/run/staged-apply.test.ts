import { describe, expect, test } from "vitest";
import { errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { InstancePlanAction } from "../../../revision/plan-decision.ts";
import type { Event } from "../../event.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { parseTestConfiguration } from "../../testing/configuration.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import type { StreamedCommandResult } from "../program/engine-command-runner.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import type { RolloutStage } from "./rollout.ts";
import { applyInStages } from "./staged-apply.ts";

const success: StreamedCommandResult = { status: 0, diagnostics: [], outputs: {} };
const change = (step: string, host: string, action: InstancePlanAction = "create") =>
  fakeChange("web", step, host, action);
const all = ["h1", "h2", "h3"].flatMap((host) => [change("a", host), change("b", host)]);
const changesOnHosts = (...hosts: readonly string[]) => all.filter(({ host }) => hosts.includes(host ?? ""));
const stage = (
  batch: number,
  changes: readonly PlannedChange[],
  more: Partial<RolloutStage> = {},
): RolloutStage => ({
  circuit: "web",
  batch,
  maxFailures: 0,
  pause: 0,
  changes,
  ...more,
});
const finalStage = (...changes: readonly PlannedChange[]) => stage(0, changes, { circuit: undefined });

const toSubject = ({ address, circuit, member, host }: PlannedChange) => ({ address, circuit, member, host });
const completeEvent = (changed: PlannedChange): Event => ({
  kind: "apply_complete",
  subject: toSubject(changed),
  id: undefined,
  action: "create",
  at: 0,
  elapsed: 0,
});
const errorEvent = (changed: PlannedChange): Event => ({
  kind: "apply_errored",
  subject: toSubject(changed),
  action: "create",
  at: 0,
  elapsed: 0,
});

interface Scenario {
  readonly plan?: Plan;
  readonly stages: readonly RolloutStage[];
  /** The addresses of the instances that fail to apply. */
  readonly fails?: readonly string[];
  /** Returns the plan for a stage's targets. Defaults to the matching changes of the approved plan. */
  readonly planned?: (targets: readonly string[] | undefined) => Plan | undefined;
  /** The number of engine calls after which the user interrupts the run. */
  readonly stopAfter?: number;
}

/** Runs a staged apply with a fake engine, and returns the engine calls, the events and the outcome. */
async function runScenario({ plan = fakePlan(all), stages, fails = [], planned, stopAfter }: Scenario) {
  const calls: string[] = [];
  const events: Event[] = [];
  const stop = new AbortController();
  const recordCall = (text: string): void => {
    calls.push(text);
    if (calls.length === stopAfter) stop.abort();
  };
  const planTargets = (targets: readonly string[] | undefined) =>
    fakePlan(
      plan.changes.filter(
        ({ address }) =>
          targets?.some((target) => address.startsWith(target)) ??
          !events.some((event) => event.kind === "apply_complete" && event.subject.address === address),
      ),
    );
  const outcome = await applyInStages({
    plan,
    loaded: loadKnownConfiguration(parseTestConfiguration(""), []).loaded,
    stages,
    events: (event) => events.push(event),
    signal: stop.signal,
    async removeFromState(changes) {
      for (const { address } of changes) recordCall(`remove ${address}`);
      return undefined;
    },
    async planStage(targets) {
      recordCall(`plan ${targets?.join(" ") ?? "everything"}`);
      const own = planned === undefined ? planTargets(targets) : planned(targets);
      return {
        plan: own,
        streamed: own === undefined ? { ...success, status: 1, diagnostics: [planError] } : success,
      };
    },
    async applyStage(own, sink) {
      recordCall("apply");
      const acting = own.changes.filter(({ decision }) => decision.action !== "none");
      const failed = acting.filter(({ address }) => fails.includes(address));
      for (const one of acting) sink(fails.includes(one.address) ? errorEvent(one) : completeEvent(one));
      return failed.length === 0 ? success : { ...success, status: 1 };
    },
  });
  const skipped = events.flatMap((event) =>
    event.kind === "apply_skipped" ? [`${event.subject.address}: ${event.because}`] : [],
  );
  return { calls, outcome, skipped, events };
}

const planError = errorDiagnostic("test-problem", "Broken", "");
const [a1, b1, a2, b2] = changesOnHosts("h1", "h2").map(({ address }) => address);
const batches = [stage(0, changesOnHosts("h1")), stage(1, changesOnHosts("h2", "h3"))];

describe("batches", () => {
  test("refresh the unchanged facts of other hosts and discard the lost ones for the first batch", async () => {
    const facts = (host: string, action: InstancePlanAction) => ({
      ...change("facts", host, action),
      type: "conn3x_facts",
      address: `conn3x_facts.web__facts["${host}"]`,
    });
    const [f1, f2, f3] = [facts("h1", "create"), facts("h2", "none"), facts("h3", "create")];
    const lost = {
      ...facts("h4", "create"),
      decision: { ...f1.decision, reasons: [{ kind: "gone" as const }] },
    };
    const plan = fakePlan([f1, f2, f3, lost, change("a", "h2", "none")]);
    const { calls } = await runScenario({ plan, stages: [stage(0, [f1]), stage(1, [f3, lost])] });
    expect(calls).toEqual([
      `remove ${lost.address}`,
      `plan ${f1.address} ${f2.address}`,
      "apply",
      `plan ${f3.address} ${lost.address}`,
      "apply",
    ]);
  });

  test("are planned and applied one after the other, with every instance as a target", async () => {
    const { calls, outcome } = await runScenario({ stages: [...batches, finalStage()] });
    const [, , a3, b3] = changesOnHosts("h2", "h3").map(({ address }) => address);
    expect(calls).toEqual([
      `plan ${a1} ${b1}`,
      "apply",
      `plan ${a2} ${a3} ${b2} ${b3}`,
      "apply",
      "plan everything",
      "apply",
    ]);
    expect(outcome).toMatchObject({ created: 6, failed: [], notDone: [] });
  });

  test("target a whole resource if they contain all of its instances, to keep the command line short", async () => {
    const { calls } = await runScenario({ stages: [stage(0, changesOnHosts("h1", "h2", "h3"))] });
    expect(calls).toEqual(["plan conn3x_file.web__a conn3x_file.web__b", "apply"]);
    // A partial plan does not list all instances, so each one must be targeted individually.
    const part = await runScenario({
      plan: { ...fakePlan(changesOnHosts("h1")), isPartial: true },
      stages: [stage(0, changesOnHosts("h1"))],
    });
    expect(part.calls).toEqual([`plan ${a1} ${b1}`, "apply"]);
  });
});

describe("a failure", () => {
  test("prevents the next batch from starting and reports the remaining changes as not done", async () => {
    const { calls, outcome, skipped } = await runScenario({
      stages: [...batches, finalStage()],
      fails: [b1!],
    });
    expect(calls).toEqual([`plan ${a1} ${b1}`, "apply"]);
    expect(outcome).toMatchObject({ created: 1, failed: [{ address: b1 }] });
    expect(outcome.notDone).toHaveLength(4);
    expect(skipped).toContain(`${a2}: the rollout stopped before batch 2 because 1 host failed`);
  });

  test("within the allowed limit lets the rollout continue without retrying the failed change", async () => {
    const lenient = batches.map((one) => ({ ...one, maxFailures: 1 }));
    const { calls, outcome } = await runScenario({ stages: lenient, fails: [b1!] });
    expect(calls).toHaveLength(4);
    expect(outcome).toMatchObject({ created: 5, failed: [{ address: b1 }], notDone: [] });
  });

  test("during planning stops the rollout regardless of the failure limit", async () => {
    const lenient = batches.map((one) => ({ ...one, maxFailures: 3 }));
    const { calls, outcome } = await runScenario({ stages: lenient, planned: () => undefined });
    expect(calls).toEqual([`plan ${a1} ${b1}`]);
    expect(outcome.diagnostics).toEqual([planError]);
    expect(outcome.notDone).toHaveLength(6);
  });
});

test("stops the rollout before a batch whose plan contains an unapproved action", async () => {
  const other = fakeChange("web", "a", "h1", "delete");
  const { calls, outcome } = await runScenario({ stages: batches, planned: () => fakePlan([other]) });
  expect(calls).toEqual([`plan ${a1} ${b1}`]);
  expect(outcome.diagnostics).toMatchObject([
    { severity: "error", summary: "Plan changed during the rollout" },
  ]);
});

test("does not report a change as not done if its instance turns out to be up to date", async () => {
  const { outcome } = await runScenario({
    stages: [stage(0, changesOnHosts("h1", "h2", "h3"))],
    planned: () => fakePlan(all.map((one) => ({ ...one, decision: { ...one.decision, action: "none" } }))),
    fails: [],
  });
  expect(outcome).toMatchObject({ created: 0, failed: [], notDone: [] });
});

test("starts no further batch after Ctrl-C", async () => {
  const { calls, outcome } = await runScenario({ stages: batches, stopAfter: 2 });
  expect(calls).toEqual([`plan ${a1} ${b1}`, "apply"]);
  expect(outcome).toMatchObject({ created: 2 });
  expect(outcome.notDone).toHaveLength(4);
});

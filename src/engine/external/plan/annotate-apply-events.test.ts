import { expect, test } from "vitest";
import type { Provider } from "../../../core/provider.ts";
import { objectOf, stringType } from "../../../values/type.ts";
import { nullValue } from "../../../values/value.ts";
import type { Event } from "../../event.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import { annotateApplyEvents } from "./annotate-apply-events.ts";

const object = nullValue(objectOf({ path: stringType }));
const buildChange = (
  step: string,
  action: "delete" | "replace" | "update",
  keeps?: "shared" | "not_empty",
) => {
  const change = fakeChange("web", step, "web1", action);
  return {
    ...change,
    before: object,
    decision: { ...change.decision, ...(keeps === undefined ? {} : { keeps }) },
  };
};
const completeEvent = (step: string, action: "create" | "update" | "delete"): Event => ({
  kind: "apply_complete",
  subject: { address: `conn3x_file.web__${step}["web1"]`, circuit: "web", member: step, host: "web1" },
  id: undefined,
  action,
  at: 0,
  elapsed: 0,
});

const startEvent = (step: string, action: "create" | "update" | "delete"): Event => ({
  kind: "apply_start",
  subject: { address: `conn3x_file.web__${step}["web1"]`, circuit: "web", member: step, host: "web1" },
  action,
  at: 0,
});

test("marks a starting deletion as kept if the plan keeps the object, and as perhaps kept if no decision was recorded", async () => {
  const watchedLog = createProviderLog();
  const deletion = { action: "delete", reasons: [], edits: [], drift: [], requiresReplace: [] } as const;
  const planner = {
    schema: { resources: new Map() },
    planResource: async () => ({ planned: object, decision: deletion, diagnostics: [] }),
  } as unknown as Provider;
  await watchedLog.watch(planner).planResource({
    type: "conn3x_file",
    prior: object,
    config: object,
    priorPrivate: new Uint8Array(),
  });
  const plan = fakePlan([
    buildChange("a", "delete", "shared"),
    buildChange("b", "delete"),
    buildChange("c", "update"),
  ]);
  const collectStartFlags = (log = watchedLog) => {
    const received: Event[] = [];
    const sink = annotateApplyEvents(plan, log, (event) => received.push(event));
    for (const step of ["a", "b"]) sink(startEvent(step, "delete"));
    sink(startEvent("c", "update"));
    return received.map((event) => event.kind === "apply_start" && event.kept);
  };
  expect(collectStartFlags()).toEqual([true, undefined, undefined]);
  expect(collectStartFlags(createProviderLog())).toEqual([true, "perhaps", undefined]);
});

/** Returns, for each event, whether it is marked as having kept the object. */
function collectKeptFlags(
  plan: ReturnType<typeof fakePlan>,
  providerKept: boolean,
  ...events: readonly Event[]
) {
  const received: Event[] = [];
  const sink = annotateApplyEvents(plan, { ...createProviderLog(), wasKept: () => providerKept }, (event) =>
    received.push(event),
  );
  for (const event of events) sink(event);
  expect(received).toHaveLength(events.length);
  return received.map((event) => event.kind === "apply_complete" && event.kept === true);
}

test("does not mark a directory as kept if it was emptied after the plan", () => {
  const plan = fakePlan([buildChange("a", "delete", "not_empty")]);
  expect(collectKeptFlags(plan, false, completeEvent("a", "delete"))).toEqual([false]);
  expect(collectKeptFlags(plan, true, completeEvent("a", "delete"))).toEqual([true]);
});

test("marks a completed deletion as kept if the provider left the object on the host", () => {
  const plan = fakePlan([buildChange("a", "delete"), buildChange("b", "replace")]);
  expect(collectKeptFlags(plan, true, completeEvent("a", "delete"), completeEvent("b", "delete"))).toEqual([
    true,
    true,
  ]);
  expect(collectKeptFlags(plan, false, completeEvent("a", "delete"), completeEvent("b", "delete"))).toEqual([
    false,
    false,
  ]);
});

test("marks a deletion as kept if the plan keeps the object, regardless of the provider log", () => {
  expect(
    collectKeptFlags(fakePlan([buildChange("a", "delete", "shared")]), false, completeEvent("a", "delete")),
  ).toEqual([true]);
});

test("does not mark updates, creations or unplanned deletions as kept", () => {
  const plan = fakePlan([buildChange("a", "update"), buildChange("b", "replace")]);
  expect(
    collectKeptFlags(
      plan,
      true,
      completeEvent("a", "update"),
      completeEvent("b", "create"),
      completeEvent("other", "delete"),
    ),
  ).toEqual([false, false, false]);
});

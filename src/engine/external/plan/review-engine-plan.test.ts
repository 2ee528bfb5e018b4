import { expect, test } from "vitest";
import { providerSchema } from "../../../core/create-provider.ts";
import type { InstancePlanAction } from "../../../revision/plan-decision.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { nullValue, type Value } from "../../../values/value.ts";
import type { PlannedChange } from "../../plan.ts";
import { createProviderLog } from "../provider/provider-side-channel.ts";
import { fakeChange, fakePlan } from "../testing/changes.ts";
import { reviewEnginePlan } from "./review-engine-plan.ts";

const type = schemaType(providerSchema.resources.get("conn3x_file")!);
const file = (path: string, address = "192.0.2.1") => fromPlain({ path, id: path, ssh: { address } }, type);
const none = nullValue(type);
const change = (step: string, action: InstancePlanAction, before: Value, after: Value): PlannedChange => ({
  ...fakeChange("web", step, "web1", action),
  before,
  after,
});

async function planRetention(...changes: readonly PlannedChange[]) {
  const toKeep: string[] = [];
  const log = { ...createProviderLog(), keep: (of: string) => void toKeep.push(of) };
  const { plan } = await reviewEnginePlan(fakePlan(changes), log, { resources: new Map() });
  return {
    keeps: plan.changes.map(({ decision }) => decision.keeps),
    reported: plan.diagnostics.map(({ summary, address }) => [summary, address]),
    toKeep,
  };
}

test("keeps a deleted object and reports it if another address creates or still manages the same object", async () => {
  for (const action of ["create", "none"] as const)
    expect(
      await planRetention(
        change("old", "delete", file("/a"), none),
        change("young", action, none, file("/a")),
      ),
    ).toEqual({
      keeps: ["shared", undefined],
      reported: [["Object will not be deleted from the host", 'conn3x_file.web__old["web1"]']],
      toKeep: ["conn3x_file"],
    });
});

test("keeps the old object of a replacement if another address manages it", async () => {
  const { keeps } = await planRetention(
    change("moves", "replace", file("/a"), file("/b")),
    change("comes", "create", none, file("/a")),
  );
  expect(keeps).toEqual(["shared", undefined]);
});

test.each([
  ["a different path", file("/b")],
  ["a different host", file("/a", "192.0.2.2")],
])("treats an object with %s as a separate object", async (_, other) => {
  expect(
    (await planRetention(change("old", "delete", file("/a"), none), change("young", "create", none, other)))
      .keeps,
  ).toEqual([undefined, undefined]);
});

test("does not keep an object for its own replacement, or if both of its addresses are deleted", async () => {
  expect((await planRetention(change("one", "replace", file("/a"), file("/a")))).keeps).toEqual([undefined]);
  expect(
    (
      await planRetention(
        change("one", "delete", file("/a"), none),
        change("two", "delete", file("/a"), none),
      )
    ).keeps,
  ).toEqual([undefined, undefined]);
});

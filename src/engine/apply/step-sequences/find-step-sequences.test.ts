import { expect, test } from "vitest";
import { fromPlain } from "../../../values/plain-data.ts";
import { boolType, objectOf } from "../../../values/type.ts";
import type { LoadedResource } from "../../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../../plan/planned-instance.ts";
import { getStepFamily } from "./find-step-sequences.ts";

const step = {
  resource: { origin: { role: "step" } },
  lifecycle: { preconditions: [], postconditions: [] },
} as unknown as LoadedResource;

function onHost(host: string, skipped = false): PlannedInstance {
  const planned = fromPlain({ skipped }, objectOf({ skipped: boolType }));
  return {
    type: {},
    subject: { host },
    decision: {},
    config: planned,
    planned,
  } as unknown as PlannedInstance;
}

test("lets steps that start services share a sequence only if they change the same hosts", () => {
  const getFamily = (...instances: PlannedInstance[]) =>
    getStepFamily(() => ({ name: "services", startsServices: true }), step, instances);
  const onBoth = getFamily(onHost("db"), onHost("web"));
  expect(onBoth).toBeDefined();
  expect(getFamily(onHost("web"), onHost("db"), onHost("db"))).toBe(onBoth);
  expect(getFamily(onHost("web"))).not.toBe(onBoth);
  expect(getFamily(onHost("db", true), onHost("web"))).toBe(getFamily(onHost("web")));
});

test("lets other steps share a sequence whichever hosts they change", () => {
  expect(getStepFamily(() => ({ name: "files" }), step, [onHost("db")])).toBe("files");
});

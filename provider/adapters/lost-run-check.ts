/** @module Fails a direct plan that would lose the final run of a handler (rule C22). */
import { setTimeout as sleep } from "node:timers/promises";
import { createLostRunCheck, type Provider } from "../../src/core/index.ts";
import { createListedHostCheck } from "../../src/host/login/index.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { detectDestroy, isApplyingFile } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

const quietMilliseconds = 1500;

/** Wraps a provider. A read can take long, so the engine only counts as finished while no request is running. */
export function withLostRunCheck(provider: Provider): Provider {
  let [running, lastEnd] = [0, 0];
  const track = <T>(response: Promise<T>): Promise<T> => {
    running++;
    return response.finally(() => ([running, lastEnd] = [running - 1, performance.now()]));
  };
  const waitForOtherPlans = async (): Promise<void> => {
    while (running > 0 || performance.now() - lastEnd < quietMilliseconds) await sleep(100);
  };
  const tracked: Provider = {
    ...provider,
    readResource: (request) => track(provider.readResource(request)),
    planResource: (request) => track(provider.planResource(request)),
  };
  return withPlanCheck(tracked, isApplyingFile, (config) => {
    const isHostListed = createListedHostCheck(getFields(config)?.get("circuit_hosts"));
    const check = createLostRunCheck(waitForOtherPlans, isHostListed);
    const unnamed = { marks: [], subject: { address: "" }, resource: "" };
    return async ({ type, decision, prior: before, planned: after }) =>
      detectDestroy() ? undefined : (await check({ ...unnamed, type, decision, before, after }))[0];
  });
}

/** @module Fails a direct plan that would lose the final run of a handler (rule C22). */
import { setTimeout as sleep } from "node:timers/promises";
import { createLostRunCheck, type Provider } from "../../src/core/index.ts";
import { hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { createListedHostCheck } from "../../src/host/login/index.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { detectDestroy } from "./engine-command.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";

const quietMilliseconds = 1500;

/** Wraps a provider. A read can take long, so the engine only counts as finished while no request is running. */
export function withLostRunCheck(provider: Provider): Provider {
  let [running, lastEnd] = [0, 0];
  let check: ReturnType<typeof createLostRunCheck> | undefined;
  const track = <T>(response: Promise<T>): Promise<T> => {
    running++;
    return response.finally(() => ([running, lastEnd] = [running - 1, performance.now()]));
  };
  const waitForOtherPlans = async (): Promise<void> => {
    while (running > 0 || performance.now() - lastEnd < quietMilliseconds) await sleep(100);
  };
  const tracked: Provider = {
    ...provider,
    configure(config) {
      const isHostListed = createListedHostCheck(getFields(config)?.get("circuit_hosts"));
      check = createLostRunCheck(waitForOtherPlans, isHostListed);
      return provider.configure(config);
    },
    readResource: (request) => track(provider.readResource(request)),
    planResource: (request) => track(provider.planResource(request)),
  };
  return withPlanDiagnostics(tracked, ({ type, prior }, { decision, planned, diagnostics }, isApplying) => {
    if (isApplying || check === undefined || hasErrors(diagnostics) || detectDestroy()) return [];
    return check({
      type,
      decision,
      before: prior,
      after: planned,
      marks: [],
      subject: { address: "" },
      resource: "",
    });
  });
}

/** @module Fails a direct plan that would lose the final run of a handler (rule C22). */
import { createLostRunCheck, type Provider, RequestTracker } from "../../src/core/index.ts";
import { createListedHostCheck } from "../../src/host/login/index.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { detectDestroy, isApplyingFile } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

/** Wraps a provider. The check waits for a pause in its reads and plans, because a later plan may prevent the error. */
export function withLostRunCheck(provider: Provider): Provider {
  const requests = new RequestTracker();
  const tracked: Provider = {
    ...provider,
    readResource: (request) => requests.track(provider.readResource(request)),
    planResource: (request) => requests.track(provider.planResource(request)),
  };
  return withPlanCheck(tracked, isApplyingFile, (config) => {
    const isHostListed = createListedHostCheck(getFields(config)?.get("circuit_hosts"));
    const check = createLostRunCheck(() => requests.waitForPause(), isHostListed);
    const unnamed = { marks: [], subject: { address: "" }, resource: "" };
    return async ({ type, decision, prior: before, planned: after }) => {
      if (detectDestroy()) return undefined;
      const errors = await check({ ...unnamed, type, decision, before, after });
      return errors[0];
    };
  });
}

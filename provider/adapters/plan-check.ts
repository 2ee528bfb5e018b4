/** @module Lets an adapter refuse a plan because of the changes that it has seen so far. */
import { isLiveReadType, type PlanRequest, type PlanResponse, type Provider } from "../../src/core/index.ts";
import { type Diagnostic, hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { getSshBlock } from "../../src/host/login/index.ts";
import { isUpToDate } from "../../src/revision/forecast.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, getStringAt } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { readApplying } from "./engine-command.ts";

/** An instance that the engine has planned. */
export interface ObservedPlan extends PlanRequest, PlanResponse {
  /** The planned object, or the stored one for a deletion. */
  readonly object: Value;
  readonly ssh: Value | undefined;
  /** Whether the apply may change the host, as opposed to only the state. */
  readonly changesHost: boolean;
}

export type PlanCheck = (plan: ObservedPlan) => Diagnostic | undefined | Promise<Diagnostic | undefined>;

/**
 * Wraps a provider so that each planned instance gets the error that a check returns. The apply plans each change again
 * and is not checked, because an error would then leave hosts half-changed.
 *
 * @param createCheck is called with the provider's configuration at the start of each plan
 * @param isApplyingFile whether the engine is applying a saved plan, for a configuration without the `applying` setting
 */
export function withPlanCheck(
  provider: Provider,
  isApplyingFile: () => boolean,
  createCheck: (config: Value) => PlanCheck,
): Provider {
  let check: PlanCheck | undefined;
  let isApplying = false;
  return {
    ...provider,
    configure(config, ...rest) {
      check = createCheck(config);
      isApplying = readApplying(config) ?? isApplyingFile();
      return provider.configure(config, ...rest);
    },
    applyResource(request) {
      isApplying = true;
      return provider.applyResource(request);
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      if (hasErrors(response.diagnostics)) return response;
      const object = isNull(response.planned) ? request.prior : response.planned;
      const changesHost = mayChangeHost(request, response);
      const error = await check?.({ ...request, ...response, object, ssh: getSshBlock(object), changesHost });
      if (error === undefined || check === undefined || isApplying) return response;
      // One instance is enough to fail the plan.
      check = undefined;
      return { ...response, diagnostics: [...response.diagnostics, error] };
    },
  };
}

/** Checks whether the apply of a planned change may change the host, as opposed to only the state. */
export function mayChangeHost({ type, prior }: PlanRequest, { decision, planned }: PlanResponse): boolean {
  if (decision.action === "none" || isLiveReadType(type) || isUpToDate(decision)) return false;
  if ([prior, planned].every((object) => isNull(object) || isSkipped(object))) return false;
  // A handler has no `on_remove`, because it leaves no object to delete.
  if (isNull(planned) || isSkipped(planned))
    return decision.keeps === undefined && getFields(prior)!.has("on_remove");
  if (decision.action !== "update") return true;
  const revision = getStringAt(planned, at("revision"));
  return revision === undefined || revision !== getStringAt(prior, at("revision"));
}

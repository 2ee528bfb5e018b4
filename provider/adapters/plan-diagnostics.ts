/** @module Adds warnings to the plan that the user reviews. */
import type { PlanResponse, Provider } from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";

/**
 * Wraps a provider so that each planned instance gets the warning that `findWarning` returns, if any. The apply plans each
 * instance again, so no warnings are added once it has begun.
 */
export function withPlanWarnings(
  provider: Provider,
  findWarning: (
    request: Parameters<Provider["planResource"]>[0],
    response: PlanResponse,
  ) => Diagnostic | undefined,
): Provider {
  let isApplying = false;
  return {
    ...provider,
    applyResource(request) {
      isApplying = true;
      return provider.applyResource(request);
    },
    async planResource(request) {
      const response = await provider.planResource(request);
      const warning = isApplying ? undefined : findWarning(request, response);
      return warning ? { ...response, diagnostics: [...response.diagnostics, warning] } : response;
    },
  };
}

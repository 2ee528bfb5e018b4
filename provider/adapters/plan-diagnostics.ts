/** @module Adds diagnostics to planned changes, which is the only way to show more information in an engine's plan. */
import type { PlanRequest, PlanResponse, Provider } from "../../src/core/index.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";

/**
 * Wraps a provider so that each planned instance gets the diagnostics that `check` returns. The apply plans each instance
 * again, so `isApplying` reports whether the first change has been requested.
 */
export function withPlanDiagnostics(
  provider: Provider,
  check: (
    request: PlanRequest,
    response: PlanResponse,
    isApplying: boolean,
  ) => readonly Diagnostic[] | Promise<readonly Diagnostic[]>,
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
      const added = maskDiagnostics(provider, await check(request, response, isApplying));
      return added.length === 0
        ? response
        : { ...response, diagnostics: [...response.diagnostics, ...added] };
    },
  };
}

/** Masks the private content that a provider has seen in diagnostics that its core has not written. */
export function maskDiagnostics(provider: Provider, diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const mask = (text: string): string => provider.privateFiles?.maskText(text) ?? text;
  return diagnostics.map((one) => ({ ...one, summary: mask(one.summary), detail: mask(one.detail) }));
}

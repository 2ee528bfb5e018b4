/** @module Test helpers that plan an inline configuration without connecting to hosts. */
import { expect } from "vitest";
import { createProvider } from "../../core/index.ts";
import { buildStaticPlan, type Plan } from "../../engine/index.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { AnalyzerInputBuilder } from "../input/analyzer-input.ts";
import { compileText } from "./lint-text.ts";

/**
 * Returns a plan that creates every resource in the configuration. The optional `edit` function can modify the plan.
 */
export function planText(text: string, edit = (plan: Plan) => plan) {
  const source = compileText(text);
  const { plan, diagnostics } = buildStaticPlan({
    ...source,
    provider: createProvider({ sessions: createSessionPool() }),
  });
  expect(
    [...source.diagnostics, ...diagnostics]
      .filter(({ severity }) => severity === "error")
      .map(({ detail }) => detail),
  ).toEqual([]);
  return edit(plan);
}

export function buildTestDeployment(text: string, edit?: (plan: Plan) => Plan) {
  const plan = planText(text, edit);
  return new AnalyzerInputBuilder(compileText(text), plan).buildDeployment(plan);
}

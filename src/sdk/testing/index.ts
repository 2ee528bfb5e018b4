/**
 * @module `conn3x/kind/testing`: a ready-made vitest suite that tests the lifecycle of custom resource types.
 *
 * @example
 * defineLifecycleTests(useDemoHost(), [{ type: "conn3x_motd_part", settings: () => ({ name: "a", text: "hello" }), …
 * }], kinds);
 */
import { createProvider } from "../../core/index.ts";
import { addKind } from "../../resources/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import type { ContractHost } from "./fixture.ts";
import { toContractProvider } from "./engine-simulator.ts";
import type { LifecycleCase } from "./lifecycle-case.ts";
import { defineContractTests as suite } from "./lifecycle.ts";

export {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../resources/framework/step-lifecycle.ts";
export { type DemoTestHostOptions, useDemoHost } from "./demo-test-host.ts";
export type { ContractHost } from "./fixture.ts";
export type { LifecycleCase } from "./lifecycle-case.ts";

/**
 * Defines vitest tests that take each test object through its lifecycle: create, no-op plan, drift, repair, update,
 * replace and delete. The tests also cover unknown values and unreachable hosts. Every response is checked against the
 * rules that OpenTofu Core enforces.
 *
 * @param getHost returns the test host. Use {@link useDemoHost} for an in-process host, or supply a real one.
 * @param cases one or more test cases for each resource type
 * @param customKinds the custom resource types to register and test
 */
export function defineLifecycleTests(
  getHost: () => ContractHost,
  cases: readonly LifecycleCase[],
  customKinds: readonly Kind[],
): void {
  for (const kind of customKinds) addKind(kind);
  suite(getHost, cases, {
    open: () => toContractProvider(createProvider({ sessions: createSessionPool(), engine: "standalone" })),
  });
}

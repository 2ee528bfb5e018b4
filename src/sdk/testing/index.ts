/**
 * @module `conn3x/kind/testing`: the contract test suite for custom kinds. It requires vitest.
 *
 * @example
 * defineLifecycleTests(useDemoHost(), [{ type: "conn3x_motd_part", settings: () => ({ name: "a", text: "hello" }), …
 * }], kinds);
 */
import { createProvider } from "../../core/index.ts";
import { addKind } from "../../resources/index.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import type { Stage } from "./fixture.ts";
import { inProcess } from "./harness.ts";
import type { LifeCase } from "./life-case.ts";
import { lifecycleSuite as suite } from "./lifecycle.ts";

export { type DemoStageOptions, demoStage } from "./demo-stage.ts";
export type { Stage } from "./fixture.ts";
export type { LifeCase } from "./life-case.ts";

/**
 * Defines vitest tests that take each test object through its lifecycle: create, no-op plan, drift, repair, update,
 * replace and delete. The tests also cover unknown values and unreachable hosts. Every response is checked against the
 * rules that OpenTofu Core enforces.
 *
 * @param getHost returns the test host. Use {@link useDemoHost} for an in-process host, or supply a real one.
 * @param cases one or more test cases for each kind
 * @param customKinds the kinds to register and test
 */
export function lifecycleSuite(stage: () => Stage, cases: readonly LifeCase[], own: readonly Kind[]): void {
  for (const kind of own) addKind(kind);
  suite(stage, cases, () => inProcess(createProvider({ sessions: createSessionPool() })));
}

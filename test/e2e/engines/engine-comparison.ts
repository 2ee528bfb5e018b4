/**
 * @module Compares the engines on real hosts. They run the same scenario, either separately or alternating on one
 * state. Plans, hosts and states must match the embedded engine's after every phase.
 */
import { beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { type ConfigurationRenderer, type PhaseResult, phases, runScenario } from "./long-scenario.ts";

/**
 * Defines the tests that compare the external engines with the embedded one.
 * @param how whether each engine runs the whole scenario, or the engines alternate on one state
 * @param render renders the configuration files; the default uses no modules
 */
export function describeEngines(
  name: string,
  how: "each" | "in turns",
  render?: ConfigurationRenderer,
): void {
  describeLab(name, () => {
    const lab = labHosts(2);
    const engines = findEngines();
    let embedded: readonly PhaseResult[];
    beforeAll(async () => {
      embedded = await runScenario(lab, () => [], render);
    }, 300_000);
    const reset = () => Promise.all(lab.hosts.map((host) => host.reset()));

    test("the embedded engine exits with the expected status in each phase", () => {
      const statuses = embedded.map(({ chapter, planStatus, applyStatus }) => [
        chapter,
        planStatus,
        applyStatus,
      ]);
      expect(statuses).toEqual([
        ["create", 2, 0],
        ["nothing to do", 0, 0],
        ["an edit for one host", 2, 0],
        ["drift is reverted and triggers the handler", 2, 0],
        ["deleted files are recreated", 2, 0],
        ["for_each keys are added and removed", 2, 0],
        ["a host is unreachable", 2, undefined],
        ["a step fails", 2, 1],
        ["a handler fails", 2, 1],
        ["the failed handler is still pending", 2, 1],
        ["the pending handler succeeds", 2, 0],
        ["a host is removed", 2, 0],
        ["destroy", 2, 0],
      ]);
    });

    for (const { name, version, program } of how === "each" ? engines : []) {
      test(`${name} ${version} has the same plans, hosts and states`, { timeout: 300_000 }, async () => {
        await reset();
        const other = await runScenario(lab, () => [`-engine=${program}`], render);
        for (const [index, record] of embedded.entries()) expect(other[index]).toEqual(record);
      });
    }

    test.skipIf(engines.length === 0 || how === "each")(
      "produces the same results when the engines alternate on one state",
      { timeout: 300_000 },
      async () => {
        await reset();
        const options = [[], ...engines.map(({ program }) => [`-engine=${program}`])];
        const turns = await runScenario(lab, (chapter) => options[chapter % options.length]!, render);
        for (const [index, record] of embedded.entries()) expect(turns[index]).toEqual(record);
        expect(phases.length).toBeGreaterThan(options.length);
      },
    );
  });
}

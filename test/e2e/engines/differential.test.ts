/**
 * Compares the engines on real hosts, with a configuration that uses modules. While they alternate on one state, plans,
 * hosts and states must match the embedded engine's after every phase.
 */
import { beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { type PhaseResult, phases, runScenario } from "./long-scenario.ts";

describeLab("engines", () => {
  const lab = labHosts(2);
  const engines = findEngines();
  let embedded: readonly PhaseResult[];
  beforeAll(async () => {
    embedded = await runScenario(lab, () => []);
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

  test.skipIf(engines.length === 0)(
    "produces the same results when the engines alternate on one state",
    { timeout: 300_000 },
    async () => {
      await reset();
      const options = [[], ...engines.map(({ program }) => [`-engine=${program}`])];
      const turns = await runScenario(lab, (chapter) => options[chapter % options.length]!);
      // Only external engines delete a handler before the steps start, so a failed apply leaves another state (rule C17).
      const toComparable = (record: (typeof embedded)[number]) =>
        record.applyStatus === 1 ? { ...record, state: undefined } : record;
      for (const [index, record] of embedded.entries())
        expect(toComparable(turns[index]!)).toEqual(toComparable(record));
      expect(phases.length).toBeGreaterThan(options.length);
    },
  );
});

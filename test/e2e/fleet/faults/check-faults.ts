/**
 * @module Injects faults into applies on real workers, with Temporal, a backend and lab hosts. A case fixes the fault and
 * its point, but not the timing of the processes, so the details of a violation are kept in a temporary directory.
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { ReservedHosts } from "../../../support/lab/for-tests.ts";
import { startFleetServers } from "../worker-fixture.ts";
import { FaultLane, type FaultResult } from "./fault-lane.ts";
import { FaultSite } from "./fault-site.ts";
import type { FaultCase } from "./faults.ts";

function printResult({ details, violations, ...result }: FaultResult): void {
  process.stdout.write(`${JSON.stringify(result)}\n`);
  if (violations.length === 0) return;
  const path = join(mkdtempSync(join(tmpdir(), "conn3x-fault-run-")), "details");
  writeFileSync(path, details);
  process.stdout.write(`${[...violations, `See ${path}`].map((line) => `  ${line}\n`).join("")}`);
}

function printTable(results: readonly FaultResult[]): void {
  const rows = [...new Set(results.map(({ fault }) => fault))].sort().map((fault) => {
    const own = results.filter((result) => result.fault === fault);
    const hits = own.filter(({ hit }) => hit !== undefined);
    const finished = hits.filter(({ isFinished }) => isFinished).length;
    const violations = own.flatMap((result) => result.violations).length;
    return [fault, hits.length, finished, hits.length - finished, own.length - hits.length, violations];
  });
  for (const [name, ...cells] of [["FAULT", "RUNS", "FINISHED", "STOPPED", "MISSED", "VIOLATIONS"], ...rows])
    process.stdout.write(
      `${String(name).padEnd(20)}${cells.map((one) => String(one).padStart(12)).join("")}\n`,
    );
}

/** Runs the cases on `lanes` concurrent fleets, and asserts that every fault hits a run and violates no guarantee. */
export async function checkFaults(
  lab: ReservedHosts<4>,
  cases: readonly FaultCase[],
  lanes: number,
  createBackend?: () => Promise<string>,
): Promise<void> {
  const pending = [...cases];
  const results: FaultResult[] = [];
  const runLane = async (_: unknown, index: number): Promise<void> => {
    const servers = await startFleetServers();
    onTestFinished(servers.close);
    const site = new FaultSite(lab, randomBytes(4).toString("hex"), index % 2 === 0 ? "host" : "step");
    const lane = await FaultLane.start(servers, site, await createBackend?.());
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      const result = await lane.run(next);
      results.push(result);
      printResult(result);
      // A violation may have left the hosts or the state in any condition.
      if (result.violations.length > 0 && pending.length > 0) return runLane(_, index);
      if (result.hit === undefined)
        pending.unshift({ ...next, position: next.position * 0.9, offset: next.offset / 2 });
    }
  };
  await Promise.all(Array.from({ length: lanes }, runLane));
  printTable(results);
  expect(results.flatMap(({ fault, violations }) => violations.map((one) => `${fault}: ${one}`))).toEqual([]);
  expect(results.filter(({ hit }) => hit !== undefined)).toHaveLength(cases.length);
}

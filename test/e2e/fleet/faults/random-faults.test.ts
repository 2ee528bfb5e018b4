/**
 * Injects faults into applies on real workers, with Temporal, a backend and lab hosts. `CONN3X_TEST_SEED` selects other
 * points, and `CONN3X_FAULT_RUNS` and `CONN3X_FAULT_LANES` set the size of the long test. The seed fixes the faults and
 * their points, but not the timing of the processes, so the details of a violation are kept in a temporary directory.
 */
import { randomBytes } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../../engines/programs.ts";
import { s3Keys, startS3Server } from "../../../engines/s3-server.ts";
import { describeLab, labHosts } from "../../../support/lab/for-tests.ts";
import { hasFleetServers, startFleetServers } from "../worker-fixture.ts";
import { FaultLane, type FaultResult } from "./fault-lane.ts";
import { FaultSite } from "./fault-site.ts";
import { type FaultCase, generateCases } from "./faults.ts";

const seed = Number(process.env.CONN3X_TEST_SEED ?? 1);
const runCount = Number(process.env.CONN3X_FAULT_RUNS ?? 100);
const laneCount = Number(process.env.CONN3X_FAULT_LANES ?? 8);
const weed = findTestProgram("weed");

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

describeLab("a fleet", () => {
  describe.skipIf(!hasFleetServers)("keeps its guarantees", () => {
    const lab = labHosts(4);

    async function check(cases: readonly FaultCase[], lanes: number, createBackend?: () => Promise<string>) {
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
      expect(results.flatMap(({ fault, violations }) => violations.map((one) => `${fault}: ${one}`))).toEqual(
        [],
      );
      expect(results.filter(({ hit }) => hit !== undefined)).toHaveLength(cases.length);
    }

    test("in a sample of faults", { timeout: 400_000 }, () =>
      check(
        [
          { fault: "kill worker", trigger: "slow command", position: 0.2, offset: 0.5, length: 0 },
          { fault: "pause worker", trigger: "activity", position: 0.4, offset: 0.5, length: 0.2 },
          { fault: "restart PostgreSQL", trigger: "command", position: 0.4, offset: 0.5, length: 0.4 },
          { fault: "kill client", trigger: "activity", position: 0.5, offset: 0, length: 0 },
        ],
        3,
      ),
    );

    test("in random faults", { timeout: 3_600_000 }, () => check(generateCases(runCount, seed), laneCount));

    test.skipIf(weed === undefined)("with the s3 backend", { timeout: 900_000 }, async () => {
      const server = await startS3Server(weed!);
      onTestFinished(server.close);
      const createBackend = async () =>
        `backend "s3" {\n${(await server.createBucket()).block}\nsecret_key = "${s3Keys.secret_key}"\n}`;
      await check(generateCases(4, seed, ["kill worker", "pause worker"]), 2, createBackend);
    });
  });
});

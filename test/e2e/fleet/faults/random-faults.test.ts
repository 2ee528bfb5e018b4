/** Injects each fault at a random point. `CONN3X_FAULT_RUNS` and `CONN3X_FAULT_LANES` set the size of the test. */
import { describe, test } from "vitest";
import { describeLab, labHosts } from "../../../support/lab/for-tests.ts";
import { testSeed } from "../../../support/seed.ts";
import { hasFleetServers } from "../worker-fixture.ts";
import { checkFaults } from "./check-faults.ts";
import { faults, generateCases } from "./faults.ts";

const runCount = Number(process.env.CONN3X_FAULT_RUNS ?? Object.keys(faults).length);
const laneCount = Number(process.env.CONN3X_FAULT_LANES ?? 4);

describeLab("a fleet", () => {
  describe.skipIf(!hasFleetServers)("keeps its guarantees", () => {
    const lab = labHosts(4);

    test("in random faults", { timeout: 3_600_000 }, () =>
      checkFaults(lab, generateCases(runCount, testSeed), laneCount),
    );
  });
});

/** Injects four faults at fixed points of an apply. */
import { describe, test } from "vitest";
import { describeLab, labHosts } from "../../../support/lab/for-tests.ts";
import { hasFleetServers } from "../worker-fixture.ts";
import { checkFaults } from "./check-faults.ts";

describeLab("a fleet", () => {
  describe.skipIf(!hasFleetServers)("keeps its guarantees", () => {
    const lab = labHosts(4);

    test("in a sample of faults", { timeout: 400_000 }, () =>
      checkFaults(
        lab,
        [
          { fault: "kill worker", trigger: "slow command", position: 0.2, offset: 0.5, length: 0 },
          { fault: "pause worker", trigger: "activity", position: 0.4, offset: 0.5, length: 0.2 },
          { fault: "restart PostgreSQL", trigger: "command", position: 0.4, offset: 0.5, length: 0.4 },
          { fault: "kill client", trigger: "activity", position: 0.5, offset: 0, length: 0 },
        ],
        3,
      ),
    );
  });
});

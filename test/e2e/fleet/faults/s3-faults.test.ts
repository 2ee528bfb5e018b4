/** Kills and pauses a worker whose state is in S3. */
import { describe, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../../engines/programs.ts";
import { s3Keys, startS3Server } from "../../../engines/s3-server.ts";
import { describeLab, labHosts } from "../../../support/lab/for-tests.ts";
import { testSeed } from "../../../support/seed.ts";
import { hasFleetServers } from "../worker-fixture.ts";
import { checkFaults } from "./check-faults.ts";
import { generateCases } from "./faults.ts";

const weed = findTestProgram("weed");

describeLab("a fleet", () => {
  describe.skipIf(!hasFleetServers)("keeps its guarantees", () => {
    const lab = labHosts(4);

    test.skipIf(weed === undefined)("with the s3 backend", { timeout: 900_000 }, async () => {
      const server = await startS3Server(weed!);
      onTestFinished(server.close);
      const createBackend = async () =>
        `backend "s3" {\n${(await server.createBucket()).block}\nsecret_key = "${s3Keys.secret_key}"\n}`;
      await checkFaults(lab, generateCases(2, testSeed, ["kill worker", "pause worker"]), 2, createBackend);
    });
  });
});

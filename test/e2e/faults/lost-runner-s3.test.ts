/** Tests rule C17 with the `s3` backend. */
import { beforeAll, describe } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { type S3Server, s3Keys, startS3Server } from "../../engines/s3-server.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createLostRunnerSuite } from "./lost-runner-suite.ts";

const weed = findTestProgram("weed");

describeLab("runners that lose their disks", () => {
  const { defineKillTests } = createLostRunnerSuite();

  describe.skipIf(weed === undefined)("s3", () => {
    let server: S3Server;
    beforeAll(async () => {
      server = await startS3Server(weed!);
      return server.close;
    }, 120_000);

    defineKillTests(async () => {
      const { block } = await server.createBucket();
      return { settings: `backend "s3" {\n${block}\nsecret_key = "${s3Keys.secret_key}"\n}`, env: {} };
    });
  });
});

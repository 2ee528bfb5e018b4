/** Tests rule C17 with the `pg` backend. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { bundleProgram } from "../../support/program.ts";
import { findRemainingObjects, type SharedState } from "./lost-runner.ts";
import { createLostRunnerSuite, longTest, midway, tofu } from "./lost-runner-suite.ts";

const postgres = findPostgres();

describeLab("runners that lose their disks", () => {
  const { lab, openRunners, runKills, defineKillTests } = createLostRunnerSuite();

  describe.skipIf(postgres === undefined)("pg", () => {
    let server: PostgresServer;
    let client: Client;
    let stateCount = 0;
    beforeAll(async () => {
      server = await startPostgres(postgres!);
      client = new Client(server.connection);
      await client.connect();
      return () => client.end().finally(server.close);
    }, 60_000);
    const createState = async (more = ""): Promise<SharedState> => ({
      settings: `backend "pg" {\nschema_name = "state${++stateCount}"\n${more}\n}`,
      env: { PG_CONN_STR: server.connection },
    });

    defineKillTests(createState);

    test("repeat commands and leave objects behind if the journal is local", longTest, async () => {
      const state = await createState("skip_table_creation = true");
      await client.query(`CREATE SCHEMA state${stateCount};
        CREATE TABLE state${stateCount}.states (id bigserial PRIMARY KEY, name text UNIQUE, data text)`);
      const faults = await runKills(state, 3, () => midway);
      expect(faults).toContainEqual(expect.stringContaining("repeated first"));
      expect(faults).toContainEqual(expect.stringContaining("kept /srv/lost-runner/files/a"));
    });

    test.skipIf(tofu === undefined)("discard a journal after a plain engine has run", longTest, async () => {
      const state = await createState();
      const runners = openRunners(state);
      await runners.replace("discarded");
      await runners.applyAndKill(midway);
      const cwd = mkdtempSync(join(tmpdir(), "conn3x-plain-"));
      onTestFinished(() => rmSync(cwd, { recursive: true }));
      const program = await bundleProgram();
      writeFileSync(join(cwd, "main.tf"), `terraform {\n${state.settings}\n}\noutput "a" {\nvalue = 1\n}\n`);
      for (const args of [["init"], ["apply", "-auto-approve"]])
        expect(
          await program.spawn(tofu!.program, args, { cwd, env: { ...state.env, CHECKPOINT_DISABLE: "1" } }),
        ).toMatchObject({ status: 0 });
      await runners.replace("discarded");
      expect((await runners.run("plan")).stderr).toMatch(/conn3x\s+state\s+discard-journal/);
      expect(await runners.succeed("state", "discard-journal")).toMatch(
        /^Discarded the journal of postgres:/,
      );
      await runners.succeed("apply", "-auto-approve", "-adopt");
      for (const host of lab.hosts) await findRemainingObjects(host);
    });
  });
});

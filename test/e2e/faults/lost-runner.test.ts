/**
 * Kills applies, and continues each from an empty directory. The journal in the backend must ensure that no handler is
 * lost, no reported command is repeated, and a destroy removes every created object.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import {
  createRunners,
  findRemainingObjects,
  findWrongRuns,
  type KillMoment,
  type SharedState,
} from "./lost-runner.ts";

const lab = labHosts(2);
const parent = mkdtempSync(join(tmpdir(), "conn3x-lost-runner-"));
let program: Program;
let stateCount = 0;
afterAll(() => rmSync(parent, { recursive: true, force: true }));

/** The number of steps and handlers on both hosts. */
const instanceCount = 16;

/** Alternates between kills directly after a completion, shortly after a start, and at a random time. */
function chooseMoment(kill: number, duration: number): KillMoment {
  const count = 1 + ((kill * 7 + 9) % instanceCount);
  if (kill % 4 === 0)
    return { after: /^apply_complete$/, count: 1 + (((kill / 4) * 7 + 9) % instanceCount), delay: 0 };
  if (kill % 4 === 1) return { after: /^apply_start$/, count, delay: Math.random() * 20 };
  return { after: /^apply_start$/, count: 1, delay: 1 + Math.random() * duration };
}

const openRunners = (state: SharedState) =>
  createRunners({ program, lab: lab.lab, hosts: lab.hosts, state, parent });

/**
 * Repeats three rounds until enough applies have been killed: a first apply that is continued, an update that is
 * continued and then destroyed, and a first apply that is destroyed directly.
 *
 * @returns the faults that the hosts show
 */
async function runKills(
  state: SharedState,
  kills: number,
  choose: typeof chooseMoment = chooseMoment,
): Promise<readonly string[]> {
  const runners = openRunners(state);
  const faults: string[] = [];
  const prefix = `state${stateCount}`;
  const destroy = async (): Promise<void> => {
    await runners.recover("destroy", "-auto-approve");
    for (const host of lab.hosts) faults.push(...(await findRemainingObjects(host)));
  };
  await runners.replace(prefix);
  let { duration } = await runners.applyAndKill(undefined);
  await destroy();
  for (let round = 0, killed = 0; killed < kills || round % 3 !== 0; round++) {
    const version = `${prefix}-round${round}`;
    runners.checkOut(version);
    const apply = await runners.applyAndKill(choose(round, duration));
    if (apply.wasKilled) killed++;
    else duration = apply.duration;
    await runners.replace(version);
    if (round % 3 !== 2) {
      await runners.recover("apply", "-auto-approve");
      for (const host of lab.hosts) faults.push(...(await findWrongRuns(host, version, apply)));
    }
    if (round % 3 !== 0) await destroy();
  }
  return faults;
}

const longTest = { tags: ["exhaustive"], timeout: 3_600_000 };
const postgres = findPostgres();

describeLab("runners that lose their disks", () => {
  beforeAll(async () => {
    program = await bundleProgram();
  }, 300_000);

  describe.skipIf(postgres === undefined)("pg", () => {
    let server: PostgresServer;
    beforeAll(async () => {
      server = await startPostgres(postgres!);
      return server.close;
    }, 60_000);
    const createState = (): SharedState => ({
      settings: `backend "pg" {\nschema_name = "state${++stateCount}"\n}`,
      env: { PG_CONN_STR: server.connection },
    });

    test("recover from 3 kills", { timeout: 300_000 }, async () => {
      expect(await runKills(createState(), 3)).toEqual([]);
    });

    test("recover from 100 kills", longTest, async () => {
      expect(await runKills(createState(), 100)).toEqual([]);
    });

    test("repeat commands and leave objects behind if the journal is local", longTest, async () => {
      const { env } = createState();
      const skips = "skip_table_creation = true";
      const state = { settings: `backend "pg" {\nschema_name = "state${stateCount}"\n${skips}\n}`, env };
      const client = new Client(server.connection);
      await client.connect();
      await client.query(`CREATE SCHEMA state${stateCount};
        CREATE TABLE state${stateCount}.states (id bigserial PRIMARY KEY, name text UNIQUE, data text)`);
      await client.end();
      const faults = await runKills(state, 3, () => ({ after: /^apply_complete$/, count: 12, delay: 0 }));
      expect(faults).toContainEqual(expect.stringContaining("repeated first"));
      expect(faults).toContainEqual(expect.stringContaining("kept /srv/lost-runner/files/a"));
    });
  });
});

/**
 * Kills applies, and continues each from an empty directory. The journal in the backend must ensure that no handler is
 * lost, no reported command is repeated, and a destroy removes every created object.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { findEngines } from "../../engines/engine.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { type S3Server, s3Keys, startS3Server } from "../../engines/s3-server.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { drawFraction } from "./draw-fraction.ts";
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
  if (kill % 4 === 1) return { after: /^apply_start$/, count, delay: drawFraction(kill) * 20 };
  return { after: /^apply_start$/, count: 1, delay: 1 + drawFraction(kill) * duration };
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

/** It uses the fewest iterations that are allowed, because each of the many runs derives a key. */
const encryption = `encryption {
key_provider "pbkdf2" "test" {\npassphrase = "a passphrase for the test"\niterations = 200000\n}
method "aes_gcm" "test" {\nkeys = key_provider.pbkdf2.test\n}
state {\nmethod = method.aes_gcm.test\nenforced = true\n}
}`;

const longTest = { timeout: 3_600_000 };
const [tofu] = findEngines();

/** The moment at which each host has completed some commands, but not the handler. */
const midway: KillMoment = { after: /^apply_complete$/, count: 12, delay: 0 };

function defineKillTests(createState: () => Promise<SharedState>): void {
  const createEncryptedState = async (): Promise<SharedState> => {
    const { settings, env } = await createState();
    return { settings: `${settings}\n${encryption}`, env };
  };

  test("recover from 3 kills", { timeout: 300_000 }, async () => {
    expect(await runKills(await createState(), 3)).toEqual([]);
  });

  test("recover from 6 kills with an encrypted state", longTest, async () => {
    expect(await runKills(await createEncryptedState(), 6)).toEqual([]);
  });

  test.skipIf(tofu === undefined)("recover with an external engine", longTest, async () => {
    const runners = openRunners(await (tofu!.name === "tofu" ? createEncryptedState() : createState()));
    const engine = `-engine=${tofu!.program}`;
    const version = `external${stateCount}`;
    await runners.replace(version);
    const apply = await runners.applyAndKill(midway);
    await runners.replace(version);
    expect(await runners.succeed("state", "list")).toContain('conn3x_command.web__first["web1"]');
    await runners.replace(version, engine);
    await runners.recover("apply", "-auto-approve", engine);
    for (const host of lab.hosts) expect(await findWrongRuns(host, version, apply)).toEqual([]);
    await runners.succeed("destroy", "-auto-approve", engine);
    for (const host of lab.hosts) await findRemainingObjects(host);
  });
}

const postgres = findPostgres();
const weed = findTestProgram("weed");

describeLab("runners that lose their disks", () => {
  beforeAll(async () => {
    program = await bundleProgram();
  }, 300_000);

  describe.skipIf(postgres === undefined)("pg", () => {
    let server: PostgresServer;
    let client: Client;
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
      const cwd = mkdtempSync(join(parent, "plain-"));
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
      await runners.succeed("apply", "-auto-approve");
      for (const host of lab.hosts) await findRemainingObjects(host);
    });
  });

  describe.skipIf(weed === undefined)("s3", () => {
    let server: S3Server;
    beforeAll(async () => {
      server = await startS3Server(weed!);
      return server.close;
    }, 120_000);

    defineKillTests(async () => {
      stateCount++;
      const { block } = await server.createBucket();
      return { settings: `backend "s3" {\n${block}\nsecret_key = "${s3Keys.secret_key}"\n}`, env: {} };
    });
  });
});

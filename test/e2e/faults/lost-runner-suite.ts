/**
 * @module Kills applies, and continues each from an empty directory. The journal in the backend must ensure that no handler is
 * lost, no reported command is repeated, and a destroy removes every created object.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { drawFraction } from "./draw-fraction.ts";
import {
  createRunners,
  findRemainingObjects,
  findWrongRuns,
  type KillMoment,
  type SharedState,
} from "./lost-runner.ts";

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

/** It uses the fewest iterations that are allowed, because each of the many runs derives a key. */
const encryption = `encryption {
key_provider "pbkdf2" "test" {\npassphrase = "a passphrase for the test"\niterations = 200000\n}
method "aes_gcm" "test" {\nkeys = key_provider.pbkdf2.test\n}
state {\nmethod = method.aes_gcm.test\nenforced = true\n}
}`;

export const longTest = { timeout: 3_600_000 };
export const [tofu] = findEngines();

/** The moment at which each host has completed some commands, but not the handler. */
export const midway: KillMoment = { after: /^apply_complete$/, count: 12, delay: 0 };

/** Reserves two hosts and returns the helpers. Call it inside `describeLab`. */
export function createLostRunnerSuite() {
  const lab = labHosts(2);
  let parent: string;
  let program: Program;
  let count = 0;
  const nextId = () => ++count;
  beforeAll(async () => {
    program = await bundleReusedProgram();
    parent = mkdtempSync(join(tmpdir(), "conn3x-lost-runner-"));
    return () => rmSync(parent, { recursive: true, force: true });
  }, 300_000);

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
    const prefix = `state${nextId()}`;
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
      const version = `external${nextId()}`;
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

  return { lab, openRunners, runKills, defineKillTests };
}

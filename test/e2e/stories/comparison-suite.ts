/** @module Runs generated scenarios on three hosts with every engine, and compares the hosts. See test/stories/README.md. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ApplyRecord, playScenario } from "../../stories/comparison/play.ts";
import type { Scenario } from "../../stories/comparison/scenario.ts";
import { createStage, type Stage } from "../../stories/stage.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import { testSeed } from "../../support/seed.ts";
import { listRunners, type Runner } from "../engines/changing-hosts.ts";

const count = Number(process.env.CONN3X_TEST_SCENARIOS ?? 1);

type Generate = (stages: readonly Stage[], seed: number) => Scenario | Promise<Scenario>;

/** Lists `-engine` and the plain run for OpenTofu. */
export const listTofuRunners = (): readonly Runner[] =>
  listRunners("cli", "plain").filter(({ engine }) => engine?.name === "tofu");

/** Defines a test for each generator, seed and runner. The embedded engine plays each scenario once. */
export function defineComparisons(
  generators: Readonly<Record<string, Generate>>,
  runners: readonly Runner[] = listTofuRunners(),
): void {
  const lab = labHosts(3);
  let stages: readonly Stage[] = [];
  beforeAll(() => {
    stages = lab.hosts.map((host) => createStage(host, lab.lab.keyFile));
  });
  afterAll(() => {
    for (const stage of stages) stage.close();
  });

  /** Plays a scenario, and keeps its directory and transcript only if it has violations. */
  async function check(scenario: Scenario, runner: Runner, reference?: readonly ApplyRecord[]) {
    const root = mkdtempSync(join(tmpdir(), "conn3x-comparison-"));
    const directory = join(root, "configuration");
    mkdirSync(directory);
    const { records, violations, transcript } = await playScenario(
      scenario,
      stages,
      runner,
      directory,
      reference,
    );
    const file = join(root, "transcript.txt");
    writeFileSync(file, [transcript, ...violations].join("\n"));
    expect(violations.join("\n"), `${runner.title}, see ${file}`).toBe("");
    rmSync(root, { recursive: true });
    return records;
  }

  async function playEmbedded(generate: Generate, seed: number) {
    const scenario = await generate(stages, seed);
    return { scenario, reference: await check(scenario, listRunners("embedded")[0]!) };
  }

  for (let round = 0; round < count; round++)
    for (const [index, [title, generate]] of Object.entries(generators).entries()) {
      const seed = testSeed + round * Object.keys(generators).length + index;
      let embedded: ReturnType<typeof playEmbedded> | undefined;
      for (const runner of runners)
        test(`${runner.title} matches the embedded engine or refuses: ${title} (seed ${seed})`, {
          timeout: 600_000,
        }, async () => {
          embedded ??= playEmbedded(generate, seed);
          const { scenario, reference } = await embedded;
          await check(scenario, runner, reference);
        });
    }
}

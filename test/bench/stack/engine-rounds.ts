/** @module Measures plans of the finished stack with the embedded engine and with OpenTofu. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import type { BenchOptions } from "../figure.ts";
import type { Cost } from "../peers/cost.ts";
import {
  configureConn3x,
  measureFirstRun,
  measureNoOp,
  noChanges,
  resetSite,
  runChecked,
  type Site,
  writeFiles,
} from "./rounds.ts";
import { withTofuFloor } from "./tofu-floor.ts";

/** The costs of one build's plans in one round. */
export interface EnginePlans {
  readonly plan: Cost;
  readonly tofuPlan: Cost;
  /** The CPU time of OpenTofu's `plan` and `show` during {@link tofuPlan}, in milliseconds. */
  readonly tofuTime: number;
}

/** The costs of one round of the comparison between the engines. */
export interface EngineRound {
  readonly current: EnginePlans;
  /** OpenTofu's `plan` and `show` with a provider that only repeats the current build's responses. */
  readonly floor: Cost;
  readonly previous: EnginePlans | undefined;
}

/**
 * Builds the stack once, and then measures all plans in turn. The plans of a round follow each other directly, because
 * their difference is small compared with the changes in a shared machine's speed.
 *
 * @throws Error if OpenTofu is missing, if a run fails, or if a plan is not empty
 */
export async function measureEngineRounds(
  site: Site,
  options: BenchOptions,
): Promise<readonly EngineRound[]> {
  const tofu = findEngines().find(({ name }) => name === "tofu")?.program;
  if (tofu === undefined) throw new Error("The stack benchmark requires OpenTofu.");
  await resetSite(site);
  const current = await prepareBuild(site, options.dist, tofu);
  // The earlier build adopts the stack into its own state.
  const previous =
    options.previous === undefined
      ? undefined
      : await prepareBuild({ ...site, directory: `${site.directory}-previous` }, options.previous, tofu);
  const record = (option: string) => runChecked(site, [...current.plan, option]);
  return withTofuFloor(site.directory, tofu, record, async (floor) => {
    const rounds: EngineRound[] = [];
    while (rounds.length < options.rounds)
      rounds.push({
        current: await current.measure(),
        floor: (await runChecked(site, floor)).cost,
        previous: await previous?.measure(),
      });
    return rounds;
  });
}

async function prepareBuild(site: Site, dist: string, tofu: string) {
  const { apply, plan } = configureConn3x(site, dist);
  writeFiles(site, { "timed-tofu": `#!/bin/sh\nexec time -qf '%U %S' -o "$1.time" '${tofu}' "$@"\n` });
  await measureFirstRun(site, apply);
  // These runs fill the code cache and initialise the working directory, which the measured plans must not pay for.
  await measureNoOp(site, apply, noChanges);
  await measureNoOp(site, [...apply, "-engine=./timed-tofu"], noChanges);
  const measure = async (): Promise<EnginePlans> => ({
    plan: await measureNoOp(site, plan, noChanges),
    tofuPlan: await measureNoOp(site, [...plan, "-engine=./timed-tofu"], noChanges),
    tofuTime: ["plan", "show"]
      .flatMap((command) => readFileSync(join(site.directory, `${command}.time`), "utf8").split(" "))
      .reduce((sum, seconds) => sum + Math.round(1000 * Number(seconds)), 0),
  });
  return { plan, measure };
}

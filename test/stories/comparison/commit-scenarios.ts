/** @module Turns generated bad commits into scenarios for several hosts. */
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { type Deployment, findService } from "../bad-commits/deployment.ts";
import { generateCommits } from "../bad-commits/generate.ts";
import { renderFiles } from "../bad-commits/render.ts";
import { badCommitsTheme, readTlsFiles, requestPages } from "../bad-commits/services.ts";
import { renderLogin } from "../edits/render.ts";
import type { Stage } from "../stage.ts";
import type { Observation, Scenario, ScenarioApply } from "./scenario.ts";

/** The circumstances of a bad commit. */
export type Circumstance = "healthy hosts" | "a rollout" | "a dead host";

async function observe(stage: Stage, deployment: Deployment): Promise<Observation> {
  const { name } = findService(deployment);
  // nginx finishes a reload after the command has returned.
  let pages = await requestPages(stage.host, name);
  for (let previous = {}; !isDeepStrictEqual(pages, previous);) {
    await setTimeout(200);
    [previous, pages] = [pages, await requestPages(stage.host, name)];
  }
  return {
    files: await stage.snapshot(),
    loaded: { [name]: Object.values(pages).join(" ") },
    current: {},
    events: [],
  };
}

/** Generates a first apply, a bad commit, and its fix or revert. The seed also selects the type of the bad edit. */
export async function generateCommitScenario(
  stages: readonly Stage[],
  seed: number,
  circumstance: Circumstance,
): Promise<Scenario> {
  const { description, before, after, fixed, isInterrupted } = generateCommits(6, seed)[seed % 6]!;
  await stages[0]!.enter(badCommitsTheme);
  const tlsFiles = await readTlsFiles(stages[0]!.host);
  const hasRollout = circumstance === "a rollout";
  const settings = [...renderLogin(...stages), ...(hasRollout ? ["rollout { batch = 1 }"] : [])];
  const createApply = (description: string, deployment: Deployment): ScenarioApply => ({
    description,
    render: () => renderFiles(deployment, tlsFiles, settings),
    observe: (stage) => observe(stage, deployment),
  });
  const fault: ScenarioApply["fault"] = isInterrupted
    ? { name: "kill", host: 0 }
    : circumstance === "a dead host"
      ? { name: "dead", host: seed % stages.length }
      : undefined;
  return {
    theme: badCommitsTheme,
    applies: [
      createApply("first apply", before),
      { ...createApply(description, after), isBad: true, fault },
      createApply(fixed ? "fix" : "revert", fixed ?? before),
    ],
  };
}

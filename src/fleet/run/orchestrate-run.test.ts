import { expect, test } from "vitest";
import { orchestrateRun } from "./orchestrate-run.ts";
import type { RunActivities, StageResult, StageSummary } from "./protocol.ts";

interface Behaviour {
  /** The results by `SHARD STAGE`. */
  readonly results?: Readonly<Record<string, Partial<StageResult> | Error>>;
  /** The log entry after which the run is cancelled. */
  readonly cancelAfter?: string;
}

/** Runs the stages on the shards `a` and `b`. Returns the applied stages, the pauses, the releases and the result. */
async function run(stages: readonly StageSummary[], { results = {}, cancelAfter = "" }: Behaviour = {}) {
  const log: string[] = [];
  const activities: RunActivities = {
    planShard: async () => ({ status: "planned" }),
    combinePlans: async () => ({ status: "planned", digest: "digest", stages }),
    async applyStage({ shard, stage }) {
      const result = results[`${shard} ${stage}`];
      if (result instanceof Error) throw result;
      await new Promise(setImmediate);
      log.push(`${shard} ${stage}`);
      return { isFatal: false, failedHosts: [], ...result };
    },
    releaseShard: async ({ shard }) => void log.push(`release ${shard}`),
  };
  const ended = await orchestrateRun(
    {
      run: { id: "id", workspace: "default", version: "1", bundle: "" },
      operation: "apply",
      shards: ["a", "b"].map((id) => ({ id, zone: "default" })),
      coordinatingZone: "default",
    },
    {
      activities: () => activities,
      waitForApproval: async (plan) => ({ plan, signature: "" }),
      mayContinue: async () => !log.includes(cancelAfter),
      sleep: async (milliseconds) => void log.push(`sleep ${milliseconds}`),
      report: () => {},
    },
  ).catch((error: Error) => ({ result: error.message }));
  return [...log, ended.result].join(", ");
}

const pause = (milliseconds: number, rollout = 0) => ({ rollout, maxFailures: 1, milliseconds });
const both = { shards: [0, 1] };
const released = "release a, release b";

test("waits before a batch for the longest pause of its rollouts", async () => {
  expect(await run([both, { shards: [1], pauses: [pause(5), pause(9, 1)] }])).toBe(
    `a 0, b 0, sleep 9, b 1, ${released}, applied`,
  );
});

test("omits the pause of a rollout whose failures in all shards exceed its budget", async () => {
  const results = { "a 0": { failedHosts: [1, 1] }, "b 0": { failedHosts: [0, 1] } };
  expect(await run([both, { shards: [1], pauses: [pause(5), pause(9, 1)] }], { results })).toContain(
    "sleep 5",
  );
});

test("counts a failed host once although every later stage reports it", async () => {
  const results = { "a 0": { failedHosts: [1] }, "a 1": { failedHosts: [1] } };
  expect(await run([both, both, { shards: [1], pauses: [pause(5)] }], { results })).toContain("sleep 5");
});

test("starts no stage after a cancellation during a pause", async () => {
  expect(await run([both, { ...both, pauses: [pause(5)] }], { cancelAfter: "sleep 5" })).toBe(
    `a 0, b 0, sleep 5, ${released}, cancelled`,
  );
});

test("reports an incomplete run if only one shard is incomplete", async () => {
  expect(await run([both], { results: { "b 0": { isIncomplete: true } } })).toBe(
    `a 0, b 0, ${released}, incomplete`,
  );
});

test("stops after a fatal stage", async () => {
  expect(await run([both, both], { results: { "a 0": { isFatal: true } } })).toBe(
    `a 0, b 0, ${released}, failed`,
  );
});

test("waits for the other activities before it releases the shards after an error", async () => {
  expect(await run([both, both], { results: { "a 0": new Error("outage") } })).toBe(
    `b 0, ${released}, outage`,
  );
});

/** Runs the bundled workflow and the worker's activity wrapper on a real Temporal server, with scripted activities. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { version } from "../../../src/core/index.ts";
import { errorDiagnostic } from "../../../src/diagnostics/diagnostic.ts";
import type { StageSummary } from "../../../src/fleet/run/protocol.ts";
import type { ObservedRunStatus } from "../../../src/fleet/run/run-handle.ts";
import type { FleetStorage } from "../../../src/fleet/storage/fleet-storage.ts";
import { describeWorkflow, listWorkflows } from "../../../src/fleet/temporal/describe-workflow.ts";
import { startWorkflow } from "../../../src/fleet/temporal/start-workflow.ts";
import { connectToTemporal, type TemporalClient } from "../../../src/fleet/temporal/temporal-client.ts";
import type { TemporalSettings } from "../../../src/fleet/temporal/temporal-settings.ts";
import { type WorkflowInput, workflowQueue } from "../../../src/fleet/temporal/workflow-contract.ts";
import { WorkflowRunHandle } from "../../../src/fleet/temporal/workflow-run-handle.ts";
import type { WorkerLibrary } from "../../../src/fleet/worker/load-worker-package.ts";
import type { ActivityCall, ActivityOutcome } from "../../../src/fleet/worker/process-messages.ts";
import { configureSdk, runWorker } from "../../../src/fleet/worker/run-worker.ts";
import { builtProgram } from "../../support/program.ts";
import { decodeHistory, startTemporal, type TemporalServer } from "../../support/temporal.ts";
import { findTestProgram } from "../programs.ts";

const program = findTestProgram("temporal");
const library: WorkerLibrary = createRequire(import.meta.url)(
  join(dirname(builtProgram.file), "worker/index.cjs"),
);
const getHistoryPath = (name: string): string => join(import.meta.dirname, `fixtures/conn3x-${name}.json`);

interface Script {
  readonly stages?: readonly StageSummary[];
  /** Replaces the default outcome of an activity, unless it resolves with undefined. */
  readonly execute?: (call: ActivityCall, cancelled: AbortSignal) => Promise<ActivityOutcome | undefined>;
}

const scripts = new Map<string, Script & { readonly calls: string[] }>();

async function execute(call: ActivityCall, cancelled: AbortSignal): Promise<ActivityOutcome> {
  const { name, task } = call;
  const {
    calls,
    stages = [{ shards: [0, 1] }],
    execute: override,
  } = scripts.get(task.run.schedule ?? task.run.id)!;
  calls.push([name, task.shard, task.stage].filter((part) => part !== undefined).join(" "));
  const outcome = await override?.(call, cancelled);
  if (outcome !== undefined) return outcome;
  if (name === "applyStage") return { result: { isFatal: false, failedHosts: [] } };
  return {
    result: name === "combinePlans" ? { status: "planned", digest: "digest", stages } : { status: "planned" },
  };
}

const refuse = (isPermanent: boolean): ActivityOutcome => ({
  isPermanent,
  problem: errorDiagnostic("test-problem", "Problem with hunter2", "hunter2"),
});

/**
 * Saves a history without the names and paths of this machine, if `CONN3X_RECORD_HISTORY` lists its name. Replace an existing
 * one only for a new `workflowQueue`.
 */
function recordHistory(name: string, history: string): void {
  if (!process.env.CONN3X_RECORD_HISTORY?.split(",").includes(name)) return;
  const anonymize = (text: string) => text.replaceAll(`@${hostname()}`, "@worker");
  const json = JSON.stringify(JSON.parse(anonymize(history)), (key, value) => {
    if (key === "data") return btoa(anonymize(atob(value)));
    return key === "stackTrace" ? undefined : value;
  });
  writeFileSync(getHistoryPath(name), `${json}\n`);
}

beforeAll(() => configureSdk(library, () => {}));

test.each([
  ["runs-v1", "applyStage"],
  ["runs-v1-without-client", "finishRun"],
  ["runs-v1-check", "combineChecks"],
])("replays the recorded history %s", async (name, activity) => {
  const options = { workflowBundle: { codePath: library.workflowPath }, reuseV8Context: false };
  const history = JSON.parse(readFileSync(getHistoryPath(name), "utf8"));
  await library.Worker.runReplayHistory(options, history);
  const changed = JSON.parse(JSON.stringify(history).replace(`"name":"${activity}"`, '"name":"planShard"'));
  await expect(library.Worker.runReplayHistory(options, changed)).rejects.toThrow(/Nondeterminism/i);
});

describe.skipIf(program === undefined)("the workflow of a run", () => {
  let server: TemporalServer;
  let settings: TemporalSettings;
  let temporal: TemporalClient;
  let worker: Promise<void>;
  const stop = new AbortController();

  beforeAll(async () => {
    server = await startTemporal(program!);
    settings = { namespace: "default", connection: { address: server.address, tls: false } };
    temporal = await connectToTemporal(settings);
    const pool = { execute, size: 0, close: async () => {} };
    worker = runWorker({
      library,
      temporal: settings,
      zones: ["a", "b"],
      concurrency: 4,
      pool,
      log: () => {},
      signal: stop.signal,
    });
  });
  afterAll(async () => {
    stop.abort();
    await worker.finally(temporal.close).finally(server.close);
  });

  async function start(script: Script, input: Partial<WorkflowInput> = {}, runVersion = version) {
    const run = {
      id: randomBytes(6).toString("hex"),
      workspace: "default",
      version: runVersion,
      bundle: "bundle",
    };
    const calls: string[] = [];
    scripts.set(run.id, { ...script, calls });
    const shards = ["a", "b"].map((zone) => ({ id: `${zone}-1`, zone }));
    const { zones } = await startWorkflow(temporal, {
      run,
      operation: "apply",
      shards,
      coordinatingZone: "a",
      ...input,
    });
    const approval = { stage: 0, signature: "signature" };
    const sign = async (plan: string) => ({ plan, ...approval });
    const client = await connectToTemporal(settings);
    const handle = new WorkflowRunHandle({
      temporal: client,
      run,
      zones,
      storage: {} as FleetStorage,
      sign,
    });
    onTestFinished(() => handle.close());
    const until = async (isReached: (status: ObservedRunStatus) => boolean): Promise<ObservedRunStatus> => {
      const status = await handle.poll();
      return isReached(status) || status.phase === "finished" ? status : until(isReached);
    };
    return {
      id: run.id,
      client,
      handle,
      approval,
      until,
      listCalls: (prefix: string) => calls.filter((call) => call.startsWith(prefix)),
      planned: () => until(({ phase }) => phase === "awaiting_approval"),
      finished: () => until(() => false),
      readHistory: () => server.run("workflow", "show", `--workflow-id=conn3x-${run.id}`, "--output=json"),
    };
  }

  test("applies only after every zone has accepted an approval of its plan, and stores no message of a failure", async () => {
    let verifications = 0;
    const run = await start({
      stages: [
        { shards: [0, 1] },
        { shards: [1, 0], isExclusive: true, pauses: [{ rollout: 0, maxFailures: 0, milliseconds: 1 }] },
      ],
      execute: async ({ name }) =>
        name === "verifyApproval" && ++verifications === 2 ? refuse(true) : undefined,
    });
    expect(await run.planned()).toMatchObject({ plan: "digest", stages: 2 });
    await expect(run.handle.approve("other")).rejects.toMatchObject({
      diagnostic: { code: "approved-plan-differs" },
    });
    await expect(run.handle.approve("digest")).rejects.toThrow(/test-problem.*still waiting/);
    await run.handle.setPaused(true);
    await run.handle.approve("digest");
    await run.until(({ phase }) => phase === "applying");
    await expect
      .poll(() => listWorkflows(temporal, "default", 1))
      .toMatchObject([{ run: { id: run.id }, status: { isPaused: true } }]);
    expect((await describeWorkflow(temporal, run.id)).work.activities).toEqual([]);
    expect(run.listCalls("apply")).toEqual([]);
    await run.handle.setPaused(false);
    expect(await run.finished()).toMatchObject({ result: "applied", completedStages: 2, diagnostics: [] });
    expect(run.listCalls("apply").slice(2)).toEqual(["applyStage b-1 1", "applyStage a-1 1"]);
    expect(run.listCalls("release")).toHaveLength(2);
    const history = await run.readHistory();
    expect(decodeHistory(history)).toContain('"code":"test-problem"');
    expect(decodeHistory(history)).not.toContain("hunter2");
    recordHistory("runs-v1", history);
  });

  test("passes a cancellation to a running activity, and releases the shards after it has ended", async () => {
    const run = await start({
      stages: [{ shards: [0] }, { shards: [1] }],
      async execute({ name }, cancelled) {
        if (name !== "applyStage") return undefined;
        await run.handle.cancel();
        if (!cancelled.aborted) await once(cancelled, "abort");
        scripts.get(run.id)!.calls.push("release is now allowed");
        return undefined;
      },
    });
    await run.planned();
    await run.handle.approve("digest");
    expect(await run.finished()).toMatchObject({ result: "cancelled" });
    expect(run.listCalls("apply")).toEqual(["applyStage a-1 0"]);
    expect(run.listCalls("release")).toEqual([
      "release is now allowed",
      expect.any(String),
      expect.any(String),
    ]);
  });

  test("keeps a cancellation when it continues as new", async () => {
    const run = await start(
      {
        stages: [{ shards: [0] }, { shards: [1] }],
        async execute({ name }, cancelled) {
          if (name !== "applyStage") return undefined;
          await run.handle.cancel();
          if (!cancelled.aborted) await once(cancelled, "abort");
          return undefined;
        },
      },
      { maxHistoryEvents: 1 },
    );
    await run.planned();
    await run.handle.approve("digest");
    expect(await run.finished()).toMatchObject({ result: "cancelled" });
    expect(run.listCalls("apply")).toEqual(["applyStage a-1 0"]);
  });

  test("continues as new without repeating a stage or releasing a shard early", async () => {
    const run = await start(
      { stages: [{ shards: [0] }, { shards: [1] }, { shards: [0] }] },
      { maxHistoryEvents: 1 },
    );
    await run.planned();
    await run.handle.approve("digest");
    expect(await run.finished()).toMatchObject({ result: "applied", completedStages: 3, plan: "digest" });
    expect(run.listCalls("apply")).toEqual(["applyStage a-1 0", "applyStage b-1 1", "applyStage a-1 2"]);
    expect(run.listCalls("release")).toHaveLength(2);
    expect((await run.readHistory()).match(/"name":\s*"applyStage"/g)).toHaveLength(1);
  });

  test("does not accept the first approval again after a canary batch", async () => {
    const run = await start({ stages: [{ shards: [0] }, { shards: [1], needsApproval: true }] });
    await run.planned();
    await run.handle.approve("digest");
    await run.until(({ diagnostics }) => diagnostics[0]?.code === "run-awaiting-approval");
    await expect(run.handle.approve("digest")).rejects.toMatchObject({
      diagnostic: { code: "approved-plan-differs" },
    });
    expect(run.listCalls("apply")).toEqual(["applyStage a-1 0"]);
    run.approval.stage = 1;
    await run.handle.approve("digest");
    expect(await run.finished()).toMatchObject({ result: "applied", completedStages: 2 });
  });

  test("releases the shards when the approval expires", async () => {
    const run = await start({}, { approvalTimeout: 1 });
    expect(await run.finished()).toMatchObject({
      result: "cancelled",
      diagnostics: [{ code: "approval-expired" }],
    });
    expect(run.listCalls("release")).toHaveLength(2);
    await expect(run.handle.approve("digest")).rejects.toMatchObject({
      diagnostic: { code: "run-not-awaiting-approval" },
    });
  });

  test("does not describe a workflow whose memo names another run", async () => {
    const [shown, signed] = ["a", "b"].map((digit) => digit.repeat(12));
    const memo = { run: { id: signed, workspace: "forged", version, bundle: "bundle" }, zones: [] };
    await temporal.request((client) =>
      client.workflow.start("conn3xRun", { workflowId: `conn3x-${shown}`, taskQueue: "unserved", memo }),
    );
    await expect(describeWorkflow(temporal, shown!)).rejects.toMatchObject({
      diagnostic: { code: "run-not-found" },
    });
  });

  test("reports a finished run with one request, because its status cannot change", async () => {
    const run = await start({}, { operation: "plan" });
    await run.finished();
    const request = vi.spyOn(run.client, "request");
    expect(await run.handle.poll()).toMatchObject({ phase: "finished", result: "planned" });
    expect(request).toHaveBeenCalledTimes(1);
  });

  test("lists the other runs if a memo is not valid JSON", async () => {
    const run = await start({});
    const workflowId = `conn3x-${"c".repeat(12)}`;
    const payload = { metadata: { encoding: Buffer.from("json/plain") }, data: Buffer.from("{") };
    await temporal.request(({ workflowService }) =>
      workflowService.startWorkflowExecution({
        ...{ namespace: "default", workflowId, requestId: workflowId },
        workflowType: { name: "conn3xRun" },
        taskQueue: { name: "unserved" },
        memo: { fields: { run: payload } },
      }),
    );
    for (const id of [workflowId, `conn3x-${run.id}`])
      await expect.poll(() => server.run("workflow", "list"), { timeout: 20_000 }).toContain(id);
    expect((await listWorkflows(temporal, "default", 1)).map((one) => one.run.id)).toContain(run.id);
    await run.handle.cancel();
    await run.finished();
  });

  test("lets a worker record an apply unless its client has done so", async () => {
    const runs = await Promise.all([start({}), start({})]);
    for (const run of runs) {
      await run.planned();
      await run.handle.approve("digest");
      await run.finished();
      if (run === runs[0]) await run.handle.confirmRecorded();
    }
    for (const { id } of runs)
      await temporal.request((client) => client.workflow.getHandle(`conn3x-${id}`).result(), 60_000);
    expect(runs.map((run) => run.listCalls("finishRun"))).toEqual([[], ["finishRun"]]);
    recordHistory("runs-v1-without-client", await runs[1].readHistory());
  });

  test("checks all shards of a busy zone, and fails only the shards that are refused or have no worker", async () => {
    const schedule = "hourly";
    const run = { id: "3f9a1c2b7d10", workspace: "default", version, bundle: "bundle", schedule };
    // The worker has four slots, so the last shard of the zone "a" waits for longer than the timeout.
    const ids = ["a-1", "a-2", "a-3", "a-4", "a-5", "b-1", "dmz-1"];
    const shards = ids.map((id) => ({ id, zone: id.split("-")[0] }));
    const [calls, reported]: [string[], unknown[]] = [[], []];
    scripts.set(schedule, {
      calls,
      async execute({ name, task }) {
        const { round, failures } = task as { readonly round?: number; readonly failures?: unknown[] };
        if (name === "startCheck") return { result: { run, shards } };
        if (name === "finishCheck") return { result: reported.push(...failures!) };
        if (task.shard === "b-1") return refuse(true);
        if (name === "checkShard" && round === 0 && calls.length <= 6) await delay(4000);
        return { result: { status: round === 0 ? "incomplete" : "planned", hasUnmatched: false } };
      },
    });
    const args = [{ workspace: "default", schedule, workerTimeout: 2500 }];
    await temporal.request(
      (client) =>
        client.workflow.execute("conn3xCheck", { workflowId: "check", taskQueue: workflowQueue, args }),
      60_000,
    );
    expect(reported.sort()).toEqual([
      ["b-1", "test-problem"],
      ["dmz-1", "zone-without-worker"],
    ]);
    expect(calls.filter((call) => call.startsWith("checkShard a"))).toHaveLength(10);
    recordHistory(
      "runs-v1-check",
      await server.run("workflow", "show", "--workflow-id=check", "--output=json"),
    );
  });

  test("refuses a run of another version", async () => {
    const run = await start({}, {}, "9.9.9");
    expect(await run.finished()).toMatchObject({
      result: "failed",
      diagnostics: [{ code: "incompatible-worker-version", detail: expect.stringContaining("9.9.9") }],
    });
    await expect
      .poll(() => run.listCalls("").sort(), { timeout: 20_000 })
      .toEqual(["releaseReservation a-1", "releaseReservation b-1", "reportRun"]);
  });

  test("releases the shards after a cancellation with Temporal's CLI", async () => {
    const run = await start({});
    await run.planned();
    await server.run("workflow", "cancel", `--workflow-id=conn3x-${run.id}`);
    expect(await run.finished()).toMatchObject({ result: "cancelled" });
    expect(run.listCalls("releaseShard")).toHaveLength(2);
  });

  test("reports a terminated workflow", async () => {
    const run = await start({});
    await server.run("workflow", "terminate", `--workflow-id=conn3x-${run.id}`);
    expect(await run.finished()).toMatchObject({
      result: "failed",
      diagnostics: [{ code: "run-terminated" }],
    });
  });

  test("names a zone without a worker, and can still be cancelled", async () => {
    const run = await start({}, { shards: ["a", "dmz"].map((zone) => ({ id: `${zone}-1`, zone })) });
    const { diagnostics } = await run.until((status) => status.diagnostics.length > 0);
    expect(diagnostics).toMatchObject([
      { code: "zone-without-worker", detail: expect.stringContaining('"dmz"') },
    ]);
    await run.handle.cancel();
    expect(await run.finished()).toMatchObject({ result: "cancelled" });
    expect(run.listCalls("release")).toEqual(["releaseShard a-1", "releaseReservation dmz-1"]);
  });

  test("retries a failed activity, and survives a restart of Temporal", { timeout: 180_000 }, async () => {
    let attempts = 0;
    let warnings: unknown;
    const run = await start({
      stages: [{ shards: [0] }],
      async execute({ name }) {
        if (name !== "applyStage") return undefined;
        if (++attempts === 2) {
          warnings = (await run.until(({ diagnostics }) => diagnostics.length > 0)).diagnostics;
          await server.restart();
        }
        return attempts === 1 ? refuse(false) : undefined;
      },
    });
    await run.planned();
    await run.handle.approve("digest");
    expect(await run.finished()).toMatchObject({ result: "applied", diagnostics: [] });
    expect(warnings).toMatchObject([
      { code: "activity-retried", detail: expect.stringContaining("test-problem") },
    ]);
  });
});

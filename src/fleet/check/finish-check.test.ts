/** Starts and finishes checks with scripted summaries of their shards. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import type { CheckSummary, FindingState, HistoryStore } from "../../engine/history/index.ts";
import { markApplyEnd, markApplyStage } from "../run/apply-marker.ts";
import { updateShardMap } from "../shards/shard-map.ts";
import { workflowQueue } from "../temporal/workflow-contract.ts";
import { connectMemoryStorage, createMemoryData } from "../testing/memory-storage.ts";
import { readWebhookUrl } from "../webhook.ts";
import { getSummaryKey } from "./check-activities.ts";
import { CheckStore } from "./check-store.ts";
import { finishCheck } from "./finish-check.ts";
import { formatFleetMetrics } from "./fleet-metrics.ts";
import { readFleetStatus } from "./fleet-status.ts";
import { startCheck } from "./start-check.ts";

async function prepare(webhook?: URL, findingState: FindingState = "drifted") {
  const storage = connectMemoryStorage(createMemoryData());
  const { objects } = storage;
  const assign = (...layout: readonly (readonly string[])[]) =>
    updateShardMap(storage, () => ({
      shards: layout.map((hosts, i) => ({ id: `default-${i + 1}`, zone: "default", hosts })),
    }));
  await assign(["a"], ["b"]);
  const store = new CheckStore(objects, "hourly");
  const created = new Date().toISOString();
  await store.write("schedule", {
    ...{ name: "hourly", timing: { every: 3_600_000 }, selection: {}, queue: workflowQueue, created },
    ...{
      bundle: "",
      digest: "digest",
      user: "a@b",
      signed: created,
      history: undefined,
      afterApply: undefined,
    },
    hosts: [
      ["a", "default"],
      ["b", "default"],
    ],
    rootZone: "default",
  });
  /** Runs a check that finds drift on the given hosts. `meanwhile` runs before it finishes. */
  async function check(
    drifted: readonly string[],
    meanwhile?: () => Promise<unknown>,
    failures: [string, string][] = [],
  ): Promise<void> {
    const started = await startCheck(storage, "hourly");
    if (started === null) return;
    for (const { id, hosts } of (await store.read("running"))!.shards) {
      const summary: CheckSummary = {
        circuits: [{ circuit: "web", hosts }],
        findings: hosts
          .filter((host) => drifted.includes(host))
          .map((host) => ({ state: findingState, circuit: "web", reason: "deleted", hosts: [host] })),
        errors: [],
      };
      await objects.write(getSummaryKey(store, started.run.id, id), JSON.stringify(summary));
    }
    await meanwhile?.();
    await finishCheck({ storage, history: {} as HistoryStore, webhook, warn() {} }, started.run, failures);
  }
  async function readStatus() {
    const { result, diagnostics } = (await readFleetStatus(storage))[0]!;
    return {
      drifted: result?.findings.flatMap(({ state, hosts }) => (state === "drifted" ? hosts : [])),
      codes: diagnostics.map(({ code }) => code),
    };
  }
  return { storage, objects, assign, check, readStatus };
}

function advanceClock(hours: number): void {
  vi.useFakeTimers({ now: Date.now() + hours * 3_600_000, toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
}

test("leaves no temporary objects, even those of a check that never finished", async () => {
  const { objects, check } = await prepare();
  await expect(check([], () => Promise.reject(new Error("terminated")))).rejects.toThrow();
  await check(["a"]);
  expect(await objects.list("checks/")).toEqual([
    "checks/progress/hourly",
    "checks/result/hourly",
    "checks/schedule/hourly",
  ]);
});

test("discards a check during which an apply started and ended", async () => {
  const { objects, check, readStatus } = await prepare();
  await check(["a"]);
  await check(["b"], () => markApplyStage(objects, "run").then(() => markApplyEnd(objects, "run")));
  expect(await readStatus()).toEqual({
    drifted: ["a"],
    codes: ["schedule-outdated", "status-older-than-apply", "check-skipped"],
  });
});

test("skips checks during an apply, but not forever if the apply was killed", async () => {
  const { objects, check, readStatus } = await prepare();
  await markApplyStage(objects, "run");
  await check(["a"]);
  expect(await readStatus()).toEqual({ drifted: undefined, codes: ["check-skipped"] });
  advanceClock(2);
  await check(["a"]);
  expect(await readStatus()).toEqual({ drifted: ["a"], codes: ["schedule-outdated"] });
});

test("discards a check during which a host moved, and finds the host in its new shard", async () => {
  const { assign, check, readStatus } = await prepare();
  await check(["b"], () => assign(["a"], [], ["b"]));
  expect(await readStatus()).toEqual({ drifted: undefined, codes: ["check-skipped"] });
  await check(["b"], () => assign(["a", "new"], [], ["b"]));
  expect(await readStatus()).toEqual({ drifted: ["b"], codes: [] });
});

test("keeps the drift of a host until a check has read the host again", async () => {
  const { check, readStatus } = await prepare();
  await check(["a", "b"]);
  for (let i = 0; i < 2; i++) await check([], undefined, [["default-1", "zone-without-worker"]]);
  expect(await readStatus()).toEqual({ drifted: ["a"], codes: ["zone-without-worker"] });
  await check([]);
  expect(await readStatus()).toEqual({ drifted: [], codes: [] });
});

test("reports a schedule whose checks have stopped", async () => {
  const { check, readStatus } = await prepare();
  await check([]);
  advanceClock(3);
  expect((await readStatus()).codes).toEqual(["check-overdue"]);
});

test("calls the webhook only for changes, and repeats a refused change with the next check", async () => {
  const received: unknown[] = [];
  let status = 200;
  const server = createServer(async (request, response) => {
    received.push(JSON.parse(await readText(request)).changes.drifted);
    response.writeHead(status).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { check, readStatus } = await prepare(
    new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
  );
  for (const drifted of [[], ["a"], ["a"]]) await check(drifted);
  expect(received.splice(0)).toEqual([{ added: ["a"], removed: [] }]);
  status = 503;
  await check(["b"]);
  expect(received.splice(0)).toHaveLength(3);
  expect(await readStatus()).toEqual({ drifted: ["b"], codes: ["webhook-failed"] });
  status = 204;
  await check(["b"]);
  expect(received).toEqual([{ added: ["b"], removed: ["a"] }]);
  expect((await readStatus()).codes).toEqual([]);
});

test("reports a pending host to the webhook and in the metrics, even while it cannot be checked", async () => {
  const received: unknown[] = [];
  const server = createServer(async (request, response) => {
    received.push(JSON.parse(await readText(request)));
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const { check, storage } = await prepare(url, "pending");
  await check(["a"]);
  expect(received).toMatchObject([{ counts: { ok: 1, pending: 1 }, changes: { pending: { added: ["a"] } } }]);
  await check([], undefined, [["default-1", "zone-without-worker"]]);
  expect(formatFleetMetrics(new Map([["default", await readFleetStatus(storage)]]), 0)).toContain(
    'conn3x_drift_pending_hosts{workspace="default",schedule="hourly",circuit="web"} 1',
  );
});

test("does not quote an invalid webhook URL", () => {
  expect(() => readWebhookUrl({ CONN3X_WEBHOOK_URL: "hooks.example.com/token" })).toThrow(
    /^(?!.*token).*https:/,
  );
});

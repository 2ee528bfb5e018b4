/** @module Runs a configuration on in-memory hosts, either in one process or in shards, and describes the results. */

import type { Configuration } from "../../compiler/index.ts";
import type { Provider } from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { startRunAndKeepGoing } from "../../engine/embedded/keep-going.ts";
import { startRun } from "../../engine/embedded/run.ts";
import type { ApplyOutcome, EventSink, Plan, RunAwaitingApply } from "../../engine/index.ts";
import type { RunOptions } from "../../engine/run-options.ts";
import { peekState } from "../../engine/state/read-without-lock.ts";
import type { StateFile } from "../../engine/state/state.ts";
import { createSessionPool } from "../../host/ssh/index.ts";
import { CompactEntries } from "../../values/compact-entries.ts";
import type { ActivityConnections } from "../run/activity-context.ts";
import { reserveShards } from "../run/activity-context.ts";
import { createRunActivities } from "../run/create-run-activities.ts";
import { followRun } from "../run/follow-run.ts";
import { startLocalRun } from "../run/local-run.ts";
import type { RunActivities } from "../run/protocol.ts";
import type { RunHandle } from "../run/run-handle.ts";
import type { FleetRunRequest } from "../run/run-request.ts";
import { rootShardId, type Shard } from "../shard.ts";
import { loadForCombining } from "../shard-engine/index.ts";
import { readRunOnceHosts } from "../shards/read-run-once-hosts.ts";
import { updateShardMap } from "../shards/shard-map.ts";
import type { FleetStorage } from "../storage/fleet-storage.ts";
import { connectMemoryStorage, type MemoryData } from "./memory-storage.ts";

export type TestRunOptions = Partial<
  Pick<FleetRunRequest, "mode" | "refresh" | "replace" | "selection" | "keepsGoing">
>;

interface TestRun extends TestRunOptions {
  readonly configuration: Configuration;
  readonly createProvider: () => Provider;
  /** The root module, if the configuration is that of a procedure. */
  readonly root?: Configuration;
  readonly events?: EventSink;
  readonly signal?: AbortSignal;
}

export interface ShardedTestRun extends TestRun {
  readonly data: MemoryData;
  /** The host names of each shard. */
  readonly layout: readonly (readonly string[])[];
  readonly createSessions?: () => ActivityConnections["sessions"];
  /** Whether the events pass through the backend, as they do on workers. */
  readonly storesEvents?: boolean;
  /** Replaces the activities. `createWorker` returns those of another process with its own client of the backend. */
  readonly wrap?: (
    activities: RunActivities,
    createWorker: (storage: FleetStorage, zones?: readonly string[]) => RunActivities,
  ) => RunActivities;
  /** Replaces the handle through which the client follows the run. */
  readonly wrapHandle?: (handle: RunHandle) => RunHandle;
}

const defaults = { mode: "normal", refresh: true, replace: [], lockTimeout: 0, parallelism: 8 } as const;

export interface RunResult {
  readonly plan: Plan | undefined;
  readonly outcome: ApplyOutcome | undefined;
  readonly diagnostics: readonly Diagnostic[];
  readonly states: readonly StateFile[];
}

async function applyAndClose(run: RunAwaitingApply): Promise<Omit<RunResult, "states">> {
  const outcome = run.plan && (await run.apply());
  const diagnostics = [...run.diagnostics, ...(outcome?.diagnostics ?? []), ...(await run.close())];
  return { plan: run.plan, outcome, diagnostics };
}

/** Plans and applies with the embedded engine and one state file. */
export async function runUnsharded(
  options: TestRun & Pick<RunOptions, "procedureMaintenance"> & { readonly statePath: string },
): Promise<RunResult> {
  const { selection, createProvider, events = () => {}, ...rest } = options;
  const start = (all: RunOptions) =>
    options.keepsGoing ? startRunAndKeepGoing(all, createProvider) : startRun(all);
  const run = await start({
    ...defaults,
    ...rest,
    ...selection,
    variables: [],
    provider: createProvider(),
    cleanup: { createProvider, signal: undefined },
    events,
  });
  return { ...(await applyAndClose(run)), states: [(await peekState(options.statePath)).file!] };
}

let runs = 0;

/** Plans and applies in shards. With a `limit`, which must list host names, only their shards are opened. */
export async function runSharded(options: ShardedTestRun): Promise<RunResult> {
  const {
    configuration,
    createProvider,
    data,
    layout,
    root,
    signal,
    wrap,
    wrapHandle = (handle) => handle,
    storesEvents = false,
    createSessions = createSessionPool,
    events = () => {},
    ...settings
  } = options;
  const storage = connectMemoryStorage(data);
  const all = layout.map((hosts, i): Shard => ({ id: `default-${i + 1}`, zone: "default", hosts }));
  await updateShardMap(storage, () => ({ shards: all }));
  const { limit = [] } = settings.selection ?? {};
  const opened = all.filter(({ hosts }) => limit.length === 0 || hosts.some((host) => limit.includes(host)));
  const described: FleetRunRequest = {
    ...{ ...defaults, selection: {}, ...settings },
    id: String(++runs).padStart(12, "0"),
    user: "test@localhost",
    workspace: "default",
    operation: "apply",
    planTime: new Date().toISOString(),
    ...(configuration.procedure !== undefined && { procedure: configuration.procedure }),
    shards: [{ id: rootShardId, zone: "default", hosts: [] }, ...opened],
  };
  await reserveShards(storage, described);
  const project = {
    configuration,
    variables: [],
    ...(root && { root: { configuration: root, variables: [] } }),
  };
  // The in-memory kinds are missing from the schema with which a client loads the configuration.
  const load = () =>
    loadForCombining({ ...described, project, planTime: new Date(), runCache: new Map() }, createProvider())
      .loaded!;
  const request = { ...described, runOnceHosts: await readRunOnceHosts(storage, project, load) };
  const connect = () => ({
    provider: createProvider(),
    sessions: createSessions(),
    cleanup: { createProvider, signal: undefined },
    close: async () => {},
  });
  const activities = {
    project,
    request,
    events: storesEvents ? undefined : events,
    connect,
    poolOptions: {},
  };
  const createWorker = (client: FleetStorage, zones?: readonly string[]) =>
    createRunActivities({ ...activities, storage: client, zones });
  const handle = startLocalRun({ ...activities, storage }, wrap && ((own) => wrap(own, createWorker)));
  const { schema } = createProvider();
  const result = await applyAndClose(
    await followRun({ handle: wrapHandle(handle), storage, request, project, events, schema, signal }),
  );
  await handle.close();
  const ids = [rootShardId, ...all.map(({ id }) => id)];
  return {
    ...result,
    states: await Promise.all(ids.map(async (id) => (await peekState(storage.openState(id))).file!)),
  };
}

/** Converts a result to plain data in a fixed order. Revisions are random, so they are replaced with a placeholder. */
export function describeResult({ plan, outcome, diagnostics, states }: RunResult) {
  const instances = states.flatMap(({ resources }) =>
    [...resources].flatMap(([address, { instances: current, deposed }]) =>
      [...current.values(), ...(deposed?.values() ?? [])].map(
        ({ key, tainted, attributes, dependencies, private: data }) => [
          `${address} ${key}`,
          { tainted, dependencies, attributes: JSON.parse(attributes), private: data },
        ],
      ),
    ),
  );
  const byAddress = <T extends { readonly address: string }>(list: readonly T[] = []) =>
    list.toSorted((a, b) => a.address.localeCompare(b.address));
  return toData({
    plan: plan && { ...plan, planTime: undefined, diagnostics: undefined, leftOut: undefined },
    outcome: outcome && {
      ...outcome,
      diagnostics: undefined,
      failed: byAddress(outcome.failed),
      confirmed: [...(outcome.confirmed ?? [])].sort(),
      notDone: outcome.notDone.toSorted(),
      unrecordedHandlers: outcome.unrecordedHandlers?.toSorted(),
    },
    // A diagnostic for several hosts lists the hosts of one shard, so only its title is compared.
    diagnostics: [
      ...new Set(diagnostics.map(({ severity, code, summary }) => `${severity} ${code}: ${summary}`)),
    ].sort(),
    state: Object.fromEntries(instances),
    outputs: states[0]!.outputs,
  }) as Record<"plan" | "outcome" | "diagnostics" | "state" | "outputs", unknown>;
}

const toData = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, serialize).replace(/\b[\da-f]{16}\b/g, "REVISION"));

function serialize(this: Record<string, unknown>, name: string, value: unknown): unknown {
  if (name === "deposed" && typeof value === "string") return "DEPOSED";
  if (name === "file" || (name === "type" && typeof value === "object")) return undefined;
  if (this[name] instanceof Uint8Array) return Buffer.from(this[name]).toString();
  if (value instanceof Map || value instanceof CompactEntries) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  return name === "data" && value?.constructor.name === "BigFloat" ? String(value) : value;
}

/** @module Runs procedures in shards. A single process with its own copy of the hosts is the oracle. */

import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { loadConfiguration, loadProcedure } from "../../../src/compiler/source/load-configuration.ts";
import type { HostInMaintenance } from "../../../src/engine/apply-outcome.ts";
import type { EventSink } from "../../../src/engine/event.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";
import { readAllDrainedHosts } from "../../../src/fleet/storage/fleet-maintenance-store.ts";
import {
  connectMemoryStorage,
  createMemoryData,
  type MemoryData,
} from "../../../src/fleet/testing/memory-storage.ts";
import {
  describeResult,
  runSharded,
  runUnsharded,
  type ShardedTestRun,
  type TestRunOptions,
} from "../../../src/fleet/testing/sharded-run.ts";
import { testSeed } from "../../support/seed.ts";

const webHosts = ["w0", "w1", "w2", "w3"];
const machines = [...webHosts, "lb"];
const twoShards = [
  ["w0", "w3"],
  ["lb", "w1", "w2"],
];

/** Returns a block whose command appears as `run NAME` in the changes of its host. */
const command = (type: string, name: string, more = "", text = name): string =>
  `${type} "${name}" {\n${more}\nrunner {\nname = "${text}"\n}\n}\n`;
const action = (unit: number, more = "") =>
  `{\n${more}\nservice {\nname = "unit${unit}"\naction = "restart"\n}\n}\n`;
/** Returns a block that drains a host with `unit8`, and returns it to service with `unit9`. */
const maintenance = (more = "") =>
  `maintenance "lb" {\nbefore "out" ${action(8, more)}after "in" ${action(9, more)}}\n`;
const rollout = (settings: string) => `rollout {\n${settings}\n}\n`;
const cleanup = command("on_error", "alert") + command("on_error", "page") + command("finally", "tidy");
const sharedCleanup =
  command("on_error", "report", "run_once = true") + command("finally", "unlock", "run_once = true");
const notifying = thingStep("config", "notify = [handler.restart]") + unitHandler("restart", 0);
const work = command("step", "work");

/** Loads a circuit with a `maintenance` block, and the procedure `p` with the given members. */
async function load(members: string, v = "a", hosts = webHosts) {
  const { directory, write } = memoryProject([]);
  const list = (names: readonly string[]) => `{ ${names.map((name) => `${name} = "${name}"`).join(", ")} }`;
  write(`variable "v" {\ndefault = "${v}"\n}
circuit "balancer" {\nhosts = ${list(["lb"])}\n${thingStep("base")}}
circuit "web" {\nhosts = ${list(webHosts)}\n${rollout("batch = 1")}
maintenance "drain" {\nbefore "out" ${action(1)}after "in" ${action(2)}}\n${thingStep("app")}}
procedure "p" {\nhosts = ${list(hosts)}\n${members}}\n`);
  const root = await loadConfiguration(directory, { kinds: memoryKinds });
  const procedure = await loadProcedure(root, root.procedures![0]!, { kinds: memoryKinds });
  expect(
    [...root.diagnostics, ...procedure.diagnostics]
      .filter(({ severity }) => severity === "error")
      .map(({ summary }) => summary),
  ).toEqual([]);
  return { root, procedure };
}

interface Round extends TestRunOptions {
  /** The prefix of the commands that fail on each machine, or `down`. */
  readonly faults?: Readonly<Record<string, string>>;
  /** Whether to apply the circuits instead of running the procedure. */
  readonly isApply?: true;
  readonly v?: string;
  readonly hosts?: string[];
  /** The step after whose first completion the run is cancelled. */
  readonly cancelsAfter?: string;
  /** A change that the run must make, or the code of a diagnostic that it must report. */
  readonly shows?: string;
  /** A host in maintenance that `-limit` excludes. The warning is reported only if the host's shard is opened. */
  readonly unselectedInMaintenance?: string;
}

const cases: Readonly<Record<string, readonly [members: string, ...Round[]]>> = {
  "handlers and drains only for changes": [
    rollout("batch = 2") + maintenance() + thingStep("first") + notifying,
    { shows: "w2 service unit0" },
    { shows: "w2 service unit9" },
    { v: "b", selection: { limit: ["w1"] } },
    { v: "b", shows: "w3 service unit8" },
  ],
  "a failure budget, and hosts left in maintenance": [
    rollout("batch = [1, 2]\nmax_failures = 1") + maintenance() + notifying + work + cleanup,
    { faults: { w1: "run work", w2: "service unit0" }, shows: "w1 run page" },
    { isApply: true, shows: "host-in-maintenance" },
    { faults: { w2: "service unit9" }, shows: "w2 run alert" },
    { hosts: ["w0", "w1"], shows: "host-in-maintenance" },
    {},
  ],
  "failing cleanup steps": [
    rollout("batch = 2\nmax_failures = 1") + work + cleanup + command("finally", "last"),
    { faults: { w0: "run", w1: "run tidy" }, shows: "w1 run last" },
    { faults: { w1: "down" } },
  ],
  "run_once steps and cleanup": [
    rollout("batch = 2") +
      thingStep("seed", "run_once = true") +
      thingStep("copy", "", '"s${substr(step.seed.revision, 0, 0)}"') +
      sharedCleanup +
      cleanup,
    { faults: { w2: "put copy" }, shows: "w0 run report" },
    { v: "b", faults: { w0: "put seed" } },
    { v: "c", selection: { limit: ["w1", "w2"] } },
    { v: "d", shows: "w0 run unlock" },
  ],
  "the results of failed and omitted steps": [
    command("step", "once", "run_once = true") +
      work +
      command("step", "next") +
      command(
        "finally",
        "tell",
        "",
        "tell-${step.once.revision == null}-${step.work.revision == null}-${step.next.revision == null}",
      ),
    { faults: { w1: "run work" }, shows: "w1 run tell-false-true-true" },
    { faults: { w0: "run once" } },
  ],
  "conditions and ignored errors": [
    command("step", "probe", "ignore_errors = true") +
      command("step", "maybe", 'when = host.name != "w1"') +
      thingStep("late", "when = step.maybe.revision != null") +
      maintenance(),
    { faults: { w2: "run probe" }, shows: "w2 run maybe" },
  ],
  "run_on with a shared handler": [
    `${rollout("batch = 2") + maintenance('run_on = "lb"')}step "up" {\nrun_on = "lb"\nnotify = [handler.reload]\nthing {\nname = "up-\${host.name}"\ncontent = var.v\n}\n}
handler "reload" {\nrun_on = "lb"\nservice {\nname = "unit3"\naction = "restart"\n}\n}\n`,
    { shows: "lb service unit3" },
    {},
    { v: "b", selection: { limit: ["w2"] }, shows: "lb service unit8" },
    { v: "b" },
    { v: "c", faults: { lb: "service unit3" } },
  ],
  "facts of other hosts": [
    thingStep("peers", "", 'join("+", [for one in circuit.p.hosts : one.facts.hostname])'),
    { shows: "w1 put peers w0+w1+w2+w3" },
  ],
  'on_failure = "stop"': [
    `on_failure = "stop"\n${work}${notifying}${cleanup}`,
    { faults: { w1: "run work" }, shows: "w0 run tidy" },
  ],
  'order = "host"': [
    `order = "host"\n${maintenance()}${work}${notifying}${cleanup}${sharedCleanup}`,
    { faults: { w1: "run work" }, shows: "w0 run report" },
  ],
  "a host that an apply has left in maintenance": [
    maintenance() + work,
    { isApply: true },
    { isApply: true, v: "b", faults: { w1: "put app" } },
    { shows: "procedure-during-maintenance" },
    { selection: { limit: ["w0", "w2"] }, shows: "w2 run work", unselectedInMaintenance: "w1" },
  ],
  "a cancellation": [
    rollout("batch = [1, 2]") + maintenance() + work + notifying + cleanup,
    { cancelsAfter: "work", shows: "w0 run tidy" },
    {},
  ],
  "a cancellation before a finally step with run_once": [
    rollout("batch = [1, 2]") + work + notifying + cleanup + sharedCleanup,
    { cancelsAfter: "work", shows: "w0 run unlock" },
  ],
};

function prepareRound({ hosts, provider }: MemoryHosts, { faults = {}, cancelsAfter }: Round) {
  for (const [name, host] of hosts)
    Object.assign(host, { isDown: faults[name] === "down", fails: faults[name] });
  const cancellation = new AbortController();
  const createProvider: MemoryHosts["provider"] = () => {
    const own = provider();
    return {
      ...own,
      applyResource: (request) =>
        own.applyResource(request).finally(() => {
          if (request.instance?.address.includes(`__${cancelsAfter}[`)) cancellation.abort();
        }),
    };
  };
  const results: string[] = [];
  const events: EventSink = (event) => {
    if (event.kind === "apply_complete") results.push(`${event.subject.address} ${event.unchanged}`);
  };
  return { results, options: { createProvider, events, signal: cancellation.signal } };
}

/** Returns the changes of each web host in order. Hosts that run in parallel have no common order on the balancer. */
const listChanges = ({ done }: MemoryHosts) => ({
  own: webHosts.map((host) => done.filter((line) => line.startsWith(host))),
  all: done.toSorted(),
});

/** Returns the steps in the order in which they have run on any host. */
const listSteps = ({ done }: MemoryHosts) =>
  done.map((line) => line.split(" ")[2]!.replace(/-.*/, "")).filter((step, i, all) => step !== all[i - 1]);

const readDrained = (data: MemoryData) => readAllDrainedHosts(connectMemoryStorage(data).objects);

describe.each([
  ["two shards", twoShards],
  ["one shard per host", machines.map((host) => [host])],
])("with %s", (_, layout) => {
  test.each(Object.entries(cases))(
    "agrees with one process on %s",
    { timeout: 120_000 },
    async (_title, [members, ...rounds]) => {
      const [single, sharded, data] = [memoryHosts(machines), memoryHosts(machines), createMemoryData()];
      const statePath = join(memoryProject([]).directory, "terraform.tfstate");
      let drained: readonly HostInMaintenance[] = [];
      const procedureMaintenance = {
        read: async () => drained,
        async update(edit: (stored: typeof drained) => typeof drained) {
          drained = edit(drained);
          return undefined;
        },
      };
      for (const [i, round] of rounds.entries()) {
        const { root, procedure } = await load(members, round.v, round.hosts);
        const common = {
          selection: round.selection ?? {},
          ...(round.isApply ? { configuration: root } : { configuration: procedure, root }),
        };
        const [one, other] = [prepareRound(single, round), prepareRound(sharded, round)];
        const states = structuredClone([data.states, data.segments]);
        const expected = await runUnsharded({ ...common, ...one.options, statePath, procedureMaintenance });
        const actual = await runSharded({ ...common, ...other.options, data, layout });
        const title = `round ${i}`;
        const isUnopened = layout.some(
          (hosts) =>
            hosts.includes(round.unselectedInMaintenance ?? "") &&
            !hosts.some((host) => round.selection!.limit!.includes(host)),
        );
        const diagnostics = expected.diagnostics.filter(
          ({ code }) => !isUnopened || code !== "host-in-maintenance",
        );
        expect(describeResult(actual), title).toEqual(describeResult({ ...expected, diagnostics }));
        expect(listChanges(sharded), title).toEqual(listChanges(single));
        expect(other.results.sort(), title).toEqual(one.results.sort());
        if (!/order =|maintenance/.test(members))
          expect(listSteps(sharded), title).toEqual(listSteps(single));
        expect(new Set(await readDrained(data)), title).toEqual(new Set(drained));
        if (!round.isApply) expect([data.states, data.segments], title).toEqual(states);
        if (round.shows)
          expect([...single.done, ...expected.diagnostics.map(({ code }) => code)], title).toContain(
            round.shows,
          );
        for (const { done } of [single, sharded]) done.length = 0;
      }
    },
  );
});

/**
 * Pauses the worker before the `n`th write of the run, and lets another one continue the stage. The first worker resumes
 * when the stage has ended, without noticing that it has lost its lease.
 */
function pauseAtWrite(data: MemoryData, n: number) {
  const progress = { writes: 0, resumed: Promise.resolve() as Promise<unknown> };
  const wrap: ShardedTestRun["wrap"] = (activities, createWorker) => ({
    ...activities,
    applyStage: (task) =>
      new Promise((resolve, reject) => {
        let pause: Promise<unknown> | undefined;
        const storage = connectMemoryStorage(data, () => {
          if (pause === undefined && progress.writes++ === n) {
            // The delay lets the operations that the first worker has already sent reach their hosts.
            pause = delay(5)
              .then(() => activities.applyStage(task))
              .then(resolve, reject);
            progress.resumed = attempt;
          }
          return pause;
        });
        const attempt = createWorker(storage)
          .applyStage(task)
          .then(
            (result) => pause ?? resolve(result),
            (error) => pause ?? reject(error),
          );
      }),
  });
  return { wrap, progress };
}

test("repeats no command and reports drained hosts if another worker continues after any write", {
  timeout: 600_000,
}, async () => {
  const { root, procedure } = await load(
    rollout("batch = 2\nmax_failures = 4") + maintenance() + notifying + work + cleanup + sharedCleanup,
  );
  const seen = new Set<string>();
  // Trying every write takes many minutes, so the seed selects a sample.
  const stride = 23;
  for (let n = testSeed % stride; ; n += stride) {
    const [fleet, data] = [memoryHosts(machines), createMemoryData()];
    const { wrap, progress } = pauseAtWrite(data, n);
    const { outcome, diagnostics } = await runSharded({
      configuration: procedure,
      root,
      createProvider: fleet.provider,
      layout: twoShards,
      data,
      wrap,
    });
    await progress.resumed;
    const title = `paused at write ${n}`;
    expect(fleet.done, title).toEqual([...new Set(fleet.done)]);
    expect(
      diagnostics.filter(({ code }) => code !== "outcome-unknown"),
      title,
    ).toEqual([]);
    expect(data.states.size + data.segments.size, title).toBe(0);
    for (const host of webHosts) {
      const own = fleet.done
        .flatMap((line) => (line.startsWith(host) ? line.split(" ")[2]! : []))
        .filter((step) => !/report|unlock/.test(step));
      const unknown = outcome!.failed.filter(
        (one) => one.host === host && !/report|unlock/.test(one.address),
      );
      const isReported = outcome!.inMaintenance!.hosts.includes(host);
      if (unknown.length === 0)
        expect([own.join(" "), isReported], title).toEqual(["unit8 config work unit0 unit9 tidy", false]);
      else if (!unknown[0]!.address.includes("tidy"))
        expect(own.slice(-3), title).toEqual(["alert", "page", "tidy"]);
      if (own.includes("unit8") && !own.includes("unit9")) expect(isReported, title).toBe(true);
      seen.add(unknown.length === 0 ? "finished" : isReported ? "in maintenance" : "failed");
    }
    if (progress.writes <= n) break;
  }
  expect([...seen]).toEqual(expect.arrayContaining(["finished", "in maintenance"]));
});

test("refuses run_on with the address of a host that a circuit places in another zone", async () => {
  const { directory, write } = memoryProject([]);
  write(`terraform {\nbackend "pg" {}\n}\nfleet {}
circuit "balancer" {\nhosts = { lb = { address = "lb", zone = "dmz" } }\n${thingStep("base", "", '"x"')}}
procedure "p" {\nhosts = { w0 = "w0" }\n${command("step", "visit", 'run_on = { address = "lb" }')}}\n`);
  const root = await loadConfiguration(directory, { kinds: memoryKinds });
  const configuration = await loadProcedure(root, root.procedures![0]!, { kinds: memoryKinds });
  const [{ provider, done }, data] = [memoryHosts(machines), createMemoryData()];
  const { diagnostics } = await runSharded({
    ...{ configuration, root, data },
    createProvider: provider,
    layout: [["w0"]],
    wrap: (_, createWorker) => createWorker(connectMemoryStorage(data), ["default"]),
  });
  expect(diagnostics.map(({ code }) => code)).toEqual(["host-outside-zone"]);
  expect(done).toEqual([]);
});

/**
 * @module Executes fault runs one after another. A lane has its own servers and two workers, so several lanes can wait
 * for their leases at the same time without affecting each other.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { type FaultProxy, startFaultProxy } from "../../../../src/host/ssh/testing/fault-proxy.ts";
import { createWorkerFixture, type FleetServers, type TestWorker } from "../worker-fixture.ts";
import type { FaultSite } from "./fault-site.ts";
import { type FaultCase, faults } from "./faults.ts";
import { findViolations, type RunEvidence, type RunReport } from "./find-violations.ts";
import { type Client, startClient } from "./start-client.ts";

export interface FaultResult extends FaultCase {
  /** The activity that was running at the moment of the fault. Without one, the run does not count. */
  readonly hit: string | undefined;
  readonly order: FaultSite["order"];
  readonly isFinished: boolean;
  readonly violations: readonly string[];
  readonly seconds: number;
  /** The evidence, the output of the clients and the logs of the workers. */
  readonly details: string;
}

interface Member {
  worker: TestWorker;
  readonly proxy: FaultProxy;
}

/** An attempt of an activity, according to the log of its worker. Times are milliseconds since the epoch. */
interface Activity {
  readonly member: Member;
  readonly run: string;
  readonly name: string;
  readonly shard: unknown;
  readonly start: number;
  end: number;
}

/** The numbers of activities up to the last stage, and of commands, in a run without a fault. */
const [activityCounts, commandCount] = [{ step: 33, host: 21 }, 12];

/** The longest time in milliseconds for which a slow command delays the run that has started it. */
const holdMs = 75_000;

type Fixture = Awaited<ReturnType<typeof createWorkerFixture>>;

export class FaultLane {
  readonly #servers: FleetServers;
  readonly #site: FaultSite;
  readonly #fixture: Fixture;
  readonly #members: Member[] = [];
  #clients: Client[] = [];
  #runCount = 0;
  #startTime = 0;

  private constructor(servers: FleetServers, site: FaultSite, fixture: Fixture) {
    this.#servers = servers;
    this.#site = site;
    this.#fixture = fixture;
  }

  /**
   * Starts the workers and applies the first release. Call it inside a test.
   * @param backend a `backend` block to use instead of PostgreSQL
   */
  static async start(servers: FleetServers, site: FaultSite, backend?: string): Promise<FaultLane> {
    const fixture = await createWorkerFixture(servers, site.renderCircuit(), backend);
    const lane = new FaultLane(servers, site, fixture);
    onTestFinished(() => {
      for (const client of lane.#clients) client.kill();
    });
    await fixture.run("apply -auto-approve -local -var=release=first");
    for (let i = 0; i < 2; i++) {
      const proxy = await startFaultProxy(servers.postgres.port);
      onTestFinished(proxy.close);
      lane.#members.push({ proxy, worker: await lane.#startWorker(proxy) });
    }
    return lane;
  }

  /** Applies a new release with a fault, applies it again if the run has stopped, and checks the guarantees. */
  async run(faultCase: FaultCase): Promise<FaultResult> {
    const release = `release-${++this.#runCount}.0`;
    this.#site.clearEvents();
    [this.#clients, this.#startTime] = [[], Date.now()];
    const client = this.#start(`apply -auto-approve -json -var=release=${release}`);
    const injection = await this.#inject(faultCase, client);
    const timer = setTimeout(() => this.#site.release(), injection?.isOrphaning ? holdMs : 3000);
    const report = injection?.hasKilledClient ? await this.#takeOver(client) : await client.readReport();
    await injection?.ended;
    clearTimeout(timer);
    const hit = injection && this.#findHit(injection.member, injection.time);
    const evidence = await this.#collectEvidence(release, report, faultCase);
    const details = this.#describe(evidence, injection?.time);
    await this.#replaceKilledWorkers();
    return {
      ...faultCase,
      hit,
      order: this.#site.order,
      isFinished: report.status === 0,
      violations: findViolations(evidence),
      seconds: Math.round((Date.now() - this.#startTime) / 1000),
      details,
    };
  }

  /** Waits for the point of the fault, and injects it. Returns undefined if the run has ended first. */
  async #inject(faultCase: FaultCase, client: Client) {
    const { fault, length } = faultCase;
    const activity = await this.#waitForPoint(faultCase, client);
    if (activity === undefined) return undefined;
    const { member } = activity;
    const time = Date.now();
    const ended = faults[fault]({ ...member, servers: this.#servers, killClient: client.kill }, length);
    const hasKilledClient = fault === "kill client";
    return { member, time, ended, hasKilledClient, isOrphaning: /worker|process/.test(fault) };
  }

  /** Returns an activity that is running at the chosen point. */
  async #waitForPoint(
    { trigger, position, offset }: FaultCase,
    client: Client,
  ): Promise<Activity | undefined> {
    const waitFor = async <T>(find: () => T | undefined): Promise<T | undefined> => {
      while (client.isRunning() && find() === undefined) await delay(25);
      return find();
    };
    const listRunning = () => this.#listActivities().filter(({ end }) => end === Infinity);
    let shard: unknown;
    if (trigger === "activity") {
      const activity = await waitFor(
        () => this.#listActivities()[Math.floor(position * activityCounts[this.#site.order])],
      );
      const previous = this.#listActivities().findLast(({ end }) => end < Infinity);
      await delay(offset * Math.min(previous === undefined ? 1000 : previous.end - previous.start, 1500));
      shard = activity?.shard;
    } else {
      const listStarts = () => this.#site.readEvents().filter(({ kind }) => kind === "start");
      const command = await waitFor(() => listStarts()[Math.floor(position * commandCount)]);
      if (command === undefined) return undefined;
      if (trigger === "slow command") this.#site.hold(command);
      await delay(offset * 300);
      shard = `default-${this.#site.hostNames.indexOf(command.host) + 1}`;
    }
    return waitFor(() => listRunning().find((one) => one.shard === shard) ?? listRunning()[0]);
  }

  /** The log arrives with a delay, so only its final form shows whether an activity was running. */
  #findHit(member: Member, time: number): string | undefined {
    return this.#listActivities().find(
      (one) =>
        one.member === member && one.start <= time && time < one.end && !one.name.startsWith("release"),
    )?.name;
  }

  /** Lists the activities of the current run in the order of their start. */
  #listActivities(): readonly Activity[] {
    const activities: Activity[] = [];
    for (const member of this.#members) {
      const running = new Map<string, Activity>();
      for (const { time, message, run, activity: name, shard, stage, attempt } of this.#readLog(member)) {
        const [key, at] = [JSON.stringify([run, name, shard, stage, attempt]), Date.parse(String(time))];
        if (message === "Activity started") {
          running.set(key, { member, run: String(run), name: String(name), shard, start: at, end: Infinity });
          activities.push(running.get(key)!);
        } else if (running.has(key)) running.get(key)!.end = at;
      }
    }
    const run = activities.sort((a, b) => a.start - b.start).find(({ name }) => name === "planShard")?.run;
    return activities.filter((activity) => activity.run === run);
  }

  #readLog({ worker: { log } }: Member): TestWorker["log"] {
    return log.slice(log.findLastIndex(({ time }) => Date.parse(String(time)) < this.#startTime) + 1);
  }

  /** Continues the run of a killed client as an operator would: approves it if necessary, and otherwise attaches. */
  async #takeOver(killed: Client): Promise<RunReport> {
    await killed.ended;
    const activities = this.#listActivities();
    if (!activities.some(({ name }) => name === "applyStage")) {
      const report = await this.#start(`runs approve -auto-approve -json ${activities[0]!.run}`).readReport();
      if (!report.errors.includes("run-not-awaiting-approval")) return report;
    }
    return this.#attach();
  }

  #attach(): Promise<RunReport> {
    return this.#start(`runs attach -json ${this.#listActivities()[0]!.run}`).readReport();
  }

  async #collectEvidence(release: string, report: RunReport, { fault }: FaultCase): Promise<RunEvidence> {
    const state = await this.#pullState();
    const afterRun = this.#site.takeSnapshot();
    const repair = report.status === 0 ? undefined : await this.#repair(release);
    this.#site.release();
    const plan = await this.#start(
      `plan -local -json -detailed-exitcode -var=release=${release}`,
    ).readReport();
    const laterReport = fault === "pause worker" ? await this.#attach() : undefined;
    return {
      release,
      report,
      laterReport,
      afterRun,
      state,
      repair,
      afterRepair: this.#site.takeSnapshot(),
      plan,
    };
  }

  async #pullState(): Promise<RunEvidence["state"]> {
    const client = this.#start("state pull");
    await client.ended;
    const { resources } = JSON.parse(client.printed.stdout) as {
      resources: { type: string; name: string; instances: { index_key: string; attributes: unknown }[] }[];
    };
    return new Map(
      resources.flatMap(({ type, name, instances }) =>
        instances.map((one) => [`${type}.${name}["${one.index_key}"]`, JSON.stringify(one.attributes)]),
      ),
    );
  }

  /** Applies again. A slow command of the stopped run continues until this apply has had the time to overlap it. */
  async #repair(release: string): Promise<RunReport> {
    const client = this.#start(`apply -auto-approve -json -var=release=${release}`);
    let length = 0;
    // The output stops when the apply waits for the slow command.
    while (
      client.isRunning() &&
      (!client.printed.stdout.includes('"apply_start"') || client.printed.stdout.length > length)
    ) {
      length = client.printed.stdout.length;
      await Promise.race([delay(3000), client.ended]);
    }
    this.#site.release();
    return client.readReport();
  }

  #start(commandLine: string): Client {
    this.#clients.push(startClient(commandLine, join(this.#fixture.root, "client"), this.#fixture.env));
    return this.#clients.at(-1)!;
  }

  #startWorker(proxy: FaultProxy): Promise<TestWorker> {
    const { connection, port } = this.#servers.postgres;
    return this.#fixture.startWorker([], { PG_CONN_STR: connection.replace(`:${port}/`, `:${proxy.port}/`) });
  }

  async #replaceKilledWorkers(): Promise<void> {
    for (const member of this.#members)
      if (member.worker.process.signalCode === "SIGKILL")
        member.worker = await this.#startWorker(member.proxy);
  }

  #describe({ state: _, ...evidence }: RunEvidence, time: number | undefined): string {
    return [
      `Fault at ${time && new Date(time).toISOString()}`,
      JSON.stringify(evidence),
      ...this.#clients.map(({ printed }) => printed.stdout + printed.stderr),
      ...this.#members.map((member) =>
        this.#readLog(member)
          .map((entry) => JSON.stringify(entry))
          .join("\n"),
      ),
    ].join("\n\n");
  }
}

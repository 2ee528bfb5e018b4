/** @module Measures a rollout on lab hosts in two isolated zones, on workers and in one process that reaches all hosts. */
import { equal } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { findPostgres, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { forwardPort } from "../../support/forward-port.ts";
import { type Lab, openLab } from "../../support/lab/lab.ts";
import { must } from "../../support/lab/run.ts";
import { startTemporal } from "../../support/temporal.ts";
import type { Benchmark } from "../figure.ts";
import { createIsolatedNetwork, type IsolatedNetwork, probeHosts, probeScript } from "./isolated-network.ts";
import { formatShopCircuit, type LabZone, verifyShop } from "./shop-circuit.ts";

const defaultHostCount = 40;
const workersPerZone = 2;

const workNames = { first: "First apply in two zones", plan: "No-op plan in two zones" } as const;

/** The time of each command in seconds. */
type Round = Readonly<Record<keyof typeof workNames, number>>;

/** Registers a function that runs at the end of the enclosing {@link withCleanup}. */
type Defer = (cleanup: () => unknown) => void;

/** The network in which a process runs, and the variables with which it reaches the servers from there. */
interface Location {
  readonly launcher: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

interface Site {
  readonly root: string;
  readonly program: string;
  readonly zones: readonly (LabZone & Location & IsolatedNetwork)[];
  /** The location of the workers' client, which reaches no host. */
  readonly office: Location & IsolatedNetwork;
  /** The location of the single process, which reaches all hosts. */
  readonly controller: Location;
}

export const zonesBenchmark: Benchmark = async ({ rounds, dist, only, hostCount = defaultHostCount }) => {
  const works = (["first", "plan"] as const).filter((work) => only?.test(workNames[work]) ?? true);
  if (works.length === 0) return [];
  const [sharded, single]: [Round[], Round[]] = [[], []];
  await withCleanup(async (defer) => {
    const site = await createSite(dist, hostCount, defer);
    await verifyIsolation(site);
    for (let round = 0; round < rounds; round++) {
      sharded.push(await measureRound(site, `sharded_${round}`, true));
      await resetHosts(site);
      single.push(await measureRound(site, `single_${round}`, false));
      if (round + 1 < rounds) await resetHosts(site);
    }
  });
  return works.map((work) => ({
    name: `${workNames[work]}, time`,
    unit: "s",
    values: sharded.map((round) => round[work]),
    reference: { name: "one process", values: single.map((round) => round[work]) },
  }));
};

async function withCleanup<Result>(work: (defer: Defer) => Promise<Result>): Promise<Result> {
  const cleanups: (() => unknown)[] = [];
  try {
    return await work((cleanup) => cleanups.unshift(cleanup));
  } finally {
    for (const cleanup of cleanups) await Promise.resolve().then(cleanup).catch(console.error);
  }
}

async function createSite(dist: string, hostCount: number, defer: Defer): Promise<Site> {
  const [temporalProgram, postgresPrograms] = [findTestProgram("temporal"), findPostgres()];
  if (temporalProgram === undefined || postgresPrograms === undefined)
    throw new Error("The zones benchmark needs Temporal and PostgreSQL.");
  const root = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  defer(() => rmSync(root, { recursive: true, force: true }));
  const key = join(root, "key");
  await must(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key]);
  writeFileSync(join(root, "allowed_signers"), `bench ${readFileSync(`${key}.pub`, "utf8")}`);
  const temporal = await startTemporal(temporalProgram);
  defer(temporal.close);
  const postgres = await startPostgres(postgresPrograms);
  defer(postgres.close);
  const env = {
    PATH: process.env.PATH,
    HOME: root,
    CONN3X_SIGNING_KEY: key,
    PG_CONN_STR: postgres.connection,
  };

  async function createLocation(name: string): Promise<Location & IsolatedNetwork & { readonly lab: Lab }> {
    const lab = await openLab({ name: `bench-zones-${name}`, log: console.error });
    defer(lab.down);
    const network = await createIsolatedNetwork(lab);
    defer(network.close);
    const database = await forwardPort(lab, postgres.port);
    defer(database.close);
    const frontend = await forwardPort(lab, Number(temporal.address.split(":")[1]));
    defer(frontend.close);
    const PgConnStr = postgres.connection.replace(`127.0.0.1:${postgres.port}`, database.address);
    return { ...network, lab, env: { ...env, PG_CONN_STR: PgConnStr, TEMPORAL_ADDRESS: frontend.address } };
  }

  const zones = [];
  for (const [index, name] of ["east", "west"].entries()) {
    const location = await createLocation(name);
    // The names alternate between the zones, so that each batch has hosts in both.
    const numbers = Array.from({ length: hostCount }, (_, n) => n).filter((n) => n % 2 === index);
    const hosts = await location.lab.up(numbers.map((n) => `web${String(n).padStart(3, "0")}`));
    zones.push({ ...location, name, hosts });
  }
  const office = await createLocation("office");
  return { root, program: join(dist, "conn3x.cjs"), zones, office, controller: { launcher: [], env } };
}

/** Checks that the workers and hosts of a zone reach exactly the hosts of that zone, and that the client reaches none. */
async function verifyIsolation({ zones, office }: Site): Promise<void> {
  const all = zones.flatMap(({ hosts }) => hosts);
  equal(await probeHosts(office, all), "");
  for (const zone of zones) {
    const own = zone.hosts.map(({ address }) => `${address}\n`).join("");
    equal(await probeHosts(zone, all), own);
    equal(
      await zone.hosts[0]!.must(`set -- ${all.map(({ address }) => address).join(" ")}; ${probeScript}`),
      own,
    );
  }
}

async function resetHosts({ zones }: Site): Promise<void> {
  for (const { hosts } of zones) await Promise.all(hosts.map((host) => host.reset()));
}

/** Applies the circuit to new hosts with an empty, encrypted state, plans it again, and verifies the hosts. */
const measureRound = (site: Site, name: string, usesWorkers: boolean): Promise<Round> =>
  withCleanup(async (defer) => {
    const settings = formatSettings(name) + (usesWorkers ? fleetBlock : "");
    const initialise = async (role: string, location: Location, text: string) => {
      const cwd = join(site.root, `${name}_${role}`);
      mkdirSync(cwd);
      writeFileSync(join(cwd, "main.circuit.hcl"), text);
      const start = (...args: string[]) => startCommand(location, cwd, [site.program, ...args]);
      await timeCommand(start("init"));
      return start;
    };
    for (const zone of usesWorkers ? site.zones : []) {
      const start = await initialise(zone.name, zone, settings);
      for (let i = 0; i < workersPerZone; i++) {
        const worker = start("worker", `-zone=${zone.name}`, "-allowed-signers=../allowed_signers");
        defer(worker.stop);
        await worker.waitFor('"Worker started"');
      }
    }
    const client = usesWorkers ? site.office : site.controller;
    const start = await initialise("client", client, settings + formatShopCircuit(site.zones));
    const first = await timeCommand(start("apply", "-auto-approve"));
    const plan = await timeCommand(start("plan", "-detailed-exitcode"));
    await verifyShop(site.zones.flatMap(({ hosts }) => hosts));
    return { first, plan };
  });

function startCommand({ launcher, env }: Location, cwd: string, args: readonly string[]) {
  const [program, ...rest] = [...launcher, process.execPath, ...args];
  const child = spawn(program!, rest, { cwd, env, stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout });
  const output: string[] = [];
  lines.on("line", (line) => output.push(line));
  const exited = once(child, "close").then(([status]) => ({
    status,
    error: new Error(`"conn3x ${args[1]}" exited with ${status}:\n${output.slice(-40).join("\n")}`),
  }));
  return {
    exited,
    waitFor: (text: string) =>
      new Promise<void>((resolve, reject) => {
        lines.on("line", (line) => line.includes(text) && resolve());
        void exited.then(({ error }) => reject(error));
      }),
    stop: () => child.kill("SIGTERM") && exited,
  };
}

/** Returns the duration in seconds of a command that has just started. Throws if its exit status is not 0. */
async function timeCommand({ exited }: ReturnType<typeof startCommand>): Promise<number> {
  const started = performance.now();
  const { status, error } = await exited;
  if (status !== 0) throw error;
  return (performance.now() - started) / 1000;
}

/** Each location overrides the address. */
const fleetBlock = 'fleet {\n  shard_size = 10\n  temporal {\n    address = "127.0.0.1:7233"\n  }\n}\n';

const formatSettings = (schema: string): string => `terraform {
  backend "pg" {
    schema_name = "${schema}"
  }
  encryption {
    key_provider "pbkdf2" "main" {
      passphrase = "the passphrase of the benchmark"
    }
    method "aes_gcm" "main" {
      keys = key_provider.pbkdf2.main
    }
    state {
      method   = method.aes_gcm.main
      enforced = true
    }
  }
}
`;

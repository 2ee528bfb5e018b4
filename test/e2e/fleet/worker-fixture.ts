/** @module A fixture with Temporal, PostgreSQL, signing keys, a client's directory and `conn3x worker` processes. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { beforeAll, expect, onTestFailed, onTestFinished } from "vitest";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { builtProgram, type RunOptions } from "../../support/program.ts";
import { startTemporal, type TemporalServer } from "../../support/temporal.ts";

export interface FleetServers {
  readonly temporal: TemporalServer;
  readonly postgres: PostgresServer;
}

export interface TestWorker {
  readonly process: ChildProcess;
  /** The parsed lines of the log so far. */
  readonly log: readonly Record<string, unknown>[];
  /** The worker's own temporary directory. */
  readonly temporaryDirectory: string;
  /** Resolves with the exit code. */
  readonly exited: Promise<number | null>;
  /** Requests `/healthz` or `/metrics`. */
  request(path: string): Promise<Response>;
}

const [temporalProgram, postgresPrograms] = [findTestProgram("temporal"), findPostgres()];

export const hasFleetServers = temporalProgram !== undefined && postgresPrograms !== undefined;

/** The options of `expect.poll` for a condition that depends on other processes. */
export const patiently = { timeout: 100_000, interval: 100 };

export async function startFleetServers(): Promise<FleetServers & { close(): Promise<void> }> {
  const [temporal, postgres] = await Promise.all([
    startTemporal(temporalProgram!),
    startPostgres(postgresPrograms!),
  ]);
  return {
    temporal,
    postgres,
    close: async () => void (await Promise.all([temporal.close(), postgres.close()])),
  };
}

/** Starts the servers for the enclosing `describe` block. They are available only inside tests. */
export function useFleetServers(): FleetServers {
  const servers = {} as FleetServers;
  beforeAll(async () => {
    const { close, ...started } = await startFleetServers();
    Object.assign(servers, started);
    return close;
  });
  return servers;
}

/**
 * Creates a client's and a worker's directory with one host per shard. Call it inside a test. The workers allow the
 * keys `author` and `reviewer`, but not `stranger`. The client signs as `author`.
 *
 * @param circuits the HCL that only the client has
 * @param backend a `backend` block to use instead of PostgreSQL
 */
export async function createWorkerFixture(
  { temporal, postgres }: FleetServers,
  circuits: string,
  backend?: string,
) {
  const root = mkdtempSync(join(tmpdir(), "conn3x-workers-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const name = `test_${randomBytes(4).toString("hex")}`;
  const getKey = (person: "author" | "reviewer" | "stranger"): string => join(root, person);
  const signers = (["author", "reviewer", "stranger"] as const).map((person) => {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", getKey(person)]);
    return `${person}@example.com ${readFileSync(`${getKey(person)}.pub`, "utf8")}`;
  });
  writeFileSync(join(root, "allowed_signers"), signers.slice(0, 2).join(""));
  const settings = `terraform {
  ${backend ?? `backend "pg" {\n    schema_name = "${name}"\n  }`}
}
fleet {
  shard_size = 1
  temporal {
    address = "${temporal.address}"
  }
}
`;
  const env = { HOME: root, PG_CONN_STR: postgres.connection, CONN3X_SIGNING_KEY: getKey("author") };
  for (const [directory, text] of Object.entries({ client: settings + circuits, worker: settings })) {
    mkdirSync(join(root, directory));
    writeFileSync(join(root, directory, "main.circuit.hcl"), text);
  }

  /** Runs a command as the client, asserts its exit status, and returns its output with whitespace collapsed. */
  async function run(commandLine: string, status = 0, options: RunOptions = {}): Promise<string> {
    const outcome = await builtProgram.run(commandLine.split(" "), {
      cwd: join(root, "client"),
      ...options,
      env: { ...env, ...options.env },
    });
    const output = outcome.stdout + outcome.stderr;
    expect(outcome.status ?? -1, output).toBe(status);
    return output.replace(/\s+/g, " ").trim();
  }

  async function startWorker(
    args: readonly string[] = [],
    variables: NodeJS.ProcessEnv = {},
  ): Promise<TestWorker> {
    const temporaryDirectory = mkdtempSync(join(root, "tmp-"));
    const options = [
      "-allowed-signers=../allowed_signers",
      "-allow-unencrypted-state",
      "-listen=127.0.0.1:0",
      ...args,
    ];
    const child = spawn(process.execPath, [builtProgram.file, "worker", ...options], {
      cwd: join(root, "worker"),
      env: {
        PATH: process.env.PATH,
        HOME: root,
        PG_CONN_STR: postgres.connection,
        TMPDIR: temporaryDirectory,
        ...variables,
      },
      stdio: ["ignore", "pipe", "ignore"],
    });
    const exited = once(child, "close").then(([status]) => status);
    const log: Record<string, unknown>[] = [];
    onTestFailed(() =>
      console.log(
        log
          .slice(-100)
          .map((entry) => JSON.stringify(entry))
          .join("\n"),
      ),
    );
    onTestFinished(async () => {
      child.kill("SIGKILL");
      await exited;
    });
    const port = await new Promise((resolve, reject) => {
      createInterface({ input: child.stdout }).on("line", (line) => {
        log.push(JSON.parse(line));
        if (log.at(-1)!.message === "Worker started") resolve(log.at(-1)!.port);
      });
      void exited.then(() => reject(new Error(JSON.stringify(log))));
    });
    return {
      process: child,
      log,
      temporaryDirectory,
      exited,
      request: (path) => fetch(`http://127.0.0.1:${port}${path}`),
    };
  }

  await run("init");
  await run("-chdir=../worker init");
  const created = new Date().toISOString();
  /** Lists the runs of this test. The other tests use the same namespace. */
  const listRuns = async () =>
    (JSON.parse(await run("runs list -json")) as Record<"id" | "status" | "started", string>[]).filter(
      ({ started }) => started >= created,
    );
  return { root, env, run, startWorker, getKey, listRuns };
}

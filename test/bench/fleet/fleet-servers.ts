/** @module Provides Temporal, PostgreSQL, a signing key and the simulated CLI for the `fleet` benchmark. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findPostgres, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { checkoutDirectory } from "../../support/lab/names.ts";
import { startTemporal } from "../../support/temporal.ts";
import type { BenchProject } from "./measure-command.ts";

/**
 * Creates an initialised project with an empty state.
 * @param shardSize the value of `shard_size`. Without it, the project has no `fleet` block.
 */
export type ProjectFactory = (circuit: string, shardSize?: number) => BenchProject;

/**
 * Starts the servers, calls `work`, and removes everything afterwards.
 * @throws Error if Temporal or PostgreSQL is not installed
 */
export async function withFleetServers<Result>(
  work: (createProject: ProjectFactory) => Promise<Result>,
): Promise<Result> {
  const [temporalProgram, postgresPrograms] = [findTestProgram("temporal"), findPostgres()];
  if (temporalProgram === undefined || postgresPrograms === undefined)
    throw new Error("The fleet benchmark needs Temporal and PostgreSQL.");
  const root = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  const servers: { close(): Promise<void> }[] = [];
  try {
    execFileSync(process.execPath, [join(checkoutDirectory(), "scripts/simulated-cli/build.mjs"), root]);
    const key = join(root, "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key]);
    const temporal = await startTemporal(temporalProgram);
    servers.push(temporal);
    const postgres = await startPostgres(postgresPrograms);
    servers.push(postgres);
    const program = join(root, "conn3x.cjs");
    const env = {
      PATH: process.env.PATH,
      HOME: root,
      PG_CONN_STR: postgres.connection,
      CONN3X_SIGNING_KEY: key,
    };
    let count = 0;
    return await work((circuit, shardSize) => {
      const name = `project_${++count}`;
      const directory = join(root, name);
      const settings =
        `terraform {\n  backend "pg" {\n    schema_name = "${name}"\n  }\n}\n` +
        (shardSize === undefined ? "" : formatFleetBlock(shardSize, temporal.address));
      for (const [role, text] of Object.entries({ client: settings + circuit, worker: settings })) {
        const cwd = join(directory, role);
        mkdirSync(cwd, { recursive: true });
        writeFileSync(join(cwd, "main.circuit.hcl"), text);
        execFileSync(process.execPath, [program, "init"], { cwd, env });
      }
      writeFileSync(join(directory, "allowed_signers"), `bench ${readFileSync(`${key}.pub`, "utf8")}`);
      return { program, directory, env };
    });
  } finally {
    await Promise.all(servers.map((server) => server.close()));
    rmSync(root, { recursive: true, force: true });
  }
}

const formatFleetBlock = (shardSize: number, address: string): string =>
  `fleet {\n  shard_size = ${shardSize}\n  temporal {\n    address = "${address}"\n  }\n}\n`;

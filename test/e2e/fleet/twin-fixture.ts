/**
 * @module Runs a configuration twice through the built CLI: in one process on three lab hosts, and with one shard per
 * host on three identical hosts. The single process is the oracle for the output, the hosts and the state.
 */

import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { beforeAll, expect, onTestFinished } from "vitest";
import { isBarrier } from "../../../src/compiler/index.ts";
import { findPostgres, type PostgresServer, startPostgres } from "../../../src/engine/testing/postgres.ts";
import { copyIds } from "../../support/copy-ids.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { builtProgram, reusedProgram } from "../../support/program.ts";

const programs = findPostgres();

export const hasPostgres = programs !== undefined;

const hostNames = ["web1", "web2", "lb"] as const;

/** One of the two copies of a configuration. */
export interface Twin {
  readonly hosts: Readonly<Record<(typeof hostNames)[number], LabHost>>;
  readonly directory: string;
  /** The PostgreSQL schema that contains the state. */
  readonly schema: string;
}

export interface TwinServers {
  readonly lab: ReturnType<typeof labHosts<6>>;
  postgres: PostgresServer;
}

/** Reserves the hosts and starts PostgreSQL for the enclosing `describe` block. */
export function useTwinServers(): TwinServers {
  const servers = { lab: labHosts(6) } as TwinServers;
  beforeAll(async () => {
    servers.postgres = await startPostgres(programs!);
    return () => servers.postgres.close();
  });
  return servers;
}

/** Renders a circuit for the hosts in `local.web` or in another expression. */
export const renderCircuit = (name: string, body: string, hosts = "local.web"): string => `
circuit "${name}" {
  hosts = ${hosts}
  ssh {
    user             = "deploy"
    private_key_file = local.key_file
    agent            = false
    become           = true
  }
${body}
}
`;

/** Renders a step or another labelled block with one nested block. Settings are separated by ` ; `. */
export const renderStep = (name: string, kind: string, settings: string, more = "", type = "step"): string =>
  `${type} "${name}" {\n${kind} {\n${settings}\n}\n${more}\n}\n`.replaceAll(" ; ", "\n");

/** Creates both copies. Call it inside a test. The configuration can use `local.hosts`, `local.web` and `local.key_file`. */
export async function createTwins({ lab, postgres }: TwinServers) {
  const root = mkdtempSync(join(tmpdir(), "conn3x-twins-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const [single, sharded] = ["a", "b"].map((name, i): Twin => {
    const [web1, web2, lb] = lab.hosts.slice(3 * i) as [LabHost, LabHost, LabHost];
    const schema = `test_${randomBytes(4).toString("hex")}`;
    return { hosts: { web1, web2, lb }, directory: join(root, name), schema };
  }) as [Twin, Twin];
  const forBoth = <T>(work: (twin: Twin) => Promise<T> | T) => Promise.all([work(single), work(sharded)]);

  function write(text: string, name = "main.circuit.hcl"): void {
    for (const twin of [single, sharded]) writeFile(twin, name, text);
  }

  /** Starts the CLI. `printed` contains its output so far. */
  function start(twin: Twin, commandLine: string, hasTerminal = false) {
    const words = [process.execPath, builtProgram.file, ...commandLine.split(" ")];
    const [command, ...args] = hasTerminal ? ["script", "-qefc", words.join(" "), "/dev/null"] : words;
    const child = spawn(command!, args, {
      cwd: twin.directory,
      env: { PATH: process.env.PATH, HOME: twin.directory, PG_CONN_STR: postgres.connection },
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    const printed = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const)
      child[name].on("data", (chunk) => {
        printed[name] += chunk;
      });
    const ended = once(child, "close").then(
      ([status]): CommandResult => ({ status, output: normalize(twin, printed.stdout + printed.stderr) }),
    );
    return { child, printed, ended };
  }

  async function execute(twin: Twin, commandLine: string): Promise<CommandResult> {
    // Without -expand, the hosts that share a progress line depend on the timing.
    const args = commandLine.replace("-auto-approve", "$& -expand").split(" ");
    const options = { cwd: twin.directory, env: { PG_CONN_STR: postgres.connection } };
    const { status, stdout, stderr } = await reusedProgram.run(args, options);
    return { status: status ?? null, output: normalize(twin, stdout + stderr) };
  }

  /** Runs a command in both copies, and compares the results as {@link compareResults} does. */
  const run = async (commandLine: string, status = 0, from = ""): Promise<string> =>
    compareResults(await forBoth((twin) => execute(twin, commandLine)), status, from);

  /** Returns everything that the sharded copy has stored in the backend, with the objects decompressed. */
  const dumpBackend = (): string =>
    execFileSync(join(programs!, "pg_dump"), ["-n", sharded.schema, postgres.connection])
      .toString()
      .replace(/\\x[\da-f]+?0a(1f8b[\da-f]+)/g, (_, hex) => gunzipSync(Buffer.from(hex, "hex")).toString());

  /** Runs a command on all hosts, asserts that twins print the same, and returns the output of web1, web2 and lb. */
  async function inspect(command: string): Promise<readonly string[]> {
    const [expected, actual] = await forBoth((twin) =>
      Promise.all(
        hostNames.map(async (name) => normalize(twin, (await twin.hosts[name].exec(command)).stdout).trim()),
      ),
    );
    expect.soft(actual, command).toEqual(expected);
    return actual;
  }

  async function compareStates(): Promise<void> {
    const [expected, actual] = await forBoth(async (twin) =>
      describeState(twin, (await execute(twin, "state pull")).output),
    );
    expect.soft(actual).toEqual(expected);
  }

  /** Applies the configuration, and compares the output and the states. */
  async function apply(options = "", status = 0, from = ""): Promise<string> {
    const output = await run(`apply -auto-approve ${options}`.trim(), status, from);
    await compareStates();
    return output;
  }

  for (const twin of [single, sharded])
    writeFile(twin, "settings.circuit.hcl", renderSettings(twin, lab.lab.keyFile, twin === sharded));
  await forBoth((twin) => execute(twin, "init"));
  return { single, sharded, forBoth, write, start, run, apply, inspect, compareStates, dumpBackend };
}

interface CommandResult {
  readonly status: number | null;
  readonly output: string;
}

/**
 * Asserts that the single process and the sharded run have printed the same lines, and returns the sharded output.
 * @param from the string at which the comparison starts, for cases in which the guide documents a difference before it
 */
export function compareResults(
  [expected, actual]: readonly [CommandResult, CommandResult],
  status: number,
  from = "",
): string {
  const select = ({ output }: CommandResult) => listLines(output.slice(Math.max(0, output.indexOf(from))));
  expect(expected.status, expected.output).toBe(status);
  expect(actual.status, actual.output).toBe(status);
  expect.soft(select(actual)).toEqual(select(expected));
  return actual.output;
}

function writeFile({ directory }: Twin, name: string, text: string): void {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text);
}

function renderSettings({ hosts, schema }: Twin, keyFile: string, isSharded: boolean): string {
  const entries = hostNames.map(
    (name) => `${name} = { address = "${hosts[name].address}", host_key = "${hosts[name].hostKey}" }`,
  );
  return `terraform {
  backend "pg" {
    schema_name = "${schema}"
  }
}
locals {
  key_file = "${keyFile}"
  hosts    = { ${entries.join(", ")} }
  web      = { web1 = local.hosts.web1, web2 = local.hosts.web2 }
}
${isSharded ? "fleet {\n  shard_size = 1\n}\n" : ""}`;
}

/** Replaces the strings that identify a copy, and the times, durations and random IDs. */
function normalize({ hosts, directory, schema }: Twin, text: string): string {
  let result = text.replaceAll(directory, "DIRECTORY").replaceAll(schema, "SCHEMA");
  for (const name of hostNames)
    result = result
      .replace(new RegExp(`${hosts[name].address}\\b`, "g"), `${name}.address`)
      .replaceAll(hosts[name].hostKey, `${name}.key`);
  return result
    .replace(/\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g, "TIME")
    .replace(copyIds, "COPY")
    .replace(/\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b|\b([\da-f]{12}|[\da-f]{16}|[\da-f]{32})\b/g, "ID")
    .replace(/\b(\d+ ?m(in)? ?)?[\d.]+ ?m?s\b/g, "DURATION")
    .replace(/scrypt:[^"]+/g, "SALTED")
    .replace(/"elapsed_\w+":[\d.]+/g, "DURATION");
}

/** Hosts work concurrently, so the order of the lines varies. Only slow operations print that they are still running. */
const listLines = (output: string): readonly string[] =>
  output
    .split("\n")
    .filter((line) => !/\bstill\b.*DURATION|"apply_progress"/i.test(line))
    .map((line) => line.replace(/\s+/g, " ").replace(/ \(?DURATION\)?$/, ""))
    .sort();

interface PulledState {
  readonly outputs: unknown;
  readonly check_results: unknown;
  readonly resources: readonly {
    readonly module?: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly { readonly index_key?: string; readonly private?: string }[];
  }[];
}

function describeState(twin: Twin, text: string) {
  const { outputs, check_results, resources }: PulledState = JSON.parse(text);
  // Only external engines need the barriers, so a sharded run does not store them.
  const instances = resources
    .filter(({ type, name }) => !isBarrier(type, name))
    .flatMap(({ module = "", type, name, instances }) =>
      instances.map((instance) => [
        `${module} ${type}.${name} ${instance.index_key}`,
        // Twins have different facts.
        type === "conn3x_facts"
          ? {}
          : {
              ...instance,
              private: normalize(twin, Buffer.from(instance.private ?? "", "base64").toString()),
            },
      ]),
    );
  return { outputs, check_results, instances: Object.fromEntries(instances) };
}

/** @module Implements `conn3x dev-fleet`, which runs Temporal, PostgreSQL and two workers for an evaluation. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { BackendError, defaultZone, workerStartedMessage } from "../../../fleet/index.ts";
import { quote } from "../../../host/shell/script.ts";
import { makeDirectory } from "../../../platform/files/make-directory.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { renameSync, rmSync } from "../../../platform/files/write.ts";
import type { CommandContext, ExitCode } from "../../command.ts";
import type { DevFleetOption } from "../worker-options.ts";
import { DevDirectory, database } from "./dev-directory.ts";
import { findServerPrograms, type ServerPrograms } from "./find-server-programs.ts";
import { type ProcessSpec, ProcessSupervisor } from "./process-supervisor.ts";

const loopback = "127.0.0.1";

interface DevFleet {
  readonly programs: ServerPrograms;
  readonly directory: DevDirectory;
  readonly supervisor: ProcessSupervisor;
  readonly zones: readonly string[];
  readonly port: number;
  readonly uiPort: number;
}

export async function runDevFleet({ options, terminal }: CommandContext<DevFleetOption>): Promise<ExitCode> {
  const [stop, force] = [new AbortController(), new AbortController()];
  let fleet: DevFleet | undefined;
  try {
    fleet = await prepare(options);
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
      process.on(signal, () => (stop.signal.aborted ? force : stop).abort());
    terminal.out(`Starting PostgreSQL, Temporal and two workers in ${fleet.directory.path}.\n`);
    const ended = Promise.race([fleet.supervisor.failure, once(stop.signal, "abort")]);
    await Promise.race([ended, startAll(fleet, (message) => terminal.err(`${message}\n`))]);
    if (!stop.signal.aborted) terminal.out(formatInstructions(fleet));
    await ended;
    terminal.out(
      "\nStopping. Running activities have 30 seconds to finish. Press Ctrl-C again to end them now.\n",
    );
    return 0;
  } catch (error) {
    stop.abort();
    if (!(error instanceof BackendError)) throw error;
    terminal.report([error.diagnostic]);
    return 1;
  } finally {
    await fleet?.supervisor.stop(force.signal);
  }
}

/** Checks everything that does not need a process. */
async function prepare(options: CommandContext<DevFleetOption>["options"]): Promise<DevFleet> {
  const programs = findServerPrograms(__dirname);
  if (process.getuid?.() === 0)
    throw new BackendError(
      "dev-fleet-as-root",
      "Cannot run a local fleet as root",
      'PostgreSQL refuses to run as root. Run this command and your plans as an ordinary user. To create one, run "useradd --create-home evaluation", and then "su --login evaluation".',
    );
  const port = Number(options.value("port") ?? 7233);
  const uiPort = Number(options.value("ui-port") ?? 8233);
  await checkPort(port, "-port");
  await checkPort(uiPort, "-ui-port");
  const directory = new DevDirectory(options.value("dir"));
  const zones = [...new Set([defaultZone, ...options.list("zone")])];
  return { programs, directory, supervisor: new ProcessSupervisor(directory.path), zones, port, uiPort };
}

async function checkPort(port: number, option: string): Promise<void> {
  const server = createServer().listen(port, loopback);
  await once(server, "listening").catch((error: unknown) => {
    throw new BackendError(
      "dev-fleet-port-unavailable",
      "Port is not available",
      `Temporal cannot listen on ${loopback}:${port}: ${systemErrorSentence(error)} Stop the program that uses the port, such as another "conn3x dev-fleet", or choose another port with ${option}.`,
    );
  });
  await once(server.close(), "close");
}

async function startAll(fleet: DevFleet, onRestart: (message: string) => void): Promise<void> {
  // PostgreSQL comes first, because its lock keeps a second command out of the directory.
  await startPostgres(fleet);
  await createSigningKey(fleet);
  await startTemporal(fleet);
  await startWorkers(fleet, onRestart);
}

/** Describes a process that does not read the user's settings for another installation of the program. */
const describeProcess = (
  { directory }: DevFleet,
  name: string,
  command: ProcessSpec["command"],
): ProcessSpec => ({
  name,
  command,
  cwd: directory.path,
  env: { PATH: process.env.PATH, HOME: directory.path, LC_ALL: "C" },
});

async function startPostgres(fleet: DevFleet): Promise<void> {
  const { programs, directory, supervisor } = fleet;
  const [data, draft] = [directory.locate("postgres"), directory.locate("postgres.new")];
  if (!existsSync(data)) {
    rmSync(draft, { recursive: true, force: true });
    const args = ["-D", draft, "-U", database.user, "-E", "UTF8", "--auth-local=trust", "--auth-host=reject"];
    await supervisor.run(describeProcess(fleet, "initdb", [programs.initdb, ...args]));
    renameSync(draft, data);
  }
  const settings = {
    listen_addresses: "",
    port: database.port,
    unix_socket_directories: `"${directory.path.replaceAll('"', '""')}"`,
    unix_socket_permissions: "0700",
  };
  const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
  await supervisor.start(
    [describeProcess(fleet, "postgres", [programs.postgres, "-D", data, ...args])],
    ({ pid }) => isPostgresReady(data, pid),
  );
}

/** Reads the process ID and the status from the lock file, as `pg_ctl` does. Source: PostgreSQL's `pidfile.h` */
function isPostgresReady(data: string, pid: number | undefined): boolean {
  try {
    const lines = readRegularSync(join(data, "postmaster.pid")).toString().split("\n");
    return lines[0] === String(pid) && lines[7]?.trim() === "ready";
  } catch {
    return false;
  }
}

async function createSigningKey(fleet: DevFleet): Promise<void> {
  const { programs, directory, supervisor } = fleet;
  const key = directory.locate("signing-key");
  if (!existsSync(`${key}.pub`)) {
    rmSync(key, { force: true });
    const args = ["-q", "-t", "ed25519", "-N", "", "-C", "dev-fleet", "-f", key];
    await supervisor.run(describeProcess(fleet, "ssh-keygen", [programs.sshKeygen, ...args]));
  }
  directory.ensureFile("allowed_signers", () => `dev-fleet ${readRegularSync(`${key}.pub`)}`);
}

function startTemporal(fleet: DevFleet): Promise<void> {
  const { programs, directory, supervisor, port, uiPort } = fleet;
  const args = [
    ...["server", "start-dev", `--db-filename=${directory.locate("temporal.db")}`],
    ...[`--ip=${loopback}`, `--port=${port}`, `--ui-ip=${loopback}`, `--ui-port=${uiPort}`],
  ];
  const spec = describeProcess(fleet, "temporal", [programs.temporal, ...args]);
  const env = { ...spec.env, TEMPORAL_VERSION_CHECK_DISABLED: "true" };
  // The server logs to standard error, and prints its addresses once it has started.
  return supervisor.start([{ ...spec, env }], ({ output }) => output.length > 0);
}

async function startWorkers(
  { directory, supervisor, zones, port }: DevFleet,
  onRestart: (message: string) => void,
): Promise<void> {
  const cwd = directory.locate("worker");
  makeDirectory(cwd);
  directory.writeFile("worker/main.circuit.hcl", formatBlocks(port));
  // The workers need the user's SSH agent and keys, but not the settings for another backend or Temporal service.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^((CONN3X_)?TEMPORAL_|TF_(CLI_ARGS|DATA_DIR|WORKSPACE))/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), ...directory.writeEnvironment(`${loopback}:${port}`) };
  const describe = (name: string, args: readonly string[]): ProcessSpec => ({
    name,
    command: [process.execPath, join(__dirname, "conn3x.cjs"), ...args],
    cwd,
    env,
  });
  await supervisor.run(describe("init", ["init", "-reconfigure"]));
  const args = ["worker", "-allowed-signers=../allowed_signers", ...zones.map((zone) => `-zone=${zone}`)];
  await supervisor.start(
    [describe("worker-1", args), describe("worker-2", args)],
    ({ output }) => output.some((line) => line.includes(JSON.stringify(workerStartedMessage))),
    onRestart,
  );
}

const formatBlocks = (port: number): string => `terraform {
  backend "pg" {}
}

fleet {
  temporal {
    address = "${loopback}:${port}"
  }
}
`;

const formatInstructions = ({ directory, zones, port, uiPort }: DevFleet): string => `
The workers are ready for the ${zones.length === 1 ? "zone" : "zones"} ${zones.join(", ")}. To serve another zone, restart with -zone=NAME.
Temporal's web interface is at http://${loopback}:${uiPort}.

Add these blocks to a configuration that has no state yet:

${formatBlocks(port).replace(/^(?=.)/gm, "  ")}
Then run these commands in its directory, in another terminal:

  . ${quote(directory.locate("env.sh"))}
  conn3x init
  conn3x apply

Press Ctrl-C to stop. The state is kept for the next start.
`;

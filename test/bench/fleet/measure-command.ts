/** @module Runs one command of the simulated CLI with new workers, and measures every process that takes part. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

/** The directories and settings of one workspace. */
export interface BenchProject {
  /** The path of the simulated CLI. */
  readonly program: string;
  /** Contains the directories `client` and `worker`, and the file `allowed_signers`. */
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
}

export interface MeasuredCommand {
  readonly args: readonly string[];
  readonly hosts: "empty" | "up to date";
  readonly workers: number;
  /** The time in milliseconds that a host takes for each request. */
  readonly latency?: number;
  /** A text that the output must contain. */
  readonly expected: string;
}

export interface Usage {
  /** The CPU time of all threads, in seconds. */
  readonly processor: number;
  /** The peak resident memory in megabytes. */
  readonly memory: number;
}

export interface CommandUsage {
  /** The wall-clock time of the client in seconds. */
  readonly elapsed: number;
  readonly client: Usage;
  /** The usage of each worker after its start. The peaks of a worker and of its largest child process are added. */
  readonly workers: readonly Usage[];
}

/** Is loaded into every process. It stores the usage at the exit, without the CPU time before a SIGUSR2. */
export const usageHook = `if (require("node:worker_threads").isMainThread) {
  let start;
  process.on("SIGUSR2", () => { start = process.cpuUsage(); });
  process.on("exit", () => {
    const { user, system } = process.cpuUsage(start);
    const usage = { processor: (user + system) / 1e6, memory: process.resourceUsage().maxRSS / 1024 };
    require("node:fs").writeFileSync(process.env.BENCH_USAGE + "/" + process.pid, JSON.stringify(usage));
  });
}`;

/** @throws Error if a worker does not start, or if the command fails or lacks the expected output */
export async function measureCommand(project: BenchProject, command: MeasuredCommand): Promise<CommandUsage> {
  const workers = Array.from({ length: command.workers }, () =>
    startMeasured(project, command, "worker", [
      "worker",
      "-allowed-signers=../allowed_signers",
      "-allow-unencrypted-state",
    ]),
  );
  try {
    await Promise.all(workers.map(waitForStart));
    for (const { child } of workers) child.kill("SIGUSR2");
    const started = performance.now();
    const client = startMeasured(project, command, "client", command.args);
    const status = await client.exited;
    const elapsed = (performance.now() - started) / 1000;
    if (status !== 0 || !client.lastLines.some((line) => line.includes(command.expected)))
      throw new Error(
        `"conn3x ${command.args.join(" ")}" should have printed "${command.expected}", and exited with ${status}:\n${[...client.lastLines, ...workers.flatMap(listProblems)].join("\n")}`,
      );
    await stopAll(workers);
    const usage = {
      elapsed,
      client: client.readUsage(),
      workers: workers.map(({ readUsage }) => readUsage()),
    };
    // A round takes long, so its progress is shown.
    console.error(formatUsage(command, usage));
    return usage;
  } finally {
    await stopAll(workers);
  }
}

function formatUsage(
  { args, expected }: MeasuredCommand,
  { elapsed, client, workers }: CommandUsage,
): string {
  const format = ({ processor, memory }: Usage) => `${processor.toFixed(1)} s CPU, ${memory.toFixed(0)} MB`;
  const processes = [`client ${format(client)}`, ...workers.map((one) => `worker ${format(one)}`)];
  return `${args.join(" ")} (${expected}): ${elapsed.toFixed(1)} s; ${processes.join("; ")}`;
}

const listProblems = ({ lastLines }: MeasuredProcess): readonly string[] =>
  lastLines.filter((line) => !line.includes('"level":"info"'));

interface MeasuredProcess {
  readonly child: ChildProcess;
  /** The end of both output streams. */
  readonly lastLines: readonly string[];
  readonly exited: Promise<number | null>;
  /** Returns the usage of the process and its children, after all have exited. */
  readUsage(): Usage;
}

function startMeasured(
  { program, directory, env }: BenchProject,
  { hosts, latency = 0 }: MeasuredCommand,
  role: "client" | "worker",
  args: readonly string[],
): MeasuredProcess {
  const results = mkdtempSync(join(directory, "usage-"));
  const hook = `${results}.cjs`;
  writeFileSync(hook, usageHook);
  const child = spawn(process.execPath, [program, ...args], {
    cwd: join(directory, role),
    env: {
      ...env,
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --require ${JSON.stringify(hook)}`,
      BENCH_USAGE: results,
      BENCH_HOSTS: hosts,
      BENCH_LATENCY: String(latency),
    },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const lastLines: string[] = [];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => {
      if (lastLines.push(line) > 40) lastLines.shift();
      child.emit("line", line);
    });
  const readUsage = (): Usage => {
    const read = (name: string) => JSON.parse(readFileSync(join(results, name), "utf8")) as Usage;
    const own = read(String(child.pid));
    const children = readdirSync(results).flatMap((name) => (name === String(child.pid) ? [] : read(name)));
    return {
      processor: children.reduce((sum, { processor }) => sum + processor, own.processor),
      // A worker ends an idle child and starts another one later, so their memory is never in use together.
      memory: own.memory + Math.max(0, ...children.map(({ memory }) => memory)),
    };
  };
  return { child, lastLines, exited: once(child, "close").then(([status]) => status), readUsage };
}

const waitForStart = ({ child, exited, lastLines }: MeasuredProcess): Promise<void> =>
  new Promise((resolve, reject) => {
    child.on("line", (line: string) => line.includes('"Worker started"') && resolve());
    void exited.then(() => reject(new Error(`A worker did not start:\n${lastLines.join("\n")}`)));
  });

async function stopAll(workers: readonly MeasuredProcess[]): Promise<void> {
  for (const { child } of workers) child.kill("SIGTERM");
  await Promise.all(workers.map(({ exited }) => exited));
}

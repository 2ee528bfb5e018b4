/** @module Starts the processes of `conn3x dev-fleet`, restarts or reports those that end, and stops them all. */
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { BackendError } from "../../../fleet/index.ts";
import { appendFileSync } from "../../../platform/files/write.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { watchGroup } from "../../../platform/process/watchdog.ts";

export interface ProcessSpec {
  /** The name in messages, and of the log file. */
  readonly name: string;
  readonly command: readonly [string, ...string[]];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The properties of a starting process from which its readiness is determined. */
export interface StartingProcess {
  readonly pid: number | undefined;
  /** The latest lines of its standard output. */
  readonly output: readonly string[];
}

interface SupervisedProcess extends StartingProcess {
  /** Resolves with the exit code, and with the error to report if the exit was not expected. */
  readonly ended: Promise<{
    readonly status: unknown;
    readonly reason: string;
    readonly error: BackendError;
  }>;
  stop(force: AbortSignal): Promise<void>;
}

/** The time in milliseconds that a process has to exit before it is killed. */
const stopTimeoutMs = 30_000;

const restartDelayMs = 1000;

const maxQuotedLines = 10;

/** Each process has its own group, so that Ctrl-C does not reach it. A watchdog kills that group if Conn3x is killed. */
export class ProcessSupervisor {
  /** Rejects with a `BackendError` as soon as a server ends and is not restarted. */
  readonly failure: Promise<never>;
  readonly #logDirectory: string;
  /** The processes of each call, in the order of their start. */
  readonly #groups: SupervisedProcess[][] = [];
  #fail!: (error: BackendError) => void;
  #isStopping = false;

  constructor(logDirectory: string) {
    this.#logDirectory = logDirectory;
    this.failure = new Promise((_, reject) => {
      this.#fail = reject;
    });
  }

  /** Runs a program to its end. Throws a `BackendError` if it fails. */
  async run(spec: ProcessSpec): Promise<void> {
    const { status, error } = await this.#launch([spec])[0]!.ended;
    if (status !== 0) throw error;
  }

  /**
   * Starts servers, and waits until they are ready. The caller must also wait for {@link failure}.
   * @param onRestart enables restarts, and receives a message for each. A server that ends before it is ready is not
   *   restarted, because it would fail again.
   */
  async start(
    specs: readonly ProcessSpec[],
    isReady: (server: StartingProcess) => boolean,
    onRestart?: (message: string) => void,
  ): Promise<void> {
    const servers = this.#launch(specs);
    const supervise = async (spec: ProcessSpec, position: number): Promise<void> => {
      const server = servers[position]!;
      let hasStarted = false;
      void server.ended.then(async ({ reason, error }) => {
        if (this.#isStopping || !hasStarted || onRestart === undefined) return this.#fail(error);
        const log = this.#getLogPath(spec);
        onRestart(
          `The process ${spec.name} has ended with ${reason}, and is being restarted. Its log is ${log}.`,
        );
        await delay(restartDelayMs);
        if (this.#isStopping) return;
        servers[position] = launch(spec, log);
        await supervise(spec, position);
      });
      while (!this.#isStopping && !isReady(server)) await delay(100);
      hasStarted = true;
    };
    await Promise.all(specs.map(supervise));
  }

  /**
   * Stops the processes in the reverse order of their start.
   * @param force kills the remaining processes immediately
   */
  async stop(force: AbortSignal): Promise<void> {
    this.#isStopping = true;
    for (const group of this.#groups.toReversed()) await Promise.all(group.map((one) => one.stop(force)));
  }

  #getLogPath({ name }: ProcessSpec): string {
    return join(this.#logDirectory, `${name}.log`);
  }

  #launch(specs: readonly ProcessSpec[]): SupervisedProcess[] {
    if (this.#isStopping) throw new Error("Cannot start a process while the others are being stopped");
    const group = specs.map((spec) => launch(spec, this.#getLogPath(spec)));
    this.#groups.push(group);
    return group;
  }
}

function launch(
  { name, command: [program, ...args], cwd, env }: ProcessSpec,
  log: string,
): SupervisedProcess {
  const child = startProgram(program, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"], detached: true });
  const killGroup = child.pid === undefined ? async () => {} : watchGroup(child.pid);
  const [output, lastLines]: [string[], string[]] = [[], []];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (line) => {
      if (input === child.stdout && output.push(line) > 1000) output.shift();
      if (lastLines.push(line) > maxQuotedLines) lastLines.shift();
      appendFileSync(log, `${line}\n`, { mode: 0o600 });
    });
  child.on("exit", killGroup);
  const ended = once(child, "close")
    .then(([status, signal]) => ({ status, reason: signal ?? `exit code ${status}` }))
    .catch(({ message }: Error) => ({ status: undefined, reason: message }))
    .then(({ status, reason }) => {
      const quoted = lastLines.map((line) => `\n  ${line}`).join("");
      const detail = `The process ${name} has ended with ${reason}, so all others are stopped. The data is kept. Correct the cause, and run this command again.${quoted && ` These are the last lines of ${log}:\n${quoted}`}`;
      return {
        status,
        reason,
        error: new BackendError("dev-fleet-process-ended", "Process of the local fleet has ended", detail),
      };
    });
  return {
    pid: child.pid,
    output,
    ended,
    async stop(force) {
      // With SIGTERM, PostgreSQL would wait for its clients to disconnect.
      child.kill("SIGINT");
      await Promise.race([
        ended,
        delay(stopTimeoutMs, undefined, { signal: force, ref: false }).catch(() => {}),
      ]);
      await killGroup();
      await ended;
    },
  };
}

/** @module Runs commands on the controller and collects their output. */
import { spawn } from "node:child_process";

export interface RunResult {
  /** The exit status, or 128 + N if the command was terminated by signal N. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  /** The command's standard input. It is empty by default. */
  readonly input?: string | Buffer;
  /** The command's complete environment. Defaults to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Sends SIGINT to the command and its children when it aborts, as Ctrl-C in a terminal does. */
  readonly interrupt?: AbortSignal | undefined;
}

/** An error from a failed lab operation. The message names the operation and the cause. */
export class LabError extends Error {
  override readonly name = "LabError";
}

const signalNumbers: Readonly<Record<string, number>> = { SIGHUP: 1, SIGINT: 2, SIGKILL: 9, SIGTERM: 15 };

/**
 * Runs a command and returns its exit status and output.
 * @throws LabError if the program cannot be started. A non-zero exit status is returned, not thrown.
 */
export function run(argv: readonly [string, ...string[]], options: RunOptions = {}): Promise<RunResult> {
  const [program, ...args] = argv;
  return new Promise((resolve, reject) => {
    const { env, interrupt } = options;
    const child = spawn(program, args, {
      stdio: "pipe",
      detached: interrupt !== undefined,
      ...(env && { env: { ...env } }),
    });
    const signalGroup = () => process.kill(-child.pid!, "SIGINT");
    child.on("spawn", () => interrupt?.addEventListener("abort", signalGroup));
    child.on("exit", () => interrupt?.removeEventListener("abort", signalGroup));
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    const collect = (into: Buffer[]) => (piece: Buffer) => into.push(piece);
    child.stdout.on("data", collect(out));
    child.stderr.on("data", collect(err));
    // A command may exit without reading its input, which is not an error.
    child.stdin.on("error", () => {});
    child.stdin.end(options.input ?? "");
    child.on("error", (cause) => reject(new LabError(`cannot run ${program}: ${cause.message}`, { cause })));
    child.on("close", (code, signal) =>
      resolve({
        status: code ?? 128 + (signalNumbers[signal ?? ""] ?? 0),
        stdout: Buffer.concat(out).toString(),
        stderr: Buffer.concat(err).toString(),
      }),
    );
  });
}

/**
 * Runs a command that must succeed, and returns its standard output.
 * @throws LabError if the exit status is not 0. The message includes the last lines of the output.
 */
export async function must(argv: readonly [string, ...string[]], options: RunOptions = {}): Promise<string> {
  const result = await run(argv, options);
  if (result.status !== 0) {
    const lastLines = (result.stderr.trim() || result.stdout.trim()).split("\n").slice(-12).join("\n");
    throw new LabError(`${argv.join(" ")} exited with ${result.status}: ${lastLines}`);
  }
  return result.stdout;
}

export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/**
 * Polls until a condition is true.
 * @param description a description of the condition for the error message, such as "web1 accepts logins"
 * @param seconds the timeout
 * @throws LabError if the timeout expires
 */
export async function until(
  description: string,
  seconds: number,
  holds: () => Promise<boolean> | boolean,
): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  while (!(await holds())) {
    if (Date.now() > deadline)
      throw new LabError(`timed out after ${seconds} s waiting until ${description}`);
    await sleep(30);
  }
}

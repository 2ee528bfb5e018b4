/** @module Bundles the CLI from the current sources, in the form that users install, and runs it without a terminal. */
import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildCli } from "../../scripts/bundle.mjs";
import { sharedBundle } from "./bundles.ts";
import { canReuseProcess, runOnServer } from "./reused-cli.ts";

export interface Outcome {
  /** The exit code, or undefined if the program was terminated by a signal. */
  readonly status: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Called with the standard output received so far. If it returns a signal, that signal is sent to the program. */
  readonly watch?: (stdout: string) => NodeJS.Signals | undefined;
  /** The program's standard input. It is empty by default. */
  readonly input?: string;
  /** Writes `input` to the program's standard input as soon as its output contains `text`. */
  readonly inputOn?: { readonly text: string; readonly input: string };
  /** Called with the standard output received so far. If it returns true, the output pipe is closed. */
  readonly close?: (stdout: string) => boolean;
  /** The path of a file to redirect standard output to. */
  readonly stdout?: string;
}

export interface Program {
  /** The path of the bundled `conn3x.cjs`. */
  readonly file: string;
  run(args: readonly string[], options?: RunOptions): Promise<Outcome>;
  /** Runs another program with the same options, such as a wrapper that starts the bundle. */
  spawn(command: string, args: readonly string[], options?: RunOptions): Promise<Outcome>;
}

export async function bundleProgram(): Promise<Program> {
  return openProgram(
    join(await sharedBundle("cli", (directory) => buildCli(directory, "1.2.3")), "conn3x.cjs"),
  );
}

/** Like {@link bundleProgram}, with {@link reuseProcesses}. */
export const bundleReusedProgram = async (): Promise<Program> => reuseProcesses(await bundleProgram());

/** Lets plans and applies share processes, which is several times faster. Do not use it to test or measure the process itself. */
function reuseProcesses(program: Program): Program {
  const bundle = join(dirname(program.file), "conn3x-commands.cjs");
  return {
    ...program,
    run(args, options = {}) {
      const { cwd, env, ...others } = options;
      return cwd !== undefined && Object.keys(others).length === 0 && canReuseProcess(cwd, args)
        ? runOnServer({ bundle, env: buildEnvironment(env), mergesStreams: false }, cwd, args)
        : program.run(args, options);
    },
  };
}

const buildEnvironment = (env: RunOptions["env"]) => ({ PATH: process.env.PATH, HOME: tmpdir(), ...env });

/** The CLI in `dist`, for the test tiers that run after `npm run build`. */
export const builtProgram: Program = openProgram(join(import.meta.dirname, "../../dist/conn3x.cjs"));

/** Like {@link builtProgram}, with {@link reuseProcesses}. */
export const reusedProgram: Program = reuseProcesses(builtProgram);

function openProgram(file: string): Program {
  return {
    file,
    run: (args, options = {}) => run(process.execPath, [file, ...args], options),
    spawn: (command, args, options = {}) => run(command, args, options),
  };
}

function run(command: string, args: readonly string[], options: RunOptions): Promise<Outcome> {
  const { cwd, env, watch, input, inputOn, close, stdout: path } = options;
  const target = path === undefined ? undefined : openSync(path, "w");
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      env: buildEnvironment(env),
      stdio: [input === undefined && inputOn === undefined ? "ignore" : "pipe", target ?? "pipe", "pipe"],
    });
    let [stdout, stderr] = ["", ""];
    if (input !== undefined) child.stdin?.end(input);
    let answered = false;
    child.stdout?.on("data", (chunk) => {
      stdout += chunk;
      const signal = watch?.(stdout);
      if (signal !== undefined) child.kill(signal);
      if (inputOn !== undefined && !answered && stdout.includes(inputOn.text)) {
        answered = true;
        child.stdin?.write(inputOn.input);
      }
      if (close?.(stdout)) child.stdout?.destroy();
    });
    child.stderr?.on("data", (chunk) => {
      stderr += chunk;
    });
    child.on("error", reject);
    child.on("close", (status) => {
      if (target !== undefined) closeSync(target);
      resolve({ status: status ?? undefined, stdout, stderr });
    });
  });
}

/**
 * @module Starts local programs. All child processes must be started through this module, so that `-no-exec` and
 * certain commands can disable execution. This stops an untrusted configuration from running programs, such as an SSH
 * proxy command.
 */
import { execFile, spawn, spawnSync } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { join } from "node:path";
import { Readable, Writable } from "node:stream";
import { DisplayableError } from "../../diagnostics/internal-error.ts";

let isDisabled = false;
let isForbidden = false;

/**
 * Prevents this process from starting programs for the rest of its lifetime.
 * @param isRequested whether the user has passed `-no-exec` or `-untrusted`
 */
export function disableProgramExecution(isRequested = true): void {
  isDisabled = true;
  isForbidden ||= isRequested;
}

/** Checks whether the user has forbidden programs, as opposed to a command that needs none by default. */
export const isExecutionForbidden = (): boolean => isForbidden;

/**
 * Checks whether starting programs is allowed. Callers can use this to report a more specific error before they try.
 */
export const mayStartPrograms = (): boolean => !isDisabled;

/** The error that is thrown when a program is started while execution is disabled. */
class ExecutionDisabledError extends DisplayableError {
  override readonly name = "ExecutionDisabledError";

  constructor(program: string) {
    super(`cannot start ${program} because running programs on this machine is disabled`);
  }
}

function assertExecutionAllowed(program: string): void {
  if (isDisabled) throw new ExecutionDisabledError(program);
}

/** Starts a program like Node's `spawn`, but throws {@link ExecutionDisabledError} if execution is disabled. */
export const startProgram = ((program: string, ...rest: []) => {
  assertExecutionAllowed(program);
  return startPermittedProgram(program, ...rest);
}) as typeof spawn;

/**
 * Starts a program with Node's `spawn`, even if starting other programs is disabled, because commands such as
 * `validate` need a plug-in's schema. Plug-ins are authorized separately in `src/plugins/plugin-opt-in.ts`,
 * the programs of key providers in `src/engine/encryption/external-provider.ts`, Git for `init` in
 * `src/cli/modules/download-package.ts` and for the state in `src/engine/encryption/ignore-in-git.ts`, AWS credential programs in `src/engine/state/backend/s3/credential-source.ts`,
 * and `ssh-keygen` in `src/fleet/trust/ssh-keygen.ts`.
 *
 * If no file descriptors are left, Node returns a process without streams. This function adds empty ones, so that callers
 * receive the failure through the `error` event, as they do for a missing program.
 */
export const startPermittedProgram = ((program: string, ...rest: []) => {
  const child = spawn(program, ...rest);
  if (child.stdio !== undefined) return child;
  const stdin = new Writable({ write: (_chunk, _encoding, done) => done() });
  const [stdout, stderr] = [Readable.from([]), Readable.from([])];
  return Object.assign(child, { stdin, stdout, stderr, stdio: [stdin, stdout, stderr], kill: () => false });
}) as typeof spawn;

/** Runs a program like Node's `execFile`, but throws {@link ExecutionDisabledError} if execution is disabled. */
export const runProgram = ((program: string, ...rest: []) => {
  assertExecutionAllowed(program);
  return execFile(program, ...rest);
}) as typeof execFile;

/** Runs a program like Node's `spawnSync`, but throws {@link ExecutionDisabledError} if execution is disabled. */
export const runProgramSync = ((program: string, ...rest: []) => {
  assertExecutionAllowed(program);
  return spawnSync(program, ...rest);
}) as typeof spawnSync;

/**
 * Checks whether a spawn error means that the program is not installed.
 *
 * An inaccessible directory on the PATH turns "not found" into "permission denied". This is common after root switches
 * to an ordinary user and keeps its own PATH.
 */
export function isProgramMissing(program: string, { code }: NodeJS.ErrnoException): boolean {
  if (code === "ENOENT") return true;
  if (code !== "EACCES" || program.includes("/")) return false;
  return !(process.env.PATH ?? "")
    .split(":")
    .some((directory) => fileExists(join(directory || ".", program)));
}

/** Checks whether a file exists, even if it is not executable. */
function fileExists(path: string): boolean {
  try {
    accessSync(path, constants.F_OK);
    return true;
  } catch {
    return false;
  }
}

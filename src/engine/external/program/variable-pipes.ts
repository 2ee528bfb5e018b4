/**
 * @module Passes decrypted variables files to OpenTofu or Terraform through named pipes, so that the values are never
 * on a disk or in an argument list. `TF_VAR_` variables would not work: they have the lowest precedence, cannot give an
 * untyped variable a map, and are inherited by every provider.
 */
import { constants } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { openSync, renameSync } from "../../../platform/files/write.ts";
import { runProgramSync } from "../../../platform/process/start.ts";
import type { VariableOption } from "../../engine.ts";

export interface VariablePipes {
  /** The `-var` and `-var-file` arguments, in which a pipe replaces each encrypted file. */
  readonly args: readonly string[];
  readonly problems: readonly Diagnostic[];
  /** Stops serving the pipes. The caller removes their directory. */
  close(): void;
}

/** How often to check for a reader. A blocking `open` could not be cancelled, and would prevent the process's exit. */
const pollIntervalMs = 10;

const createPipe = (path: string): boolean => runProgramSync("mkfifo", ["-m", "600", path]).status === 0;

/** Writes the text to every reader of the pipe, until the returned timer is cleared. */
const servePipe = (path: string, text: string): NodeJS.Timeout =>
  setInterval(() => {
    let fd: number;
    try {
      fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    } catch {
      // The error is ENXIO until a reader has opened the pipe.
      return;
    }
    // The next reader gets a new pipe. Otherwise, this reader could receive the text twice before it closes its end.
    if (createPipe(`${path}.next`)) renameSync(`${path}.next`, path);
    // The engine reports a failed read itself.
    new Socket({ fd, readable: false }).on("error", () => undefined).end(text);
  }, pollIntervalMs).unref();

/** @param directory a private directory for the pipes */
export function openVariablePipes(options: readonly VariableOption[], directory: string): VariablePipes {
  const timers: NodeJS.Timeout[] = [];
  const problems: Diagnostic[] = [];
  const args = options.map(({ name, value, decrypted }, index) => {
    if (decrypted === undefined) return `-${name}=${value}`;
    const path = join(directory, `decrypted-${index}.tfvars`);
    if (createPipe(path)) timers.push(servePipe(path, decrypted));
    else problems.push(pipeError(value, directory));
    return `-${name}=${path}`;
  });
  return { args, problems, close: () => timers.forEach(clearInterval) };
}

const pipeError = (file: string, directory: string): Diagnostic =>
  errorDiagnostic(
    "variables-pipe-failed",
    "Failed to pass decrypted variables to the engine",
    `Conn3x passes the content of ${file} through a named pipe, but mkfifo could not create one in ${directory}. Check that mkfifo is on the PATH, or set TMPDIR to a local file system.`,
  );

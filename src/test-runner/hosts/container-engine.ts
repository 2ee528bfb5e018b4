/** @module Finds and runs Podman or Docker, and holds the options in which they differ. */
import { accessSync, constants } from "node:fs";
import { basename, delimiter, resolve } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { sanitizeText, stripControlSequences } from "../../diagnostics/terminal-text.ts";
import { captureOutput } from "../../platform/process/capture-output.ts";
import { startProgram } from "../../platform/process/start.ts";

export type EngineOutput = Awaited<ReturnType<typeof captureOutput>>;

export interface ContainerEngine {
  /** The name or path of the program. */
  readonly program: string;
  /** The options of `run` that make a container behave like a machine. */
  readonly runOptions: readonly string[];
  /** The options of `network create`. */
  readonly networkOptions: readonly string[];
}

const podman = {
  // By default, /etc/hosts is a copy of the controller's, which may give a real server the name of a test host.
  runOptions: ["--systemd=always", "--no-hosts"],
  // Podman's name server is an optional package. The hosts find each other in /etc/hosts instead.
  networkOptions: ["--disable-dns"],
};

/** Docker has no mode for systemd, so these options provide the environment of https://systemd.io/CONTAINER_INTERFACE. */
const docker = {
  runOptions: [
    "--env=container=docker",
    "--tmpfs=/run",
    "--tmpfs=/run/lock",
    "--tmpfs=/tmp:exec",
    "--cgroupns=host",
    "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw",
  ],
  networkOptions: [],
};

/**
 * Selects the program that `CONN3X_CONTAINER_ENGINE` names, or else Podman, or else Docker.
 *
 * @param range the host that needs the engine, for the error
 */
export function findContainerEngine(range: SourceRange): ContainerEngine | Diagnostic {
  const chosen = process.env.CONN3X_CONTAINER_ENGINE;
  const program = (chosen ? [chosen] : ["podman", "docker"]).find(isInstalled);
  if (program !== undefined) return { program, ...(basename(program).includes("docker") ? docker : podman) };
  return errorDiagnostic(
    "missing-container-engine",
    "Missing container engine",
    chosen
      ? `CONN3X_CONTAINER_ENGINE is "${chosen}", but that program was not found. Set the variable to the name or path of Podman or Docker, or unset it.`
      : "A container host needs Podman or Docker, but neither podman nor docker is on the PATH. Install one of them, or use -filter to select the test files that have only mock hosts.",
    { range },
  );
}

function isInstalled(program: string): boolean {
  const directories = program.includes("/") ? ["."] : (process.env.PATH ?? "").split(delimiter);
  return directories.some((directory) => {
    try {
      accessSync(resolve(directory, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * Runs the engine to its end. A failure is returned, not thrown.
 *
 * @param limits.signal kills the engine. Omit it for commands that create or remove objects, which would remain half done.
 */
export function runEngine(
  { program }: ContainerEngine,
  args: readonly string[],
  limits: { readonly signal?: AbortSignal; readonly timeoutSeconds?: number } = {},
): Promise<EngineOutput> {
  if (limits.signal?.aborted) return Promise.resolve({ stdout: "", stderr: "", failure: "was interrupted" });
  // A new process group keeps Ctrl-C from reaching the engine.
  const child = startProgram(program, args, { detached: true, stdio: "pipe" });
  return captureOutput(child, { timeoutSeconds: 300, maxMebibytes: 16, ...limits });
}

/** Returns the last lines of a program's output as an indented paragraph, or an empty string if it has none. */
export function formatExcerpt(output: string): string {
  const lines = sanitizeText(stripControlSequences(output, "output").replaceAll("\r", "")).split("\n");
  const last = lines.filter((line) => line.trim() !== "").slice(-8);
  return last.length === 0 ? "" : `\n\n${last.map((line) => `  ${line.slice(0, 500)}`).join("\n")}`;
}

/** Describes a failed command, as in `"podman run" exited with status 125.`, followed by its error output. */
export const describeFailure = (engine: ContainerEngine, command: string, output: EngineOutput): string =>
  `"${engine.program} ${command}" ${output.failure}.${formatExcerpt(output.stderr)}`;

/** Parses the output of an `inspect` command, which lists the objects that exist even if others are missing. */
export function parseInspection<T>({ stdout }: EngineOutput): readonly T[] {
  try {
    const objects: unknown = JSON.parse(stdout);
    return Array.isArray(objects) ? objects : [];
  } catch {
    return [];
  }
}

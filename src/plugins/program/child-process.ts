/**
 * @module Runs a plug-in as a child process in a private directory and captures its output. A watchdog kills the
 * process even if Conn3x crashes.
 */

import { EventEmitter, once } from "node:events";
import { realpathSync } from "node:fs";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { createSocketDirectory } from "../../platform/grpc/socket.ts";
import { startPermittedProgram } from "../../platform/process/start.ts";
import { watchGroup } from "../../platform/process/watchdog.ts";
import type { EnvironmentVariables } from "../plugin-opt-in.ts";
import type { PluginLaunchOptions } from "./launch-options.ts";
import { pluginError } from "./plugin-error.ts";

export interface PluginChildProcess {
  /** The process ID, which is also the process group ID. */
  readonly pid: number;
  readonly directory: string;
  /** The first line of the plug-in's standard output, which is the handshake. */
  readonly firstLine: Promise<string>;
  /** Resolves when the plug-in writes anything to standard output after the handshake. */
  readonly strayOutput: Promise<void>;
  /** Resolves with a description of how the process ended, such as `exited with status 3`. */
  readonly ended: Promise<string>;
  /** Returns the most recent output of the plug-in, excluding the handshake. */
  output(): string;
  /** Kills the plug-in's process group and removes its private directory. */
  end(): Promise<void>;
}

/**
 * The number of characters of a plug-in's most recent output to keep. It also limits the length of the handshake line
 * that the plug-in prints at startup.
 */
const maxOutputLength = 4000;

/**
 * Starts a plug-in process.
 *
 * @param protocol the environment variables that the plug-in protocol defines
 * @throws PluginError if the process cannot be started
 */
export async function startChild(
  launch: PluginLaunchOptions,
  protocol: EnvironmentVariables,
): Promise<PluginChildProcess> {
  const { program, directory } = await spawnPlugin(launch, protocol);
  const pid = program.pid!;
  const killGroup = watchGroup(pid, directory);
  const exited = once(program, "exit");
  const end = async (): Promise<void> => {
    await killGroup();
    // Also kill the process directly, in case the watchdog is no longer running.
    program.kill("SIGKILL");
    await exited;
    // Close the pipes explicitly, because a daemon that the plug-in started may keep them open.
    program.stdout.destroy();
    program.stderr.destroy();
  };
  const ended = exited.then(async ([status, signal]) => {
    await end();
    return signal === null ? `exited with status ${status}` : `was killed by ${signal}`;
  });
  return { pid, directory, ended, end, ...readOutput(program.stdout, program.stderr) };
}

async function spawnPlugin({ name, path, environment }: PluginLaunchOptions, protocol: EnvironmentVariables) {
  const socket = await createSocketDirectory().catch((error: unknown) => {
    throw pluginError(
      name,
      "failed to start",
      `Could not create a temporary directory: ${systemErrorSentence(error)}`,
    );
  });
  try {
    const directory = realpathSync(dirname(socket.path));
    const program = startPermittedProgram(path, [], {
      argv0: name,
      cwd: directory,
      env: { TMPDIR: directory, ...environment, ...protocol },
      stdio: ["ignore", "pipe", "pipe"],
      // Start the plug-in in its own session, so that Ctrl-C does not kill it and operations in progress can finish.
      detached: true,
    });
    await once(program, "spawn");
    return { program, directory };
  } catch (error) {
    socket.remove();
    const why = spawnErrorMessages[(error as NodeJS.ErrnoException).code ?? ""] ?? systemErrorSentence(error);
    throw pluginError(name, "failed to start", `Could not run ${path}: ${why}`);
  }
}

/** The explanations for errors that occur when starting an executable, keyed by error code. Source: execve(2). */
const spawnErrorMessages: Readonly<Record<string, string>> = {
  ENOENT: "the file, its interpreter or its dynamic loader does not exist.",
  EACCES: "the file is not executable, or its file system is mounted with noexec.",
};

function readOutput(
  stdout: Readable,
  stderr: Readable,
): Pick<PluginChildProcess, "firstLine" | "strayOutput" | "output"> {
  const events = new EventEmitter();
  let line: string | undefined = "";
  let output = "";
  const keep = (text: string): void => {
    output = (output + text).slice(-maxOutputLength);
  };
  const stray = (text: string): void => {
    keep(text);
    if (text !== "") events.emit("stray");
  };
  stderr.setEncoding("utf8").on("data", keep);
  stdout.setEncoding("utf8").on("data", (text: string) => {
    if (line === undefined) return stray(text);
    line += text;
    if (!line.includes("\n") && line.length <= maxOutputLength) return;
    const [first, ...rest] = line.split("\n");
    line = undefined;
    events.emit("line", first);
    stray(rest.join("\n"));
  });
  return {
    firstLine: new Promise((resolve) => events.once("line", resolve)),
    strayOutput: new Promise((resolve) => events.once("stray", resolve)),
    output: () => output + (line ?? ""),
  };
}

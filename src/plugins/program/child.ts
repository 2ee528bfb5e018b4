/**
 * @module The process of a plug-in: started in a private directory, its output read, and ended with Conn3x however that ends.
 */

import { EventEmitter, once } from "node:events";
import { realpathSync } from "node:fs";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { createSocketDirectory } from "../../platform/grpc/socket.ts";
import { startPermittedPlugin } from "../../platform/process/start.ts";
import { watchGroup } from "../../platform/process/watchdog.ts";
import type { Environment } from "../permission.ts";
import type { Launch } from "./launch.ts";
import { pluginError } from "./plugin-error.ts";

export interface Child {
  /** Also that of its process group. */
  readonly pid: number;
  readonly directory: string;
  /** The first line of its standard output: the handshake. */
  readonly firstLine: Promise<string>;
  /** Settles when there is more on its standard output than that. */
  readonly strayOutput: Promise<void>;
  /** How it ended: `exited with status 3`. */
  readonly ended: Promise<string>;
  /** The end of what it has printed, without the first line. */
  output(): string;
  /** Kills it and all that it started, and removes its directory. */
  end(): Promise<void>;
}

/** Characters of output that are kept, and that a first line may have. */
const mostOutput = 4000;

/** @throws PluginError */
export async function startChild(launch: Launch, protocol: Environment): Promise<Child> {
  const { program, directory } = await spawned(launch, protocol);
  const pid = program.pid!;
  const killGroup = watchGroup(pid, directory);
  const exited = once(program, "exit");
  const end = async (): Promise<void> => {
    await killGroup();
    // In case that somebody has killed the watchdog.
    program.kill("SIGKILL");
    await exited;
    // A daemon that it started may hold them open.
    program.stdout.destroy();
    program.stderr.destroy();
  };
  const ended = exited.then(async ([status, signal]) => {
    await end();
    return signal === null ? `exited with status ${status}` : `was killed by ${signal}`;
  });
  return { pid, directory, ended, end, ...readOutput(program.stdout, program.stderr) };
}

async function spawned({ name, path, environment }: Launch, protocol: Environment) {
  const socket = await createSocketDirectory().catch((error: unknown) => {
    throw pluginError(
      name,
      "failed to start",
      `Could not create a temporary directory: ${systemErrorSentence(error)}`,
    );
  });
  try {
    const directory = realpathSync(dirname(socket.path));
    const program = startPermittedPlugin(path, [], {
      argv0: name,
      cwd: directory,
      env: { TMPDIR: directory, ...environment, ...protocol },
      stdio: ["ignore", "pipe", "pipe"],
      // A session of its own: it has no terminal, and outlives a ^C so that steps under way can finish.
      detached: true,
    });
    await once(program, "spawn");
    return { program, directory };
  } catch (error) {
    socket.remove();
    const why = startProblems[(error as NodeJS.ErrnoException).code ?? ""] ?? systemErrorSentence(error);
    throw pluginError(name, "failed to start", `Could not run ${path}: ${why}`);
  }
}

/** Source: execve(2). */
const startProblems: Readonly<Record<string, string>> = {
  ENOENT: "the file, its interpreter or its dynamic loader does not exist.",
  EACCES: "the file is not executable, or its file system is mounted with noexec.",
};

function readOutput(stdout: Readable, stderr: Readable): Pick<Child, "firstLine" | "strayOutput" | "output"> {
  const events = new EventEmitter();
  let line: string | undefined = "";
  let output = "";
  const keep = (text: string): void => {
    output = (output + text).slice(-mostOutput);
  };
  const stray = (text: string): void => {
    keep(text);
    if (text !== "") events.emit("stray");
  };
  stderr.setEncoding("utf8").on("data", keep);
  stdout.setEncoding("utf8").on("data", (text: string) => {
    if (line === undefined) return stray(text);
    line += text;
    if (!line.includes("\n") && line.length <= mostOutput) return;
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

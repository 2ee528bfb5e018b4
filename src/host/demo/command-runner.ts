/**
 * @module Runs one process for each SSH channel of the demo host, and forwards its streams and exit status as sshd
 * does.
 */

import type { ChildProcess } from "node:child_process";
import type { ServerChannel } from "ssh2";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { startProgram } from "../../platform/process/start.ts";
import { createSender } from "./channel-output-writer.ts";

export interface ChannelCommandSettings {
  /** The working directory of the commands. */
  readonly directory: string;
  /** The path of the shell, which is started with `-c COMMAND`. */
  readonly shell: string;
  /** The complete environment of the commands. No variables are inherited. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface ChannelCommandRunner {
  /**
   * Runs a command and connects it to a channel.
   * @param listen registers the handler for signals from the client, which are named without the `SIG` prefix
   */
  run(command: string, channel: ServerChannel, listen: (onSignal: (name: string) => void) => void): void;
  /** Kills all running commands and their child processes, and waits for the commands to exit. */
  end(): Promise<void>;
}

export function createCommandRunner(settings: ChannelCommandSettings): ChannelCommandRunner {
  /** The IDs of process groups that still have running processes after the command itself has exited. */
  const orphanedGroups = new Set<number>();
  const alive = new Set<ChildProcess>();

  return {
    run(command, channel, listen) {
      // Like sshd, start a new process group, so that the command can be killed together with its children.
      const child = startProgram(settings.shell, ["-c", command], {
        cwd: settings.directory,
        env: { ...settings.environment },
        detached: true,
      });
      alive.add(child);
      listen((name) => signalGroup(child.pid, `SIG${name}` as NodeJS.Signals));
      connectStreams(child, channel);
      child.on("error", () => alive.delete(child));
      child.on("exit", () => {
        alive.delete(child);
        // Track the process group only if it still contains processes. Otherwise, its ID could be reused and we might
        // later kill an unrelated process.
        if (signalGroup(child.pid, 0)) orphanedGroups.add(child.pid!);
      });
    },
    async end() {
      for (const group of orphanedGroups) signalGroup(group, "SIGKILL");
      await Promise.all(
        [...alive].map((child) => {
          const gone = new Promise((done) => child.once("exit", done));
          signalGroup(child.pid, "SIGKILL");
          return gone;
        }),
      );
    },
  };
}

/**
 * Connects a child process to an SSH channel. The exit status is sent when the process exits, and the channel is closed
 * once stdout and stderr have closed.
 */
function connectStreams(child: ChildProcess, channel: ServerChannel): void {
  let open = true;
  const ignore = (): void => {};
  child.stdin!.on("error", ignore);
  channel.on("error", ignore);
  channel.stderr.on("error", ignore);
  // Keep reading after the command closes its input. Otherwise, the channel would never emit its end event.
  channel.on("data", (chunk: Buffer) => {
    if (child.stdin!.writable) child.stdin!.write(chunk);
  });
  channel.on("end", () => child.stdin!.end());
  const sender = createSender(channel);
  for (const stream of ["stdout", "stderr"] as const) {
    const source = child[stream]!;
    source.on("data", (chunk: Buffer) => {
      source.pause();
      sender.send(stream, chunk, () => source.resume());
    });
  }
  child.on("exit", (code, signal) => {
    if (!open) return;
    if (signal) channel.exit(signal.replace(/^SIG/, ""), false, "");
    else channel.exit(code ?? 0);
  });
  child.on("error", (error) => {
    if (!open) return;
    channel.exit(127);
    sender.send("stderr", Buffer.from(`${systemErrorText(error)}\n`), () => sender.end());
  });
  child.on("close", () => {
    if (open) sender.end();
  });
  channel.on("close", () => {
    // When the SSH channel closes, close the command's pipes but do not kill the command. This matches sshd.
    open = false;
    child.stdin!.destroy();
    child.stdout!.destroy();
    child.stderr!.destroy();
  });
}

/** Sends a signal to a process group and returns whether that succeeded. Signal 0 only checks that the group exists. */
function signalGroup(group: number | undefined, signal: NodeJS.Signals | 0): boolean {
  if (group === undefined) return false;
  try {
    return process.kill(-group, signal);
  } catch {
    return false;
  }
}

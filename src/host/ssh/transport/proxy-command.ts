/** @module Runs a local command whose standard streams carry the connection to a host (ssh_config(5), ProxyCommand). */

import { Duplex } from "node:stream";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { tailAtWordBoundary } from "../host-error.ts";

/** The number of characters of the command's standard error that are kept for messages. */
const maxStderrLength = 500;

export interface ProxyCommandStream {
  readonly stream: Duplex;
  /** Returns the command's exit reason and standard error, or undefined while it is running. */
  exitDetails(): string | undefined;
}

/** Starts a proxy command. Destroying the stream sends SIGHUP to the command, as `ssh` does. */
export function startProxyCommand(command: string): ProxyCommandStream {
  const child = startProgram(process.env.SHELL || "/bin/sh", ["-c", `exec ${command}`], { stdio: "pipe" });
  let stderr = "";
  let end: string | undefined;
  child.stderr.on("data", (chunk: Buffer) => {
    stderr = (stderr + chunk.toString("utf8")).slice(-maxStderrLength - 1);
  });
  const stream = new Duplex({
    read: () => child.stdout.resume(),
    write: (chunk, _encoding, done) => child.stdin.write(chunk, () => done()),
    final: (done) => child.stdin.end(() => done()),
    destroy(error, done) {
      child.kill("SIGHUP");
      // The command may ignore the signal or leave children behind, so its streams are closed and it is not awaited.
      for (const one of [child.stdin, child.stdout, child.stderr]) one.destroy();
      child.unref();
      done(error);
    },
  });
  // Stream errors are ignored, because the command's exit reports the failure.
  for (const one of [child.stdin, child.stdout, child.stderr]) one.on("error", () => {});
  child.stdout.on("data", (chunk: Buffer) => {
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.on("error", (error) => {
    end = systemReason(error);
  });
  child.on("exit", (code, signal) => {
    end = code === null ? `it was killed by ${signal}` : `it exited with status ${code}`;
  });
  child.on("close", () => {
    stream.push(null);
    stream.destroy();
  });
  return {
    stream,
    exitDetails() {
      const words = tailAtWordBoundary(stderr, maxStderrLength).trim().replace(/\s+/g, " ");
      return end === undefined ? undefined : `${end}${words === "" ? "" : `. Output: ${words}`}`;
    },
  };
}

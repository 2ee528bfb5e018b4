/**
 * @module Writes a command's standard input with backpressure. Timeouts only apply to built-in scripts, which read
 * steadily and finish soon afterwards. A user's command may read as slowly as it needs to.
 */

import { toTimerDelay } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { RunCommandRequest } from "../session.ts";
import type { Shell } from "./shell.ts";

/** The number of bytes in each write. */
const chunkSize = 256 * 1024;
/** How long a built-in script may stop reading its input before the upload fails. The value allows for slow disks. */
const stallTimeoutSeconds = 120;

/**
 * Writes a request's input to the shell, followed by end of file.
 * @param fail called if the input cannot be read on the controller, or if the host does not consume it in time
 * @returns a function that stops writing, to be called when the command has finished
 */
export function feedStdin(
  shell: Shell,
  login: SshLoginSettings,
  { stdin, afterInput }: Pick<RunCommandRequest, "stdin" | "afterInput">,
  fail: (error: unknown) => void,
): () => void {
  let isOver = false;
  let stop = (): void => {};
  let timer: NodeJS.Timeout | undefined;
  const stopped = new Promise<void>((resolve) => {
    stop = resolve;
  });
  const watch = (seconds: number, error: (seconds: number) => HostError): void => {
    clearTimeout(timer);
    if (afterInput === undefined || isOver) return;
    const limit = Math.max(seconds, login.commandTimeout);
    timer = setTimeout(() => fail(error(limit)), toTimerDelay(limit));
  };
  const write = async (): Promise<void> => {
    for await (const chunk of Buffer.isBuffer(stdin) ? splitIntoChunks(stdin) : (stdin ?? [])) {
      watch(stallTimeoutSeconds, (limit) => uploadStalledError(login, limit));
      shell.write(chunk);
      await Promise.race([shell.drained(), stopped]);
      if (isOver) return;
    }
    shell.end();
    watch(afterInput ?? 0, (limit) => writeTimeoutError(login, limit));
  };
  write().catch(fail);
  return () => {
    isOver = true;
    clearTimeout(timer);
    stop();
  };
}

/**
 * Splits a buffer into chunks, so that the upload can pause between writes even if the SSH server advertises a large
 * flow control window.
 */
function* splitIntoChunks(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += chunkSize) yield bytes.subarray(at, at + chunkSize);
}

const uploadStalledError = ({ host }: SshLoginSettings, seconds: number): HostError =>
  new HostError(
    "timeout",
    host,
    `The upload to ${host} stalled for ${seconds} s`,
    "Check that the host's disk is responding, or increase command_timeout.",
    true,
  );

const writeTimeoutError = ({ host }: SshLoginSettings, seconds: number): HostError =>
  new HostError(
    "timeout",
    host,
    `${host} received the content but did not finish writing the file within ${seconds} s`,
    "Check that the host's disk is responding, or increase command_timeout.",
    true,
  );

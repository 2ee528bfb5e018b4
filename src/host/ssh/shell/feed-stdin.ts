/**
 * @module Writes a command's standard input with backpressure. Timeouts only apply to built-in scripts, which read
 * steadily and finish soon afterwards. A user's command may read as slowly as it needs to.
 */

import { releaseBuffers } from "../../../platform/v8/release-buffers.ts";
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
 * @param extraSeconds the time to add to the timeouts, because the script may wait before it reads its input
 * @param check called before each chunk. It stops the upload by throwing an error.
 * @returns a function that stops writing, to be called when the command has finished
 */
export function feedStdin(
  shell: Shell,
  login: SshLoginSettings,
  request: Pick<RunCommandRequest, "stdin" | "stdinSize" | "afterInput" | "onUpload">,
  fail: (error: unknown) => void,
  extraSeconds = 0,
  check?: () => void,
): () => void {
  const { stdin, afterInput, onUpload } = request;
  let isOver = false;
  /** Ends the current wait for the host. A promise that is shared by all waits would retain memory for each chunk. */
  let wake = (): void => {};
  let timer: NodeJS.Timeout | undefined;
  const watch = (seconds: number, error: (seconds: number) => HostError): void => {
    clearTimeout(timer);
    if (afterInput === undefined || isOver) return;
    const limit = Math.max(seconds, login.commandTimeout) + extraSeconds;
    timer = setTimeout(() => fail(error(limit)), toTimerDelay(limit));
  };
  const write = async (): Promise<void> => {
    const totalBytes = getInputSize(request);
    let sentBytes = 0;
    if (stdin !== undefined) onUpload?.({ sentBytes, totalBytes });
    for await (const chunk of Buffer.isBuffer(stdin) ? splitIntoChunks(stdin) : (stdin ?? [])) {
      if (isOver) return;
      check?.();
      watch(stallTimeoutSeconds, (limit) => uploadStalledError(login, limit));
      shell.write(chunk);
      await new Promise<void>((resolve, reject) => {
        wake = resolve;
        shell.drained().then(resolve, reject);
      });
      if (isOver) return;
      releaseBuffers(chunk.length);
      sentBytes += chunk.length;
      onUpload?.({ sentBytes, totalBytes });
    }
    shell.end();
    watch(afterInput ?? 0, (limit) => writeTimeoutError(login, limit));
  };
  write().catch(fail);
  return () => {
    isOver = true;
    clearTimeout(timer);
    wake();
  };
}

/** Returns the size of a request's input in bytes, or 0 if it is unknown. */
export const getInputSize = ({ stdin, stdinSize }: Pick<RunCommandRequest, "stdin" | "stdinSize">): number =>
  Buffer.isBuffer(stdin) ? stdin.length : (stdinSize ?? 0);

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

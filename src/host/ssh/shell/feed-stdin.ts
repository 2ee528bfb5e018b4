/**
 * @module What a command on a channel of its own reads: written no faster than it is taken. A script of ours takes it
 * steadily and ends soon after; a command of the user's may take its time.
 */

import { toTimerDelay } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { RunRequest } from "../session.ts";
import type { Shell } from "./shell.ts";

/** Bytes that are written at once. */
const chunkSize = 256 * 1024;
/** Seconds in which a script of ours takes something: slow disks are waited for. */
const stallTimeoutSeconds = 120;

/**
 * Writes the input and its end.
 * @param fail gets why it cannot go on: the input cannot be read here, or the host does not take it in time
 * @returns what is to be called when the command does not read any more
 */
export function feedStdin(
  shell: Shell,
  login: Login,
  { stdin, afterInput }: Pick<RunRequest, "stdin" | "afterInput">,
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

/** No faster than they are taken, whatever the host allows. */
function* splitIntoChunks(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += chunkSize) yield bytes.subarray(at, at + chunkSize);
}

const uploadStalledError = ({ host }: Login, seconds: number): HostError =>
  new HostError(
    "timeout",
    host,
    `The upload to ${host} stalled for ${seconds} s`,
    "Check that the host's disk is responding, or increase command_timeout.",
    true,
  );

const writeTimeoutError = ({ host }: Login, seconds: number): HostError =>
  new HostError(
    "timeout",
    host,
    `${host} received the content but did not finish writing the file within ${seconds} s`,
    "Check that the host's disk is responding, or increase command_timeout.",
    true,
  );

/** @module Streams files from a host to the controller, in one request. */
import { randomBytes } from "node:crypto";
import { lines, raw, type Script, script } from "../../shell/script.ts";
import sendFilesLibrary from "../../shell/send-files.sh";
import { walkFunctions } from "../../shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../shell/walk/safety-checks.ts";
import { HostError } from "../host-error.ts";
import type { Session } from "../session.ts";
import {
  createFetchResponseParser,
  type FetchReceiver,
  type FetchResponseSettings,
} from "./fetch-response.ts";

export interface FetchRequest extends Omit<FetchResponseSettings, "token"> {
  /** The time limit for the whole transfer in seconds, or 0 for no limit. */
  readonly timeout: number;
}

/** Returns the script that sends the matches of `pattern`, with markers that begin with `token`. */
export const buildFetchScript = (token: string, pattern: string): Script =>
  lines([
    walkFunctions,
    safetyCheckFunctions,
    raw(sendFilesLibrary),
    script`c3x_send_files ${token} ${pattern}`,
  ]);

/**
 * Reads a file, a directory tree or the matches of a glob as the become user, and passes each entry to `receiver`.
 * Nothing is written on the host, and the content never appears in the log.
 *
 * @param buildScript returns the script that sends the entries, for files that are not stored under the requested path
 * @throws HostError if the request fails, or if the response is incomplete, malformed or too large
 */
export async function fetchFiles(
  session: Session,
  request: FetchRequest,
  receiver: FetchReceiver,
  buildScript = buildFetchScript,
): Promise<void> {
  const { host, pattern, timeout } = request;
  const token = `conn3x-${randomBytes(16).toString("hex")}`;
  const parser = createFetchResponseParser({ ...request, token }, receiver);
  const { status } = await session
    .run({
      script: buildScript(token, pattern).text,
      isBuiltIn: true,
      timeout,
      consumeStdout: parser.push,
      written: { purpose: "fetch files", text: `send ${pattern}` },
    })
    .catch((error: unknown) => {
      if (!(error instanceof HostError) || error.code !== "timeout" || !error.started) throw error;
      const advice = "Increase -timeout to wait longer, or fetch fewer files.";
      throw new HostError("timeout", host, `The transfer from ${host} did not finish in time`, advice, true);
    });
  if (parser.isComplete()) return;
  const message = `The transfer from ${host} ended early with exit status ${status}`;
  throw new HostError("lost", host, message, "Run the command again.", true);
}

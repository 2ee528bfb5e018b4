/** @module Checks the HTTP status of a URL from the controller. */
import { sendHttpRequest } from "../../platform/http/http-client.ts";
import { HttpError } from "../../platform/http/http-error.ts";
import type { CommandResponse, UrlProbe } from "../../resources/framework/operation.ts";

/** The maximum time to wait for one HTTP response, in seconds. */
const maxResponseSeconds = 10;

/**
 * Requests a URL and returns the result in the form of a command response. The promise never rejects.
 * The exit status is 0 if the HTTP status meets the condition. Otherwise, standard error describes the result.
 * @param stopping cancels the request when it is aborted
 */
export async function queryUrl(
  { url, statuses, wanted, timeout = maxResponseSeconds }: UrlProbe,
  stopping?: AbortSignal,
): Promise<CommandResponse> {
  const deadline = AbortSignal.timeout(Math.min(timeout, maxResponseSeconds) * 1000);
  const { status, description } = await fetchStatus(
    url,
    stopping ? AbortSignal.any([deadline, stopping]) : deadline,
  );
  const hasListedStatus = status !== undefined && statuses.includes(status);
  return {
    status: hasListedStatus === wanted ? 0 : 1,
    stdout: Buffer.alloc(0),
    stderr: Buffer.from(hasListedStatus === wanted ? "" : description),
  };
}

async function fetchStatus(
  url: string,
  signal: AbortSignal,
): Promise<{ readonly status?: number; readonly description: string }> {
  try {
    // Only the status is needed, and the body could be endless. The signal ends the request before the time limit.
    const { status } = await sendHttpRequest(
      { method: "GET", url: new URL(url), headers: { Accept: "*/*", "User-Agent": "conn3x" } },
      { timeLimit: 2 * maxResponseSeconds * 1000, maxResponseBytes: "discard", signal },
    );
    return { status, description: `the server returned HTTP status ${status}` };
  } catch (error) {
    if (signal.reason?.name === "TimeoutError") return { description: "the request timed out" };
    // Other messages may contain the URL, which can include a password.
    if (!(error instanceof HttpError)) return { description: "the request could not be sent" };
    const isMalformed = error.code.startsWith("HPE_");
    return { description: isMalformed ? "the server did not return a valid HTTP response" : error.message };
  }
}

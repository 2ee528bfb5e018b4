/** @module Checks the HTTP status of a URL from the controller. */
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
    const response = await fetch(url, { redirect: "manual", signal });
    // Only the status is needed, and the body could be endless.
    await response.body?.cancel();
    return { status: response.status, description: `the server returned HTTP status ${response.status}` };
  } catch (error) {
    return { description: describeFetchError(error as Error) };
  }
}

/**
 * Describes a failed request. Only system and network errors are quoted, because other messages contain the URL, which
 * may include a password.
 */
function describeFetchError({ name, cause }: Error): string {
  if (name === "TimeoutError") return "the request timed out";
  if (!(cause instanceof Error)) return "the request could not be sent";
  const { code = "", syscall } = cause as NodeJS.ErrnoException;
  const isKnown =
    syscall !== undefined || /^(?:UND_ERR|HPE|ERR_TLS|ERR_SSL|CERT|DEPTH|SELF|UNABLE)_/.test(code);
  return isKnown ? systemMessage(cause) : "the server did not return a valid HTTP response";
}

const systemMessage = ({ message, name }: Error): string => (message === "" ? name : message);

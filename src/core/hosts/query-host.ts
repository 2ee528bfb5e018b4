/**
 * @module Sends a single query to a host. Built-in scripts run in a persistent shell, and user-supplied scripts get a
 * dedicated SSH channel. HTTP requests are sent from the controller.
 */

import { raw } from "../../host/shell/script.ts";
import {
  HostError,
  hiddenFromLog,
  type ReadOnlySession,
  type RequestLogOptions,
} from "../../host/ssh/index.ts";
import type { CommandResponse, Probe } from "../../resources/framework/operation.ts";
import { queryUrl } from "./query-url.ts";

export interface HostQueryOptions {
  /** The options that restrict how the query is logged. By default, it is logged in full. */
  readonly written?: RequestLogOptions;
  /** The signal that is aborted when the response is no longer needed. */
  readonly stopping?: AbortSignal | undefined;
  /** Whether the query counts towards the host's shared time limit for reads. Defaults to false. */
  readonly reads?: boolean;
}

/**
 * Sends a query and returns its exit status and output.
 * @throws HostError if the host cannot be queried
 */
export function queryHost(
  session: ReadOnlySession,
  query: Probe,
  { written, stopping, reads = false }: HostQueryOptions = {},
): Promise<CommandResponse> {
  if (query.type === "url") return queryUrl(query, stopping);
  if (query.type === "script")
    return session.query(
      query.script,
      query.hidesResponse ? { ...hiddenFileContents, ...written } : written,
      query.maxResponseBytes,
    );
  const limit = query.timeout === undefined ? {} : { timeout: query.timeout };
  if (query.type === "slow")
    return session.run({
      script: query.script.text,
      isBuiltIn: true,
      reads,
      ...limit,
      ...(written && { written }),
    });
  const text = query.written === undefined ? {} : { text: query.written };
  return session.run({ script: query.script, reads, ...limit, written: { ...text, ...written } });
}

/**
 * Log options that hide file contents in a response, because the log may be readable by users who cannot read the
 * files.
 */
export const hiddenFileContents: RequestLogOptions = { output: () => "(file contents hidden)" };

/** Returns the log options for a request. If `hidesOutput` is true, only its purpose is logged. */
export const logOptions = (hidesOutput: boolean, purpose: string): RequestLogOptions =>
  hidesOutput ? { ...hiddenFromLog, purpose } : { purpose };

/**
 * Tests the SSH connection and returns true if the host is unreachable. Authentication and host key errors do not count
 * as unreachable.
 */
export async function isUnreachable(session: ReadOnlySession): Promise<boolean> {
  try {
    await session.query(raw(":"), { purpose: "check whether the host is reachable" });
    return false;
  } catch (error) {
    if (error instanceof HostError) return error.code === "unreachable";
    throw error;
  }
}

/**
 * @module Sends a single query. Built-in scripts run in the host's fact shell, users' scripts run on a separate
 * channel, and URLs are requested from the controller.
 */

import { raw } from "../../host/shell/script.ts";
import {
  HostError,
  hiddenFromLog,
  type Login,
  type LogOptions,
  type Session,
  type SessionPool,
} from "../../host/ssh/index.ts";
import type { CommandResponse, Probe } from "../../resources/framework/operation.ts";
import { askUrl } from "./ask-url.ts";

export interface Asking {
  /** The options that restrict how the query is logged. By default, it is logged in full. */
  readonly written?: LogOptions;
  /** The signal that is aborted when the response is no longer needed. */
  readonly stopping?: AbortSignal | undefined;
  /** Whether the query counts towards the host's shared time limit for reads. Defaults to false. */
  readonly reads?: boolean;
}

/**
 * Sends a query and returns its exit status and output.
 * @throws HostError if the host cannot be queried
 */
export function askHost(
  session: Session,
  question: Probe,
  { written, stopping, reads = false }: Asking = {},
): Promise<CommandResponse> {
  if (question.type === "url") return askUrl(question, stopping);
  if (question.type === "script")
    return session.ask(
      question.script,
      question.hidesResponse ? { ...withoutAnswer, ...written } : written,
      question.maxResponseBytes,
    );
  const limit = question.timeout === undefined ? {} : { timeout: question.timeout };
  if (question.type === "slow")
    return session.run({
      script: question.script.text,
      ours: true,
      reads,
      ...limit,
      ...(written && { written }),
    });
  const text = question.written === undefined ? {} : { text: question.written };
  return session.run({ script: question.script, reads, ...limit, written: { ...text, ...written } });
}

/**
 * The log options for responses that contain file contents. More users may have access to a log than to those files.
 */
export const withoutAnswer: LogOptions = { output: () => "(file contents hidden)" };

/** Returns the log options for a request. If `isQuiet` is true, only its purpose is logged. */
export const writtenUnless = (isQuiet: boolean, purpose: string): LogOptions =>
  isQuiet ? { ...hiddenFromLog, purpose } : { purpose };

/** Probes whether a host cannot be reached at all. A host that refuses the login or presents another key counts as reachable. */
export async function isUnreachable(sessions: SessionPool, login: Login): Promise<boolean> {
  try {
    await sessions.session(login).ask(raw(":"), { purpose: "check whether the host is reachable" });
    return false;
  } catch (error) {
    if (error instanceof HostError) return error.code === "unreachable";
    throw error;
  }
}

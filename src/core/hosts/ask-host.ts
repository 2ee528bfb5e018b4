/**
 * @module Asks a host one question: our own scripts in the fact shell, the user's scripts on a channel of their own;
 * and URLs from here.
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
  /** What a log may show of it, if not all. */
  readonly written?: LogOptions;
  /** Aborted when the answer is no longer needed. */
  readonly stopping?: AbortSignal | undefined;
  /** Whether it shares the time that the host has for what is read there. Default false. */
  readonly reads?: boolean;
}

/** @throws HostError when the host cannot be asked */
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

/** For answers with contents of files: more people may read a log than those files. */
export const withoutAnswer: LogOptions = { output: () => "(file contents hidden)" };

/** Everything, or nothing if the configuration has sensitive values in it. */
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

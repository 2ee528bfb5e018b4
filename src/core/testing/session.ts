/** @module Provides a fake session that returns scripted responses and logs its requests, for use in tests. */
import { PipelineAbortedError, type RequestPipelinePosition } from "../../host/ssh/index.ts";
import { resolveLogin } from "../../host/ssh/login/login-defaults.ts";
import type { CommandResult, FileUploadRequest, Session } from "../../host/ssh/session.ts";
import { noAccess } from "../../host/ssh/testing/no-access.ts";

export type Reply =
  | Partial<{ status: number; stdout: string; stderr: string; cause: NonNullable<CommandResult["cause"]> }>
  | Error;

export interface ScriptedSession extends Session {
  /** The requests that the session has received, in order, such as `ask …`, `run …`, `put PATH` or `reset`. */
  readonly log: readonly string[];
}

/**
 * Creates a fake session that responds to each request with the next reply. After the last reply, every request
 * succeeds with empty output.
 */
export function scriptedSession(replies: readonly Reply[] = []): ScriptedSession {
  const remaining = [...replies];
  const log: string[] = [];
  const failedPipelines = new Set<number>();
  const respond = async (entry: string, link?: RequestPipelinePosition): Promise<CommandResult> => {
    if (link && failedPipelines.has(link.chain)) throw new PipelineAbortedError("192.0.2.1");
    log.push(entry);
    const reply = remaining.shift() ?? {};
    if (link && (reply instanceof Error || reply.status)) failedPipelines.add(link.chain);
    if (reply instanceof Error) throw reply;
    const { status = 0, stdout = "", stderr = "", cause } = reply;
    return { status, stdout: Buffer.from(stdout), stderr: Buffer.from(stderr), ...(cause && { cause }) };
  };
  return {
    login: resolveLogin({ address: "192.0.2.1" }),
    counters: { flushes: 0, requests: 0, channels: 0 },
    log,
    query: (script) => respond(`ask ${script.text}`),
    mutate: (script, _, link) => respond(`act ${script.text}`, link),
    run: ({ script }) => respond(`run ${script}`),
    access: noAccess,
    findOrphanedCommand: async () => undefined,
    put: async ({ path, content, link }: FileUploadRequest) => {
      await respond(`put ${path} ${Buffer.isBuffer(content) ? content : `${content.size} bytes`}`, link);
    },
    putNew: async (files) => {
      await respond(`put ${files.map(({ path }) => path).join(" ")}`);
      return { placed: files.length };
    },
    reset: async () => {
      log.push("reset");
    },
  };
}

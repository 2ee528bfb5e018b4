/** @module Attaches the requested copies to operations when they are sent, and passes on the host's reports. */

import { randomBytes } from "node:crypto";
import type { CopyReport } from "../../host/shell/copies/copy-reports.ts";
import { buildCopyPrelude, type CopyRequest } from "../../host/shell/copies/copy-request.ts";
import type { Script } from "../../host/shell/script.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { CommandOperation, PutOperation, ScriptOperation } from "../../resources/framework/operation.ts";
import { settle, unwrapSettled } from "../concurrency.ts";
import { InstanceFailure } from "../provider-context.ts";
import { uncopiedAdoptionError } from "./copy-diagnostics.ts";

/** An operation that can copy the files that it destroys. */
export type CopyingOperation = PutOperation | ScriptOperation | CommandOperation;

interface PendingCopy {
  readonly request: CopyRequest;
  readonly onReport: ((report: CopyReport) => void) | undefined;
}

/** The copies that have been requested and not yet sent, under the result of {@link getCopyKey}. */
export type PendingCopies = Map<string, PendingCopy>;

/** Identifies an operation by its path or script, because a step batch may replace it with a merged one. */
export function getCopyKey(operation: CopyingOperation): string {
  if (operation.do === "put") return operation.path;
  return operation.do === "script" ? operation.script.text : operation.script;
}

/** Returns the copies for operations that several steps share. The first write of a file makes the only copy. */
export const mergePendingCopies = (all: readonly (PendingCopies | undefined)[]): PendingCopies =>
  new Map(all.toReversed().flatMap((one) => [...(one ?? [])]));

/**
 * Sends an operation, with the prelude for its copy if it needs one.
 *
 * @throws InstanceFailure if the operation has stopped because the copy for an adoption could not be made
 */
export function withPendingCopy<T>(
  session: Session,
  pending: PendingCopies | undefined,
  operation: CopyingOperation,
  send: (prelude: Script | undefined) => Promise<T>,
): Promise<T> {
  const copy = pending && takeCopy(pending, operation);
  return copy === undefined ? send(undefined) : sendWithCopy(session, copy, send);
}

function takeCopy(pending: PendingCopies, operation: CopyingOperation): PendingCopy | undefined {
  const own = getCopyKey(operation);
  // A script may be embedded in one that starts a rollback timer or removes directories.
  const isEmbedded = (key: string) => !key.startsWith("/") && own.includes(key);
  const key = operation.do === "put" ? own : pending.keys().find(isEmbedded);
  if (key === undefined) return undefined;
  const copy = pending.get(key);
  pending.delete(key);
  return copy;
}

async function sendWithCopy<T>(
  { copyReports, login }: Session,
  { request, onReport }: PendingCopy,
  send: (prelude: Script) => Promise<T>,
): Promise<T> {
  const token = randomBytes(8).toString("hex");
  const outcome = await settle(send(buildCopyPrelude(request, token)));
  const reports = copyReports?.get(token) ?? [];
  copyReports?.delete(token);
  const isRequired = request.reason === "adoption";
  const missing = isRequired ? reports.find((report) => report.outcome !== "copied") : undefined;
  for (const report of reports) if (report !== missing) onReport?.(report);
  if (missing !== undefined)
    throw new InstanceFailure(uncopiedAdoptionError(login.host, missing, request.limits));
  return unwrapSettled(outcome);
}

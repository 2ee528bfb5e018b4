/**
 * @module Prepares operations for a pipeline, which sends them without waiting for responses. The host runs each
 * operation only if all earlier ones succeeded.
 */

import {
  canSendInline,
  createRequestPipeline,
  type ReadOnlySession,
  type RequestPipeline,
} from "../../host/ssh/index.ts";
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import type { HostWriter } from "./host-writer.ts";
import { loadSmallLocalContent } from "./load-upload-files.ts";

/**
 * Loads the local files to upload, so that the operations can be sent without waiting for each response. Returns
 * undefined if any operation cannot run in the host's persistent shell.
 * @throws InstanceFailure if a local file cannot be read or has changed since the plan
 */
export async function prepareForPipeline(
  operations: readonly Operation[],
): Promise<readonly Operation[] | undefined> {
  const all = await inlineSmallFiles(operations);
  return all.every(fitsPipeline) ? all : undefined;
}

/** Checks whether an operation can run in the host's persistent shell. */
export function fitsPipeline(one: Operation): boolean {
  if (one.do !== "script") return isInlinePut(one);
  return !one.dedicatedChannel || one.isContained === true;
}

/** A pipeline that accepts operations. */
export interface OpenPipeline {
  readonly next: RequestPipeline;
  /** A session whose queries run after the operations that have been queued. */
  readonly reader: ReadOnlySession;
}

/**
 * Starts a pipeline for operations that pass {@link fitsPipeline}. Slow scripts need the shell to themselves.
 * @returns undefined if there is a slow script, and other requests are using the shell
 */
export async function openPipeline(
  writer: HostWriter,
  operations: readonly Operation[],
): Promise<OpenPipeline | undefined> {
  if (!operations.some((one) => one.do === "script" && one.dedicatedChannel))
    return { next: createRequestPipeline(), reader: writer.reader };
  const next = await writer.reserveShell?.();
  const query: ReadOnlySession["query"] = (script, written, limit) =>
    writer.query(script, written, limit, next);
  return next && { next, reader: { ...writer.reader, query } };
}

/**
 * Returns the operations with the content of small local files loaded into memory.
 * @throws InstanceFailure if a local file cannot be read or has changed since the plan
 */
export const inlineSmallFiles = (operations: readonly Operation[]): Promise<readonly Operation[]> =>
  Promise.all(
    operations.map(async (one) =>
      one.do !== "put" || Buffer.isBuffer(one.content)
        ? one
        : { ...one, content: (await loadSmallLocalContent(one.content)) ?? one.content },
    ),
  );

/** Checks whether an operation is a file upload that can be sent inline through the host's persistent shell. */
export const isInlinePut = (one: Operation): one is PutOperation & { readonly content: Buffer } =>
  one.do === "put" &&
  (one.validate === undefined || one.isValidationBuiltIn === true) &&
  Buffer.isBuffer(one.content) &&
  canSendInline(one.content);

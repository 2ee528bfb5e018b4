/** @module Batches several steps that edit the same file. Each step edits the content that the previous step writes. */

import type { ReadResult } from "../fact-query.ts";
import { affectsLaterStep, pathBatch } from "../paths/file-step-batching.ts";
import { type BatchStep, type PreparedBatchStep, resolveLockKey } from "../step-batch.ts";
import type { TextFile } from "./text-file.ts";

/**
 * The `execution.batch` hooks for resource types that edit a file and preserve its mode and owner. They allow
 * consecutive edits to share SSH round trips.
 */
export const editBatch = {
  group: pathBatch.group,
  predict({ step, earlier }: PredictEditedFileRequest): ReadResult<TextFile> | undefined {
    const { found } = step;
    if (found.state !== "present") return undefined;
    const facts = predictFile(found.facts, step, earlier);
    return facts && { ...found, facts };
  },
};

export interface PredictEditedFileRequest {
  readonly step: BatchStep<TextFile>;
  readonly earlier: readonly PreparedBatchStep[];
}

/**
 * Predicts a step's file after the earlier steps of the batch have run, or returns undefined if that is not possible.
 * The result has no metadata if an earlier step writes the file.
 */
export function predictFile(
  file: TextFile,
  step: BatchStep,
  earlier: readonly PreparedBatchStep[],
): TextFile | undefined {
  const changing = earlier.filter((one) => affectsLaterStep(one, step));
  if (changing.length === 0) return file;
  if (changing.some((one) => resolveLockKey(one) !== resolveLockKey(step))) return undefined;
  const last = changing.at(-1)!.operations.at(-1);
  return last?.do === "put" && Buffer.isBuffer(last.content) ? { content: last.content } : undefined;
}

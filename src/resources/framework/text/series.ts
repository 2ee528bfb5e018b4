/** @module Batches several steps that edit the same file. Each step edits the content that the previous step writes. */

import { affects, pathBatch } from "../paths/series.ts";
import type { Found } from "../reading.ts";
import { type DecidedStep, type ReadStep, resolvedKey } from "../series.ts";
import type { TextFile } from "./text-file.ts";

/** The `execution.batch` hooks for kinds that edit a file and keep its mode and owner. */
export const editBatch = {
  group: pathBatch.group,
  predict({ step, earlier }: EditPredictRequest): Found<TextFile> | undefined {
    const { found } = step;
    if (found.state !== "present") return undefined;
    const facts = fileAfter(found.facts, step, earlier);
    return facts && { ...found, facts };
  },
};

export interface EditPredictRequest {
  readonly step: ReadStep<TextFile>;
  readonly earlier: readonly DecidedStep[];
}

/**
 * Predicts a step's file after the earlier steps of the batch have run, or returns undefined if that is not possible.
 * The result has no metadata if an earlier step writes the file.
 */
export function fileAfter(
  file: TextFile,
  step: ReadStep,
  earlier: readonly DecidedStep[],
): TextFile | undefined {
  const changing = earlier.filter((one) => affects(one, step));
  if (changing.length === 0) return file;
  if (changing.some((one) => resolvedKey(one) !== resolvedKey(step))) return undefined;
  const last = changing.at(-1)!.operations.at(-1);
  return last?.do === "put" && Buffer.isBuffer(last.content) ? { content: last.content } : undefined;
}

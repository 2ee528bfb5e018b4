/**
 * @module Several steps of a series that edit one file: each edits what the one before it writes.
 */

import { affects, pathBatch } from "../paths/series.ts";
import type { Found } from "../reading.ts";
import { type DecidedStep, type ReadStep, resolvedKey } from "../series.ts";
import type { TextFile } from "./text-file.ts";

/** The hooks `execution.batch` of kinds that edit a file and keep its mode and owner. */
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

/** The step's file after the earlier steps, without metadata if one of them writes it; undefined where that is not known. */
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

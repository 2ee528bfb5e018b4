/** @module Groups operations that can share a round trip or a single request. */

import type { NewFileUploadRequest } from "../../host/ssh/index.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { adjacentGroups } from "../../values/adjacent-groups.ts";
import { fitsPipeline, isInlinePut } from "./pipeline-operations.ts";
import { isOrderedWait } from "./wait-for.ts";

/** The maximum number of files that are uploaded at the same time. */
const maxConcurrentUploads = 16;
/** The maximum number of operations in a pipeline, which Ctrl-C does not interrupt. */
const maxPipelineLength = 64;
/**
 * The maximum total size, in bytes, of the files uploaded in one request. It is limited because a single timeout covers
 * the whole request.
 */
const maxRequestBytes = 128 * 1024;

export const isConcurrent = (one: Operation) => one.do === "put" && one.concurrent === true;
export const isPipelined = (one: Operation) => fitsPipeline(one) && !isConcurrent(one);

/** Splits operations into groups of adjacent operations that can be sent without waiting for responses. */
export const concurrentGroups = (operations: readonly Operation[]) =>
  adjacentGroups(operations, (group, next) => {
    if (isConcurrent(next)) return isConcurrent(group[0]) && group.length < maxConcurrentUploads;
    if (isOrderedWait(next)) return isOrderedWait(group[0]);
    return isPipelined(next) && isPipelined(group[0]) && group.length < maxPipelineLength;
  });

/** Groups operations into requests. Each request holds either one operation or several small new files. */
export function groupIntoRequests<T extends { readonly operation: Operation }>(
  all: readonly T[],
): readonly (T | { readonly files: readonly NewFileUploadRequest[] })[] {
  const sized = all.map((one) => {
    const { operation } = one;
    const isSmallNewFile = isInlinePut(operation) && operation.isNew && operation.validate === undefined;
    const file = isSmallNewFile ? operation : undefined;
    return { one, file, bytes: file?.content.length ?? Infinity };
  });
  return adjacentGroups(
    sized,
    (group, next) => group.reduce((sum, { bytes }) => sum + bytes, next.bytes) <= maxRequestBytes,
  ).map((group) => (group.length === 1 ? group[0].one : { files: group.map(({ file }) => file!) }));
}

/**
 * @module Which operations are sent without waiting for each other, and which in one request.
 */
import type { Operation, PutOperation } from "../../resources/operation.ts";
import { travelsInline } from "../../ssh/index.ts";
import { adjacentGroups } from "../../values/group-by.ts";

/** Operations that share a round trip. */
const mostConcurrent = 16;
/** Bytes of files that share a request, and so its time limit. */
const mostInRequest = 128 * 1024;

export const isChained = (one: Operation | undefined) => one?.do === "script" && one.chained === true;
export const isConcurrent = (one: Operation | undefined) => one?.do === "put" && one.concurrent === true;

export const concurrentGroups = (operations: readonly Operation[]): readonly (readonly Operation[])[] =>
  adjacentGroups(
    operations,
    (group, next) =>
      group.length < mostConcurrent && [isChained, isConcurrent].some((is) => is(next) && is(group[0])),
  );

export const isSmallNewFile = (one: Operation): one is PutOperation & { readonly content: Buffer } =>
  one.do === "put" &&
  one.isNew === true &&
  one.validate === undefined &&
  Buffer.isBuffer(one.content) &&
  travelsInline(one.content);

/** Groups of more than one are small new files. */
export function requestGroups<T extends { readonly operation: Operation }>(
  all: readonly T[],
): readonly (readonly T[])[] {
  const bytes = new Map(
    all.map((one) => [one, isSmallNewFile(one.operation) ? one.operation.content.length : Infinity]),
  );
  return adjacentGroups(
    all,
    (group, next) => [...group, next].reduce((sum, one) => sum + bytes.get(one)!, 0) <= mostInRequest,
  );
}

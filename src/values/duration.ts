/** @module Parses the durations of `rollout` and `retries` blocks. */
import type { BigFloat } from "./big-float.ts";
import type { Value } from "./value.ts";

export const durationHint = 'The value must be a duration such as "500ms", "30s", "5m" or "1h".';

const millisecondsPerUnit = { "": 1000, ms: 1, s: 1000, m: 60_000, h: 3_600_000 } as const;

/**
 * Parses a duration such as `"500ms"`, `"30s"`, `"5m"` or `"1h"`. A plain number means seconds.
 *
 * @returns the duration in milliseconds, or undefined if the value is not a valid duration
 */
export function parseDurationValue({ data }: Value): number | undefined {
  const text = typeof data === "string" ? data : (data as BigFloat | null)?.toNumber?.().toString();
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h|)$/.exec(text ?? "") ?? [];
  return number === undefined
    ? undefined
    : Number(number) * millisecondsPerUnit[unit as keyof typeof millisecondsPerUnit];
}

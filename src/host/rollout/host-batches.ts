/** @module Splits hosts into batches and decides when they stop, for `rollout` blocks and for `conn3x run -batch`. */

/**
 * Converts a number or a percentage such as `25%` to a number of hosts. Percentages are rounded down, but never below
 * `least`.
 *
 * @param total the number of hosts that corresponds to 100%
 * @returns undefined if the value is neither a percentage up to 100% nor a whole number of at least `least`
 */
export function parseHostCount(value: string | number, total: number, least: number): number | undefined {
  const share = typeof value === "string" ? /^(\d+(?:\.\d+)?)%$/.exec(value) : null;
  if (share !== null && Number(share[1]) <= 100)
    return Math.max(least, Math.floor((total * Number(share[1])) / 100));
  const number = String(value).trim() === "" ? Number.NaN : Number(value);
  return Number.isInteger(number) && number >= least ? number : undefined;
}

/**
 * Assigns each host to a zero-based batch. The last entry in `sizes` is reused for all remaining batches. If `sizes` is
 * empty, all hosts form one batch.
 */
export function assignBatches<Host>(
  hosts: readonly Host[],
  sizes: readonly number[],
): ReadonlyMap<Host, number> {
  const batchOf = new Map<Host, number>();
  let batch = 0;
  let left = sizes[0] ?? Number.POSITIVE_INFINITY;
  for (const host of hosts) {
    if (left === 0) {
      batch++;
      left = sizes[Math.min(batch, sizes.length - 1)]!;
    }
    batchOf.set(host, batch);
    left--;
  }
  return batchOf;
}

/**
 * Returns the reason for skipping a batch, or undefined if it may start.
 *
 * @param batch the zero-based number of the batch
 */
export const findStopReason = (
  batch: number,
  failedHosts: number,
  maxFailures: number,
): string | undefined =>
  failedHosts > maxFailures
    ? `the rollout stopped before batch ${batch + 1} because ${failedHosts === 1 ? "1 host" : `${failedHosts} hosts`} failed`
    : undefined;

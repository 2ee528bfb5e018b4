/** @module Caches the latest results of a pure function whose inputs are cheaper to compare than to serialise. */
import { isCachingEnabled } from "./caching-switch.ts";

/** The number of results per group. It covers a few variants of a step, and limits the comparisons for a miss. */
const maxResults = 4;
/** The number of groups at which the cache is cleared, so that its memory does not grow with the number of hosts. */
const maxGroups = 4096;

/** The latest results of a pure function. A result is returned only for an input that is equal to its own input. */
export class RecentResults<I, R> {
  readonly #groups = new Map<string, { readonly input: I; readonly result: R }[]>();
  readonly #isEqual: (a: I, b: I) => boolean;

  /** @param isEqual must compare everything that the result depends on */
  constructor(isEqual: (a: I, b: I) => boolean) {
    this.#isEqual = isEqual;
  }

  /**
   * Returns the result for an equal input, or computes and stores it.
   *
   * @param group a string that equal inputs have in common. It affects the speed, but never the result.
   */
  get(group: string, input: I, compute: () => R): R {
    if (!isCachingEnabled()) return compute();
    const entries = this.#groups.get(group) ?? [];
    for (const entry of entries) if (this.#isEqual(entry.input, input)) return entry.result;
    const result = compute();
    if (this.#groups.size >= maxGroups) this.#groups.clear();
    if (entries.unshift({ input, result }) > maxResults) entries.pop();
    this.#groups.set(group, entries);
    return result;
  }
}

/** @module Makes seeded choices. */
import * as fc from "fast-check";
import { sample } from "../../support/sample.ts";

export interface Random {
  /** Returns an integer from 0 to `limit - 1`. */
  below(limit: number): number;
  chance(percent: number): boolean;
  /** Returns one of the items, or undefined if there are none. */
  pick<T>(items: readonly T[]): T | undefined;
  /** Returns the prefix with a number that no other name has. */
  name(prefix: string): string;
}

export function createRandom(seed: number): Random {
  const numbers = sample(fc.iterator(fc.nat(), { minLength: Infinity }), 1, seed)[0]!;
  const below = (limit: number): number => numbers.next().value! % limit;
  let names = 0;
  return {
    below,
    chance: (percent) => below(100) < percent,
    pick: (items) => items[below(items.length)],
    name: (prefix) => `${prefix}${++names}`,
  };
}

/** @module The filters `random` and `shuffle`. They need a seed, and then return the same results as in Ansible. */
import { hash } from "node:crypto";
import { spend } from "../python/budget.ts";
import { type BuiltinTable, defineBuiltin } from "../python/define-builtin.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { absolute, countBits } from "../python/numbers.ts";
import { asInteger, failType, isMapping, isTruthy, iterate, type Value } from "../python/value.ts";

const stateSize = 624;

/** Returns the 32-bit words of a seed, lowest first. Python appends the SHA-512 hash to a string. */
function toWords(seed: Value): number[] {
  if (seed === null)
    failUnsupported(
      "A random value without a seed",
      "It would change with every plan. Add seed=inventory_hostname.",
    );
  const bytes =
    typeof seed === "string" ? Buffer.concat([Buffer.from(seed), hash("sha512", seed, "buffer")]) : undefined;
  const hex = (bytes?.toString("hex") ?? absolute(asInteger(seed)).toString(16)).replace(/^0+(?=.)/, "");
  spend(stateSize + hex.length);
  return hex
    .padStart(Math.ceil(hex.length / 8) * 8, "0")
    .match(/.{8}/g)!
    .map((word) => Number.parseInt(word, 16))
    .reverse();
}

/** Yields the output of the Mersenne Twister MT19937, seeded with `init_by_array` of its reference implementation. */
function* generateWords(key: readonly number[]): Generator<number, never> {
  const state = new Uint32Array(stateSize);
  const spread = (i: number, factor: number) => Math.imul(state[i - 1]! ^ (state[i - 1]! >>> 30), factor);
  state[0] = 19650218;
  for (let i = 1; i < stateSize; i++) state[i] = spread(i, 1812433253) + i;
  const rounds = Math.max(stateSize, key.length);
  for (let step = 0; step < rounds + stateSize - 1; step++) {
    const [i, j] = [1 + (step % (stateSize - 1)), step % key.length];
    state[i] =
      step < rounds
        ? (state[i]! ^ spread(i, 1664525)) + key[j]! + j
        : (state[i]! ^ spread(i, 1566083941)) - i;
    if (i === stateSize - 1) state[0] = state[i]!;
  }
  state[0] = 0x80000000;
  for (let i = 0; ; i = (i + 1) % stateSize) {
    const mixed = (state[i]! & 0x80000000) | (state[(i + 1) % stateSize]! & 0x7fffffff);
    state[i] = state[(i + 397) % stateSize]! ^ (mixed >>> 1) ^ (mixed & 1 ? 0x9908b0df : 0);
    let word = state[i]! ^ (state[i]! >>> 11);
    word ^= (word << 7) & 0x9d2c5680;
    word ^= (word << 15) & 0xefc60000;
    yield (word ^ (word >>> 18)) >>> 0;
  }
}

/** Returns a function that draws an integer below a limit, like Python's `Random(seed).randrange`. */
function createRandom(seed: Value): (limit: bigint) => bigint {
  const words = generateWords(toWords(seed));
  return (limit) => {
    if (limit <= 0n) fail("There is nothing to choose from.");
    for (const bits = countBits(limit); ;) {
      let value = 0n;
      for (let shift = 0; shift < bits; shift += 32)
        value |= BigInt(words.next().value >>> Math.max(32 - (bits - shift), 0)) << BigInt(shift);
      spend(16 + bits);
      if (value < limit) return value;
    }
  };
}

export const randomFilters: BuiltinTable = {
  random: defineBuiltin("end start? step? seed?", (end, start = null, step = null, seed = null) => {
    const draw = createRandom(seed);
    if (typeof end === "bigint") {
      const [first, stride] = [
        isTruthy(start) ? asInteger(start) : 0n,
        isTruthy(step) ? asInteger(step) : 1n,
      ];
      return first + stride * draw((end - first + stride - (stride > 0n ? 1n : -1n)) / stride);
    }
    if (isMapping(end) || isTruthy(start) || isTruthy(step)) return failType("an integer", end);
    const items = iterate(end);
    return items[Number(draw(BigInt(items.length)))] as Value;
  }),
  shuffle: defineBuiltin("mylist seed?", (list, seed = null) => {
    const [items, draw] = [iterate(list), createRandom(isTruthy(seed) ? seed : null)];
    for (let i = items.length - 1; i > 0; i--) {
      const j = Number(draw(BigInt(i + 1)));
      [items[i], items[j]] = [items[j] as Value, items[i] as Value];
    }
    return items;
  }),
};

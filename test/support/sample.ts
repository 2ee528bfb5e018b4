/** @module Draws seeded values synchronously, which `fc.sample` cannot do. */
import * as fc from "fast-check";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";

/** Returns values without a bias towards edge cases. The same seed gives the same values. */
export function sample<T>(arbitrary: fc.Arbitrary<T>, count: number, seed: number): readonly T[] {
  const source = xorshift128plus(seed);
  return Array.from({ length: count }, () => {
    source.jump();
    return arbitrary.generate(new fc.Random(source.clone()), undefined).value;
  });
}

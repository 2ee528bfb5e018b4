import fc from "fast-check";
import { testSeed } from "../../support/seed.ts";

/** Returns a random number from 0 up to 1, which depends only on the test seed and the round. */
export const drawFraction = (round: number): number =>
  fc.sample(fc.nat(999), { seed: testSeed, numRuns: round + 1, unbiased: true })[round]! / 1000;

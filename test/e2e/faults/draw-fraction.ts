import * as fc from "fast-check";
import { sample } from "../../support/sample.ts";
import { testSeed } from "../../support/seed.ts";

/** Returns a random number from 0 up to 1, which depends only on the test seed and the round. */
export const drawFraction = (round: number): number =>
  sample(fc.nat(999), round + 1, testSeed)[round]! / 1000;

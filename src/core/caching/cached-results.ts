/** @module Caches the results for the instances of each kind during the lifetime of one provider. */
import type { Kind } from "../../resources/framework/kind.ts";
import { memoize } from "../../values/memoize.ts";
import { createDecisionCache, type DecisionCache } from "./cached-decision.ts";
import { createReadCache, type ReadCache } from "./cached-read.ts";
import { createValidationCache, type ValidationCache } from "./cached-validation.ts";

/** Returns the caches of one kind. */
export type CachedResults = (kind: Kind) => {
  readonly validations: ValidationCache;
  readonly reads: ReadCache;
  readonly decisions: DecisionCache;
};

export const createCachedResults = (): CachedResults =>
  memoize((_: Kind) => ({
    validations: createValidationCache(),
    reads: createReadCache(),
    decisions: createDecisionCache(),
  }));

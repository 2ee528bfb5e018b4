/** @module Holds the results that the instances of each kind share during the lifetime of one provider. */
import type { Kind } from "../../resources/framework/kind.ts";
import { memoize } from "../../values/memoize.ts";
import { createDecisionCache, type DecisionCache } from "./shared-decision.ts";
import { createReadCache, type ReadCache } from "./shared-read.ts";
import { createValidationCache, type ValidationCache } from "./shared-validation.ts";

/** Returns the caches of one kind. */
export type SharedResults = (kind: Kind) => {
  readonly validations: ValidationCache;
  readonly reads: ReadCache;
  readonly decisions: DecisionCache;
};

export const createSharedResults = (): SharedResults =>
  memoize((_: Kind) => ({
    validations: createValidationCache(),
    reads: createReadCache(),
    decisions: createDecisionCache(),
  }));

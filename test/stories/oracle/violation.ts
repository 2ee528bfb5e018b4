/** @module Defines the error that ends a story. */

/** A violation of a guarantee. Violations with the same message probably have the same cause. */
export class Violation extends Error {
  /** The guarantee and the check, such as `G1 the next plan is not empty`. */
  readonly rule: string;
  readonly evidence: unknown;

  constructor(rule: string, subjects: readonly string[], evidence?: unknown) {
    super(`${rule}: ${[...new Set(subjects)].sort().slice(0, 4).join(", ")}`);
    this.rule = rule;
    this.evidence = evidence;
  }
}

/**
 * @module Tracks which hosts this apply has started to change, and which hosts it must not change because they no
 * longer match the plan (rule P5).
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Route } from "../../values/host-identifiers.ts";

/** Tracks, for each host, whether the apply has started to change it and whether changes are blocked. */
export interface HostWriteGate {
  /**
   * Records that the apply is about to change the host.
   * @returns an error if changes are blocked because another resource has found that the host no longer matches the
   *   plan
   */
  begin(host: Route): Diagnostic | undefined;
  hasBegun(host: Route): boolean;
  hasBegunAnywhere(): boolean;
  /** Runs the changes of some steps, and adds their number to the host's change counter both before and after. */
  count<T>(host: Route, steps: number, work: () => Promise<T>): Promise<T>;
  /** Returns the host's change counter. If two readings are equal, no change has started or ended between them. */
  changeCount(host: Route): number;
  /** The change counters by host. `resume-apply.ts` transfers them to another provider. */
  readonly counters: Map<Route, number>;
  /** Forbids writes to the host for the rest of this run. */
  refuse(host: Route, reason: Diagnostic): void;
  refusal(host: Route): Diagnostic | undefined;
  /** Clears the record of started and blocked changes for a host. Called when the host is refreshed for a new plan. */
  startOver(host: Route): void;
}

export function createWriteGate(): HostWriteGate {
  const begun = new Set<Route>();
  const refused = new Map<Route, Diagnostic>();
  const counters = new Map<Route, number>();
  const changeCount = (host: Route) => counters.get(host) ?? 0;
  return {
    counters,
    changeCount,
    count(host, steps, work) {
      const advance = () => void counters.set(host, changeCount(host) + steps);
      advance();
      return work().finally(advance);
    },
    begin(host) {
      const refusal = refused.get(host);
      if (refusal === undefined) begun.add(host);
      return refusal;
    },
    hasBegun: (host) => begun.has(host),
    hasBegunAnywhere: () => begun.size > 0,
    refuse: (host, reason) => void refused.set(host, reason),
    refusal: (host) => refused.get(host),
    startOver(host) {
      begun.delete(host);
      refused.delete(host);
    },
  };
}

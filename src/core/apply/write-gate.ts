/**
 * @module Tracks which hosts this apply has started to change, and which hosts it must not change because they no
 * longer match the plan (rule P5).
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";

/** Tracks, for each host, whether the apply has started to change it and whether changes are blocked. */
export interface HostWriteGate {
  /**
   * Records that the apply is about to change the host.
   * @returns an error if changes are blocked because another resource has found that the host no longer matches the
   *   plan
   */
  begin(host: string): Diagnostic | undefined;
  hasBegun(host: string): boolean;
  hasBegunAnywhere(): boolean;
  /** Forbids writes to the host for the rest of this run. */
  refuse(host: string, reason: Diagnostic): void;
  refusal(host: string): Diagnostic | undefined;
  /** Clears the record of started and blocked changes for a host. Called when the host is refreshed for a new plan. */
  startOver(host: string): void;
}

export function createWriteGate(): HostWriteGate {
  const begun = new Set<string>();
  const refused = new Map<string, Diagnostic>();
  return {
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

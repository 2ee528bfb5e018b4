/**
 * @module Tracks the hosts that this run has written to, and the hosts on which a failed preflight check forbids writes
 * (rule P5).
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";

/** The write status of each host in a run. */
export interface HostWriteGuard {
  /**
   * Records that a write to the host is about to start.
   * @returns the error that forbids the write, if another instance's preflight check has failed in the meantime
   */
  begin(host: string): Diagnostic | undefined;
  hasBegun(host: string): boolean;
  /** Forbids writes to the host for the rest of this run. */
  refuse(host: string, reason: Diagnostic): void;
  refusal(host: string): Diagnostic | undefined;
  /** Resets the status of a host that is being read for a new plan. */
  startOver(host: string): void;
}

export function createWriteGuard(): HostWriteGuard {
  const begun = new Set<string>();
  const refused = new Map<string, Diagnostic>();
  return {
    begin(host) {
      const refusal = refused.get(host);
      if (refusal === undefined) begun.add(host);
      return refusal;
    },
    hasBegun: (host) => begun.has(host),
    refuse: (host, reason) => void refused.set(host, reason),
    refusal: (host) => refused.get(host),
    startOver(host) {
      begun.delete(host);
      refused.delete(host);
    },
  };
}

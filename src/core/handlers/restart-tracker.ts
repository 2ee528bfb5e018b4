/**
 * @module Tracks service starts and restarts so that redundant handlers can be skipped. For example, there is no need
 * to reload nginx if it was just restarted and nothing on the host has changed since.
 */

import type { ServiceRestart, ServiceStart } from "../../resources/framework/service-restart.ts";
import type { Route } from "../../values/host-identifiers.ts";

/** The record of service starts and restarts on each host. */
export interface RestartTracker {
  /**
   * Records that a handler has restarted or reloaded a service.
   * @param before the host's change counter before the action began
   */
  recordRestart(host: Route, renewal: ServiceRestart, before: number): void;
  /**
   * Checks whether a handler has nothing to do. That is the case for a reload if the service was restarted after the last
   * change to the host, and for any action if a step has started the whole service and verified it a moment ago.
   *
   * @param isFinal whether it is the final run of a handler (rule C22), for which a restart is enough too
   */
  isRedundant(host: Route, renewal: ServiceRestart | undefined, isFinal?: boolean): boolean;
  /**
   * Records that a step has started a stopped service.
   * @param before the host's change counter before the step read the service's status
   * @param steps the number of steps in the transaction, which starts its services after it has written all files
   */
  recordStart(host: Route, start: ServiceStart, before: number, steps?: number): void;
  /**
   * Returns the details of the service's start if a step has just started it and nothing else has changed on the host
   * since. A restart may then be skipped.
   */
  recentStart(host: Route, renewal: ServiceRestart | undefined): ServiceStart | undefined;
  /** Returns the services whose start has failed, and is left to a handler (rule C25). The caller may change the set. */
  getDeferred(host: Route): Set<string>;
  /** The records by host. `resume-apply.ts` transfers them to another provider. */
  readonly hosts: Map<Route, HostRestartHistory>;
}

export interface HostRestartHistory {
  /** For each service, the value of the host's change counter when its last restart began. */
  readonly renewed: Map<string, number>;
  readonly deferred: Set<string>;
  /** The services that steps have started, each with the value of the host's change counter just after it started. */
  readonly started: Map<
    string,
    { readonly start: ServiceStart; readonly changes: number; readonly verifiedAt?: number }
  >;
}

/** Each step increments the host's change counter twice: once when it starts and once when it ends. */
const changesPerStep = 2;

/** The time in milliseconds for which a handler relies on the verification of a start instead of checking the service. */
const verificationValidMs = 1000;

/**
 * @param changeCount see `HostWriteGate.changeCount`
 * @param now returns the time in milliseconds
 */
export function createRestartTracker(
  changeCount: (host: Route) => number,
  now: () => number = () => performance.now(),
): RestartTracker {
  const hosts = new Map<Route, HostRestartHistory>();
  const getHost = (name: Route): HostRestartHistory =>
    hosts.getOrInsertComputed(name, () => ({
      renewed: new Map(),
      started: new Map(),
      deferred: new Set(),
    }));
  return {
    hosts,
    getDeferred: (name) => getHost(name).deferred,
    recordRestart(name, { isRestart, serviceKey }, before) {
      if (isRestart) getHost(name).renewed.set(serviceKey, before);
    },
    isRedundant(name, renewal, isFinal = false) {
      if (renewal === undefined) return false;
      const { renewed, started } = getHost(name);
      const changes = changeCount(name);
      const last = started.get(renewal.serviceKey);
      const isVerified = last?.verifiedAt !== undefined && now() - last.verifiedAt < verificationValidMs;
      if (isVerified && last.changes === changes && last.start.isComplete) return true;
      if (renewal.isRestart && !isFinal) return false;
      return renewed.get(renewal.serviceKey) === changes;
    },
    recordStart(name, start, before, steps = 1) {
      const changes = changeCount(name);
      // If another change has overlapped with the start, the start is never recent.
      const isAlone = changes === before + steps * changesPerStep;
      const record = isAlone ? { start, changes, verifiedAt: now() } : { start, changes: -1 };
      getHost(name).started.set(start.serviceKey, record);
    },
    recentStart(name, renewal) {
      const last = renewal && getHost(name).started.get(renewal.serviceKey);
      return last?.changes === changeCount(name) ? last.start : undefined;
    },
  };
}

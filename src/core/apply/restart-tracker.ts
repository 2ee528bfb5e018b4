/**
 * @module Tracks service starts and restarts so that redundant handlers can be skipped. For example, there is no need
 * to reload nginx if it was just restarted and nothing on the host has changed since.
 */
import type { ServiceRestart, ServiceStart } from "../../resources/framework/service-restart.ts";

/** The record of service starts, restarts and other changes on each host. */
export interface RestartTracker {
  /**
   * Runs `work` and records it as a change or a service restart, so that redundant reloads can be detected later.
   * @param renewal the restart or reload that `work` performs, or undefined for any other change
   */
  track<T>(host: string, renewal: ServiceRestart | undefined, work: () => Promise<T>): Promise<T>;
  /**
   * Checks whether a handler has nothing to do. That is the case for a reload if the service was restarted after the last
   * change to the host, and for any action if a step has started the whole service and verified it a moment ago.
   *
   * @param isFinal whether it is the final run of a handler (rule C22), for which a restart is enough too
   */
  isRedundant(host: string, renewal: ServiceRestart | undefined, isFinal?: boolean): boolean;
  /**
   * Returns the host's change counter, which is incremented at the start and end of each change. Service restarts and
   * reloads do not count as changes.
   */
  changeCount(host: string): number;
  /**
   * Records that a step has started a stopped service.
   * @param before the value of `changeCount` before the step read the service's status
   */
  recordStart(host: string, start: ServiceStart, before: number): void;
  /**
   * Returns the details of the service's start if a step has just started it and nothing else has changed on the host
   * since. A restart may then be skipped.
   */
  recentStart(host: string, renewal: ServiceRestart | undefined): ServiceStart | undefined;
  /** The records by host. `resume-apply.ts` transfers them to another provider. */
  readonly hosts: Map<string, HostRestartHistory>;
}

export interface HostRestartHistory {
  /** The number of times that a change other than a restart or reload has started or ended. */
  changes: number;
  /** For each service, the value of the host's change counter when its last restart began. */
  readonly renewed: Map<string, number>;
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

/** @param now returns the time in milliseconds */
export function createRestartTracker(now: () => number = () => performance.now()): RestartTracker {
  const hosts = new Map<string, HostRestartHistory>();
  const getHost = (name: string): HostRestartHistory => {
    const host: HostRestartHistory = hosts.get(name) ?? {
      changes: 0,
      renewed: new Map(),
      started: new Map(),
    };
    hosts.set(name, host);
    return host;
  };
  return {
    hosts,
    async track(name, renewal, work) {
      const host = getHost(name);
      if (renewal === undefined) {
        host.changes++;
        try {
          return await work();
        } finally {
          host.changes++;
        }
      }
      const before = host.changes;
      const result = await work();
      if (renewal.isRestart) host.renewed.set(renewal.serviceKey, before);
      return result;
    },
    isRedundant(name, renewal, isFinal = false) {
      if (renewal === undefined) return false;
      const { renewed, started, changes } = getHost(name);
      const last = started.get(renewal.serviceKey);
      const isVerified = last?.verifiedAt !== undefined && now() - last.verifiedAt < verificationValidMs;
      if (isVerified && last.changes === changes && last.start.isComplete) return true;
      return (isFinal || !renewal.isRestart) && renewed.get(renewal.serviceKey) === changes;
    },
    changeCount: (name) => getHost(name).changes,
    recordStart(name, start, before) {
      const { changes, started } = getHost(name);
      if (changes === before + changesPerStep)
        started.set(start.serviceKey, { start, changes, verifiedAt: now() });
    },
    recentStart(name, renewal) {
      const { changes, started } = getHost(name);
      const last = renewal && started.get(renewal.serviceKey);
      return last?.changes === changes ? last.start : undefined;
    },
  };
}

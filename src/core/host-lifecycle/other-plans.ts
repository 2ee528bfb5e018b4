/**
 * @module Lets the plan of a destroy wait for the plans of the configured instances. An external engine plans the instances
 * of a removed resource first, and the others only after the machines and data sources that they refer to.
 */

import { addAbortListener } from "node:events";
import { getDeclaredRoute, getSshBlock } from "../../host/login/index.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import type { Value } from "../../values/value.ts";
import type { RemovalEvidence } from "./removal-evidence.ts";
import { RequestTracker } from "./request-tracker.ts";

/** Each waiting destroy occupies one of the engine's ten parallel operations. */
const maxOptionalWaits = 5;
/** The silence after which a destroy stops waiting for the machines, which may have failed or have no steps left. */
const machinesTimeoutMs = 30_000;
/** The silence after which a host counts as having no configured instance. Only a plan that then fails waits this long. */
const confirmationTimeoutMs = 60_000;

export interface StoredObject {
  readonly type: string;
  readonly prior: Value;
}

export interface OtherPlansOptions {
  /** Ends the long waits when the user interrupts the run. */
  readonly stopping: AbortSignal;
  /** Checks whether an object is on a host that the engine plans late. It is absent if no destroy should wait for such hosts. */
  readonly isOnLateHost?: ((object: Value) => boolean) | undefined;
}

/** The waiting destroys of one plan of an external engine. */
export class OtherPlans {
  readonly #evidence: RemovalEvidence;
  readonly #stopped = Promise.withResolvers<void>();
  readonly #requests = new RequestTracker();
  #nextPlan = Promise.withResolvers<void>();
  #firstPause: Promise<void> | undefined;
  /** It is removed once the machines have been planned. */
  #isOnLateHost: OtherPlansOptions["isOnLateHost"];
  #machineWaits = 0;
  readonly #optionalWaits: (() => void)[] = [];
  /** One object for each host that {@link confirmHost} has not seen in the configuration yet. */
  readonly #unconfirmed = new Map<DeclaredRoute | undefined, StoredObject>();

  constructor(evidence: RemovalEvidence, { stopping, isOnLateHost }: OtherPlansOptions) {
    this.#evidence = evidence;
    this.#isOnLateHost = isOnLateHost;
    addAbortListener(stopping, () => this.#stopped.resolve());
  }

  /** Keeps the destroys waiting during a refresh, or during the plan of a configured instance. */
  track<T>(request: Promise<T>): Promise<T> {
    return this.#requests.track(request);
  }

  /** Wakes the destroys after the evidence has recorded a configured instance. */
  notify(planned: Value): void {
    if (this.#isOnLateHost?.(planned)) this.#isOnLateHost = undefined;
    this.#nextPlan.resolve();
    this.#nextPlan = Promise.withResolvers();
  }

  /**
   * Waits until the engine has reached the host of a stored object and has stopped sending configured instances. Those that
   * depend on a waiting destroy are still missing then. Only the first pause counts, to limit the delay.
   */
  async wait(prior: Value): Promise<void> {
    const hasReachedHost = () => !this.#isOnLateHost?.(prior) || this.#evidence.hasPlannedOnHost(prior);
    if (!hasReachedHost() && this.#machineWaits < maxOptionalWaits) {
      this.#machineWaits++;
      await this.#waitUntil(hasReachedHost, machinesTimeoutMs);
      this.#firstPause = this.#requests.waitForPause();
    }
    this.#firstPause ??= this.#requests.waitForPause();
    await this.#firstPause;
  }

  /** Waits like {@link wait}, but ends all such waits once they would slow down the rest of the plan. */
  waitUnlessCrowded(prior: Value): Promise<void> {
    return new Promise((resolve) => {
      void this.wait(prior).then(resolve);
      this.#optionalWaits.push(resolve);
      if (this.#optionalWaits.length <= maxOptionalWaits) return;
      for (const end of this.#optionalWaits.slice(-maxOptionalWaits - 1)) end();
    });
  }

  /**
   * Verifies that the host of a destroyed object still has a configured instance. One call waits on behalf of all the
   * others, which return at once and leave the engine its parallel operations.
   *
   * @returns an object of this or another call whose host has no such instance, in which case the plan must fail
   */
  async confirmHost(object: StoredObject): Promise<StoredObject | undefined> {
    const isAnotherCallWaiting = this.#unconfirmed.size > 0;
    this.#unconfirmed.getOrInsert(getDeclaredRoute(getSshBlock(object.prior)), object);
    if (isAnotherCallWaiting) return undefined;
    const isConfirmed = await this.#waitUntil(() => this.#removeConfirmed(), confirmationTimeoutMs);
    return isConfirmed ? undefined : this.#unconfirmed.values().next().value;
  }

  /** Removes the hosts that have a configured instance by now, and checks whether none is left. */
  #removeConfirmed(): boolean {
    for (const [host, { prior }] of this.#unconfirmed) {
      if (!this.#evidence.hasPlannedOnHost(prior)) return false;
      this.#unconfirmed.delete(host);
    }
    return true;
  }

  /** Waits until a planned instance makes a condition true. Returns false after a pause or an interrupt. */
  async #waitUntil(condition: () => boolean, pauseMs: number): Promise<boolean> {
    const givingUp = Promise.race([this.#requests.waitForPause(pauseMs), this.#stopped.promise]);
    let hasGivenUp = false;
    while (!condition()) {
      if (hasGivenUp) return false;
      hasGivenUp = await Promise.race([givingUp.then(() => true), this.#nextPlan.promise.then(() => false)]);
    }
    return true;
  }
}

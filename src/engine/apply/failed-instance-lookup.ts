/**
 * @module Indexes a resource's failed instances for fast lookup. A large fleet can produce thousands of failures, and
 * they are checked before each dependent instance starts.
 */
import type { InstanceKey } from "../../values/address.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

/** The properties of a failed or skipped instance that decide which other instances it blocks. */
export interface TrackedInstance extends Pick<PlannedInstance, "resource" | "key" | "subject"> {
  /** Whether the instance is an `after` action of a `maintenance` block. */
  readonly isAfterAction: boolean;
  /** Whether the instance is a `run_once` step that the plan was going to apply. */
  readonly runsForAllHosts: boolean;
  /** Whether the instance is a step that the plan deletes or replaces. */
  readonly deletesFirst: boolean;
  readonly isRetired?: true;
}

export interface InstanceFailureRecord {
  readonly instance: TrackedInstance;
  /** A one-line reason that is shown for instances that are skipped because of this failure. */
  readonly because: string;
}

export class FailedInstanceLookup {
  readonly #byKey = new Map<InstanceKey, InstanceFailureRecord>();
  /** The latest failure on each host. The key is undefined for instances without a host. */
  readonly #byHost = new Map<string | undefined, InstanceFailureRecord>();
  /** The hosts with failures, in the order of their first failure. */
  readonly #hosts: (string | undefined)[] = [];
  /**
   * Memoizes {@link findOutside} for each set of hosts. `checked` counts the failed hosts already examined, so that a
   * later call resumes from there.
   */
  readonly #outside = new Map<
    ReadonlySet<string>,
    { checked: number; failure: InstanceFailureRecord | undefined }
  >();

  add(failure: InstanceFailureRecord): void {
    const { key, subject } = failure.instance;
    this.#byKey.set(key, failure);
    if (!this.#byHost.has(subject.host)) this.#hosts.push(subject.host);
    this.#byHost.set(subject.host, failure);
  }

  get first(): InstanceFailureRecord | undefined {
    return this.#byHost.get(this.#hosts[0]);
  }

  forKey(key: InstanceKey): InstanceFailureRecord | undefined {
    return this.#byKey.get(key);
  }

  onHost(host: string): InstanceFailureRecord | undefined {
    return this.#byHost.get(host);
  }

  /** Returns a failure that occurred on a host outside `hosts`, or that is not tied to any host. */
  findOutside(hosts: ReadonlySet<string>): InstanceFailureRecord | undefined {
    const search = this.#outside.getOrInsertComputed(hosts, () => ({ checked: 0, failure: undefined }));
    while (search.failure === undefined && search.checked < this.#hosts.length) {
      const host = this.#hosts[search.checked++];
      if (host === undefined || !hosts.has(host)) search.failure = this.#byHost.get(host);
    }
    return search.failure;
  }
}

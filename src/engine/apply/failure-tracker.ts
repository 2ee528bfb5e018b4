/**
 * @module Isolates failures during an apply. When a step fails, the remaining steps on that host are skipped, as are
 * instances that refer to the failed one. Other hosts continue, unless they need a `run_once` step of that host.
 */
import type { InstanceKey } from "../../values/address.ts";
import { isApplied } from "../maintenance/rollout-priority.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { FailedInstanceLookup, type InstanceFailureRecord } from "./failed-instance-lookup.ts";

/** Tracks the failed and skipped instances of a run, and determines which other instances must be skipped. */
export class FailureTracker {
  /** The first failure on each host, keyed by `circuit/host`. */
  readonly #hosts = new Map<string, InstanceFailureRecord>();
  /** The names of the hosts that have failed, keyed by the name of the `circuit` block that targets them. */
  readonly #failedHosts = new Map<string, Set<string>>();
  /** The failed hosts and the hosts whose `after` actions were skipped, keyed like {@link #failedHosts}. */
  readonly #unfinishedHosts = new Map<string, Set<string>>();
  readonly #closed = new Set<string>();
  /** The failures of each resource, keyed by resource address. */
  readonly #resources = new Map<string, FailedInstanceLookup>();
  /** The names of the hosts that each `circuit` block targets, keyed by block name. */
  readonly #members = new Map<string, Set<string>>();
  /** The `circuit` blocks whose rollout was aborted, each with the reason to show for its skipped steps. */
  readonly #stopped = new Map<string, string>();
  /** The resources that must not change on any host, each with the failed instance of another circuit that needs them. */
  readonly #needed = new Map<string, InstanceFailureRecord>();
  /** The `run_once` steps that failed or were skipped, keyed by resource address. */
  readonly #runOnceFailures = new Map<string, InstanceFailureRecord>();
  readonly #stopAll: ReadonlySet<string>;
  /** The failures of steps with `ignore_errors`, keyed by resource address and then by instance key. */
  readonly #ignored = new Map<string, Map<InstanceKey, string>>();

  /**
   * @param all every resource instance in the plan, used to find the hosts that each `circuit` block targets
   * @param stopAll the names of the blocks with `on_failure = "stop"`, where a failure on one host stops all hosts
   */
  constructor(all: readonly PlannedInstance[], stopAll: ReadonlySet<string> = new Set()) {
    this.#stopAll = stopAll;
    for (const instance of all) addHost(this.#members, instance);
  }

  /**
   * Records that an instance failed, and counts its host as failed.
   *
   * @param because a one-line reason that is shown for instances that are skipped as a result
   */
  recordFailure(instance: PlannedInstance, because: string): void {
    addHost(this.#failedHosts, instance);
    addHost(this.#unfinishedHosts, instance);
    this.recordSkip(instance, because);
  }

  /** Records that an instance was skipped. Its dependents are skipped too, but its host does not count as failed. */
  recordSkip(instance: PlannedInstance, because: string): void {
    if (isAfterAction(instance)) addHost(this.#unfinishedHosts, instance);
    const failure = { instance, because };
    if (runsForAllHosts(instance)) this.#runOnceFailures.set(instance.resource, failure);
    const host = hostKey(instance);
    if (host !== undefined && !this.#hosts.has(host)) this.#hosts.set(host, failure);
    const resource = this.#resources.get(instance.resource) ?? new FailedInstanceLookup();
    this.#resources.set(instance.resource, resource);
    resource.add(failure);
  }

  /**
   * Records a failure and skips all remaining steps of the `circuit` block on that host. Unlike an ordinary failure,
   * this also skips the other instances of the failed step on that host.
   */
  blockHost(instance: PlannedInstance, because: string): void {
    this.recordFailure(instance, because);
    const host = hostKey(instance);
    if (host !== undefined) this.#closed.add(host);
  }

  /**
   * Records the failure of a step with `ignore_errors`. Only instances that refer to the step are skipped, and handlers
   * still run.
   */
  recordIgnoredFailure(instance: PlannedInstance, because: string): void {
    const resource = this.#ignored.get(instance.resource) ?? new Map<InstanceKey, string>();
    this.#ignored.set(instance.resource, resource.set(instance.key, because));
  }

  /** Skips the changes of all resources in other circuits that a failed instance depends on. */
  blockOtherCircuits(instance: PlannedInstance, because: string): void {
    for (const resource of instance.loaded?.allPredecessors ?? [])
      this.#needed.set(resource, { instance, because });
  }

  /** Aborts a `circuit` block on all of its hosts. Steps that have not started yet will be skipped. */
  stop(circuit: string, because: string): void {
    if (!this.#stopped.has(circuit)) this.#stopped.set(circuit, because);
  }

  /**
   * Returns the number of hosts that count towards the `max_failures` of a circuit. A host whose `after` actions were
   * skipped counts even if none of its own steps failed, because it may be out of service.
   */
  countFailedHosts(circuit: string): number {
    return this.#unfinishedHosts.get(circuit)?.size ?? 0;
  }

  /** Checks whether a step of the given `circuit` block has failed on a host. */
  hasHostFailed(circuit: string, host: string): boolean {
    return this.#failedHosts.get(circuit)?.has(host) ?? false;
  }

  /** Checks whether an instance has already failed or been skipped. */
  isFailedOrSkipped({ resource, key }: PlannedInstance): boolean {
    return this.#resources.get(resource)?.forKey(key) !== undefined;
  }

  /**
   * Returns the reason why a resource instance must be skipped, or undefined if it may start.
   *
   * @param after the addresses of all resources that must be applied (or, for a deletion, deleted) before this instance
   */
  getSkipReason(instance: PlannedInstance, after: Iterable<string>): string | undefined {
    const { circuit } = instance.subject;
    const stopped = circuit === undefined ? undefined : this.#stopped.get(circuit);
    if (stopped !== undefined) return stopped;
    if (this.#resources.size === 0 && this.#ignored.size === 0) return undefined;
    const needed = this.#needed.get(instance.resource);
    if (needed !== undefined && needed.instance.subject.circuit !== circuit) return needed.because;
    const host = hostKey(instance);
    const onHost = host === undefined ? undefined : this.#hosts.get(host);
    // All instances of a step start together, so a failed instance only blocks later steps, not its siblings.
    const isLater = onHost?.instance.resource !== instance.resource || this.#closed.has(host ?? "");
    if (onHost !== undefined && isLater) return onHost.because;
    return this.#referredTo(instance) ?? this.#before(instance, after)?.because;
  }

  /**
   * If an instance refers to a failed instance, returns the reason for that failure. Handlers disregard failures of
   * steps with `ignore_errors`, because another step may still have notified them.
   */
  #referredTo({ accesses, subject }: PlannedInstance): string | undefined {
    const isHandler = subject.role === "handler";
    for (const { resource, of, key } of accesses) {
      if (of !== "one") continue;
      const because =
        this.#resources.get(resource)?.forKey(key)?.because ??
        (isHandler ? undefined : this.#ignored.get(resource)?.get(key));
      if (because !== undefined) return because;
    }
    return undefined;
  }

  /**
   * Finds a failed dependency that blocks an instance. If the dependency failed on one of the hosts that this step runs
   * on, only that host is blocked. If it failed elsewhere, such as on a separate database server, or if it
   * runs once for all hosts, the step is blocked on all hosts.
   */
  #before({ subject }: PlannedInstance, after: Iterable<string>): InstanceFailureRecord | undefined {
    const { circuit, host } = subject;
    const hosts = circuit === undefined ? undefined : this.#members.get(circuit);
    const countsAll = hosts === undefined || host === undefined || this.#stopAll.has(circuit!);
    for (const resource of after) {
      const failures = this.#resources.get(resource);
      const failure = countsAll
        ? failures?.first
        : (failures?.onHost(host) ?? failures?.findOutside(hosts) ?? this.#runOnceFailures.get(resource));
      if (failure !== undefined) return failure;
    }
    return undefined;
  }
}

function addHost(
  hostsByCircuit: Map<string, Set<string>>,
  { subject: { circuit, host } }: PlannedInstance,
): void {
  if (circuit !== undefined && host !== undefined)
    hostsByCircuit.set(circuit, (hostsByCircuit.get(circuit) ?? new Set<string>()).add(host));
}

function isAfterAction({ loaded }: PlannedInstance): boolean {
  const origin = loaded?.resource.origin;
  return (origin?.maintenance ?? origin?.procedure?.phase) === "after";
}

/** Checks whether an instance is a `run_once` step that the plan was going to apply. */
const runsForAllHosts = ({ loaded, decision, planned }: PlannedInstance): boolean =>
  loaded?.resource.origin?.runOnce === true && isApplied({ decision, after: planned });

function hostKey({ subject }: PlannedInstance): string | undefined {
  return subject.circuit === undefined || subject.host === undefined
    ? undefined
    : `${subject.circuit}/${subject.host}`;
}

/**
 * @module Isolates failures during an apply. When a step fails, the remaining steps and circuits on that host are
 * skipped, as are instances that refer to the failed one. Other hosts continue, unless they need
 * a `run_once` step of that host.
 */

import { findStopReason } from "../../host/rollout/host-batches.ts";
import { getScheduledAction } from "../../revision/plan-decision.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import type { InstanceKey } from "../../values/address.ts";
import { displayName } from "../../values/step-name.ts";
import { type CircuitOrder, getCircuitRank } from "../evaluate/circuit-order.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { isApplied } from "../maintenance/rollout-priority.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { isFinalRun } from "../plan/planned-instance.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import type { TrackedInstance } from "./failed-instance-lookup.ts";
import { FailedInstanceLookup, type InstanceFailureRecord } from "./failed-instance-lookup.ts";

/** A host of a circuit. */
export type CircuitMember = Pick<InstanceIdentity, "circuit" | "host">;

/** One event that a {@link FailureTracker} has recorded, as plain data. */
export type FailureLogEntry =
  | (InstanceFailureRecord & { readonly kind: "failure" | "skip" | "blocked_host" | "frozen" })
  | (InstanceFailureRecord & { readonly kind: "ignored" | "isolated" })
  | (InstanceFailureRecord & { readonly kind: "blocked_resources"; readonly resources: readonly string[] })
  | { readonly kind: "outdated_read"; readonly resource: string; readonly name: string }
  | { readonly kind: "stop"; readonly circuit: string; readonly because: string };

/** The properties of a planned instance that the tracker needs, unless the order of circuits matters. */
type TrackerInput = Pick<
  PlannedInstance,
  "resource" | "key" | "subject" | "loaded" | "decision" | "planned" | "accesses"
>;

interface RankedFailure {
  readonly rank: number;
  readonly because: string;
}

/** Tracks the failed and skipped instances of a run, and determines which other instances must be skipped. */
export class FailureTracker {
  /** The first failure on each host, keyed by `circuit/host`. */
  readonly #hosts = new Map<string, InstanceFailureRecord>();
  /** The names of the hosts that have failed, keyed by the name of the `circuit` block that targets them. */
  readonly #failedHosts = new Map<string, Set<string>>();
  /** The failed hosts and the hosts whose `after` actions were skipped, keyed like {@link #failedHosts}. */
  readonly #unfinishedHosts = new Map<string, Set<string>>();
  /** The reason for the last skipped `after` action of each `circuit` block. */
  readonly #skipReasons = new Map<string | undefined, string>();
  readonly #closed = new Set<string>();
  /** The addresses of the instances that a freeze has left out. */
  readonly #frozen = new Set<string>();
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
  readonly #ranks: CircuitOrder["ranks"];
  /** The failure in the first circuit of each host, and the failed deletion in its last one (rule X13). */
  readonly #firstCircuits = new Map<string | undefined, RankedFailure>();
  readonly #lastDeletions = new Map<string | undefined, RankedFailure>();
  /** The ignored and isolated failures, keyed by resource address and then by instance key. */
  readonly #ignored = new Map<string, Map<InstanceKey, FailureLogEntry & InstanceFailureRecord>>();

  /** The reads with another result than in the plan: the name of the first such instance, keyed by resource address. */
  readonly outdatedReads = new Map<string, string>();

  /** The reason for the first change that has failed or was left out, apart from the deletions on retired hosts. */
  firstObstacle: string | undefined;

  /** Everything that has been recorded, in order. Another tracker can {@link replay} it. */
  readonly log: FailureLogEntry[] = [];

  /**
   * @param members the instances in the plan, or at least one for each host of each circuit
   * @param stopAll the names of the blocks with `on_failure = "stop"`, where a failure on one host stops all hosts
   * @param ranks the order of the circuits
   */
  constructor(
    members: readonly { readonly subject: CircuitMember }[],
    stopAll: ReadonlySet<string> = new Set(),
    ranks: CircuitOrder["ranks"] = new Map(),
  ) {
    this.#ranks = ranks;
    this.#stopAll = stopAll;
    for (const { subject } of members) addHost(this.#members, subject);
  }

  /**
   * Records that an instance failed, and counts its host as failed.
   *
   * @param because a one-line reason that is shown for instances that are skipped as a result
   */
  recordFailure(instance: TrackerInput, because: string): void {
    this.#record({ kind: "failure", instance: toTrackedInstance(instance), because });
  }

  /** Records that an instance was skipped. Its dependents are skipped too, but its host does not count as failed. */
  recordSkip(instance: TrackerInput, because: string): void {
    this.#record({ kind: "skip", instance: toTrackedInstance(instance), because });
  }

  /** Records that a freeze has left out an instance. It blocks only its dependents, and does not count towards `max_failures`. */
  recordFrozen(instance: PlannedInstance, because: string): void {
    this.#record({ kind: "frozen", instance: toTrackedInstance(instance), because });
  }

  /** Checks whether {@link recordFrozen} was called for an instance, possibly in an earlier stage. */
  isFrozen({ subject }: PlannedInstance): boolean {
    return this.#frozen.has(subject.address);
  }

  /**
   * Records a failure and skips all remaining steps of the `circuit` block on that host. Unlike an ordinary failure,
   * this also skips the other instances of the failed step on that host.
   */
  blockHost(instance: PlannedInstance, because: string): void {
    this.#record({ kind: "blocked_host", instance: toTrackedInstance(instance), because });
  }

  /**
   * Records the failure of a step with `ignore_errors`. Only instances that refer to the step are skipped, and handlers
   * still run.
   */
  recordIgnoredFailure(instance: PlannedInstance, because: string): void {
    this.#record({ kind: "ignored", instance: toTrackedInstance(instance), because });
  }

  /** Records a failure that affects other instances like an ignored one. The instance itself counts as failed. */
  recordIsolatedFailure(instance: TrackerInput, because: string): void {
    this.#record({ kind: "isolated", instance: toTrackedInstance(instance), because });
  }

  /** Skips the changes of all resources in other circuits that a failed instance depends on. */
  blockOtherCircuits(instance: TrackerInput, because: string): void {
    const resources = instance.loaded?.allPredecessors ?? [];
    this.#record({ kind: "blocked_resources", instance: toTrackedInstance(instance), because, resources });
  }

  /** Records that a read has another result than in the plan, which blocks the instances that rely on it (rule L2). */
  recordOutdatedRead({ resource, subject }: TrackerInput): void {
    this.#record({ kind: "outdated_read", resource, name: displayName(subject) });
  }

  /** Aborts a `circuit` block on all of its hosts. Steps that have not started yet will be skipped. */
  stop(circuit: string, because: string): void {
    this.#record({ kind: "stop", circuit, because });
  }

  /**
   * Checks whether a rollout may start a batch of hosts, and aborts the rollout if too many hosts have failed. The
   * decision follows from the log, so it is not logged itself.
   *
   * @param batch the zero-based number of the batch
   */
  admitBatch(
    {
      circuit,
      maxFailures,
      failedInPlan = 0,
    }: Pick<HostRolloutSchedule, "circuit" | "maxFailures" | "failedInPlan">,
    batch: number,
  ): boolean {
    const reason = findStopReason(batch, failedInPlan + this.countFailedHosts(circuit), maxFailures);
    if (reason === undefined) return true;
    // If none of its own hosts has failed, the rollout waits for a frozen or failed host elsewhere.
    const awaited =
      failedInPlan > 0 || this.#failedHosts.has(circuit) ? undefined : this.#skipReasons.get(circuit);
    this.replay({ kind: "stop", circuit, because: awaited ?? reason });
    return false;
  }

  #record(entry: FailureLogEntry): void {
    this.log.push(entry);
    this.replay(entry);
  }

  /** Takes an entry from the log of another tracker into account, without adding it to this tracker's log. */
  replay(entry: FailureLogEntry): void {
    const isObstacle = "instance" in entry && entry.kind !== "ignored" && !entry.instance.isRetired;
    if (isObstacle) this.firstObstacle ??= entry.because;
    if (entry.kind === "stop") {
      this.#stopped.getOrInsert(entry.circuit, entry.because);
    } else if (entry.kind === "outdated_read") {
      this.outdatedReads.getOrInsert(entry.resource, entry.name);
    } else if (entry.kind === "blocked_resources") {
      for (const resource of entry.resources) this.#needed.set(resource, entry);
    } else if (entry.kind === "ignored" || entry.kind === "isolated") {
      const { resource, key } = entry.instance;
      const failures = this.#ignored.getOrInsertComputed(resource, () => new Map());
      failures.set(key, entry);
    } else this.#addFailureOrSkip(entry);
  }

  #addFailureOrSkip(entry: InstanceFailureRecord & Pick<FailureLogEntry, "kind">): void {
    const { instance, kind } = entry;
    this.#resources.getOrInsertComputed(instance.resource, () => new FailedInstanceLookup()).add(entry);
    if (instance.runsForAllHosts) this.#runOnceFailures.set(instance.resource, entry);
    if (kind === "frozen") {
      this.#frozen.add(instance.subject.address);
      return;
    }
    if (kind !== "skip") addHost(this.#failedHosts, instance.subject);
    if (kind !== "skip" || instance.isAfterAction) addHost(this.#unfinishedHosts, instance.subject);
    if (instance.isAfterAction) this.#skipReasons.set(instance.subject.circuit, entry.because);
    const host = hostKey(instance);
    if (host !== undefined && !this.#hosts.has(host)) this.#hosts.set(host, entry);
    if (host !== undefined && kind === "blocked_host") this.#closed.add(host);
    this.#addToCircuitOrder(entry);
  }

  #addToCircuitOrder({ instance: { subject, deletesFirst }, because }: InstanceFailureRecord): void {
    const rank = getCircuitRank(this.#ranks, subject);
    if (rank === undefined) return;
    if (rank < (this.#firstCircuits.get(subject.host)?.rank ?? Number.POSITIVE_INFINITY))
      this.#firstCircuits.set(subject.host, { rank, because });
    if (deletesFirst && rank > (this.#lastDeletions.get(subject.host)?.rank ?? -1))
      this.#lastDeletions.set(subject.host, { rank, because });
  }

  /**
   * Returns the number of hosts that count towards the `max_failures` of a circuit. A host whose `after` actions were
   * skipped counts even if none of its own steps failed, because it may be out of service.
   */
  countFailedHosts(circuit: string): number {
    return this.#unfinishedHosts.get(circuit)?.size ?? 0;
  }

  /** Checks whether a circuit has been aborted on all of its hosts. */
  isStopped(circuit: string): boolean {
    return this.#stopped.has(circuit);
  }

  /** Checks whether a step of the given `circuit` block has failed on a host. */
  hasHostFailed(circuit: string, host: string): boolean {
    return this.#failedHosts.get(circuit)?.has(host) ?? false;
  }

  /** Checks whether an instance has already failed or been skipped. */
  isFailedOrSkipped(instance: PlannedInstance): boolean {
    return (
      this.#ignored.get(instance.resource)?.get(instance.key)?.kind === "isolated" ||
      this.blocksHost(instance)
    );
  }

  /** Like {@link isFailedOrSkipped}, but an isolated failure does not count. */
  blocksHost({ resource, key }: PlannedInstance): boolean {
    return this.#resources.get(resource)?.forKey(key) !== undefined;
  }

  /**
   * Returns the reason why a resource instance must be skipped, or undefined if it may start.
   *
   * @param after the addresses of all resources that must be applied (or, for a deletion, deleted) before this instance
   */
  getSkipReason(instance: PlannedInstance, after: Iterable<string>): string | undefined {
    return this.getBlockingReason(instance, after) ?? this.#inOtherCircuit(instance);
  }

  /** Like {@link getSkipReason}, but without the default order of circuits. */
  getBlockingReason(instance: TrackerInput, after: Iterable<string>): string | undefined {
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
   * Returns the reason for a failure in an earlier circuit of the host. Deletions run in reverse, so only a deletion in a
   * later circuit blocks them. Otherwise, a user that cannot be deleted would forever block the removal of its service.
   */
  #inOtherCircuit(instance: PlannedInstance): string | undefined {
    const { subject, decision, loaded } = instance;
    const rank = getCircuitRank(this.#ranks, subject);
    if (rank === undefined || loaded?.resource.origin?.sharesFacts) return undefined;
    if (getScheduledAction(decision) === "delete" && !isFinalRun(instance)) {
      const later = subject.role === "step" ? this.#lastDeletions.get(subject.host) : undefined;
      return later && later.rank > rank ? later.because : undefined;
    }
    const earlier = this.#firstCircuits.get(subject.host);
    return earlier && earlier.rank < rank ? earlier.because : undefined;
  }

  /**
   * If an instance refers to a failed instance, returns the reason for that failure. Handlers disregard failures of
   * steps with `ignore_errors`, because another step may still have notified them. A disabled step needs no value.
   */
  #referredTo({ accesses, subject, planned }: TrackerInput): string | undefined {
    const isHandler = subject.role === "handler";
    if (!isHandler && isSkipped(planned)) return undefined;
    for (const { resource, of, key } of accesses) {
      if (of !== "one") continue;
      const because =
        this.#resources.get(resource)?.forKey(key)?.because ??
        (isHandler ? undefined : this.#ignored.get(resource)?.get(key)?.because);
      if (because !== undefined) return because;
    }
    return undefined;
  }

  /**
   * Finds a failed dependency that blocks an instance. If the dependency failed on one of the hosts that this step runs
   * on, only that host is blocked. If it failed elsewhere, such as on a separate database server, or if it
   * runs once for all hosts, the step is blocked on all hosts.
   */
  #before({ subject }: TrackerInput, after: Iterable<string>): InstanceFailureRecord | undefined {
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

function addHost(hostsByCircuit: Map<string, Set<string>>, { circuit, host }: CircuitMember): void {
  if (circuit !== undefined && host !== undefined)
    hostsByCircuit.getOrInsertComputed(circuit, () => new Set()).add(host);
}

const toTrackedInstance = (instance: TrackerInput): TrackedInstance => ({
  resource: instance.resource,
  key: instance.key,
  subject: instance.subject,
  isAfterAction: isAfterAction(instance),
  runsForAllHosts: runsForAllHosts(instance),
  ...(instance.decision.isRetired && { isRetired: true }),
  deletesFirst:
    instance.subject.role === "step" && ["delete", "replace"].includes(getScheduledAction(instance.decision)),
});

function isAfterAction({ loaded }: TrackerInput): boolean {
  const origin = loaded?.resource.origin;
  return (origin?.maintenance ?? origin?.procedure?.phase) === "after";
}

/** Checks whether an instance is a `run_once` step that the plan was going to apply. */
const runsForAllHosts = ({ loaded, decision, planned }: TrackerInput): boolean =>
  loaded?.resource.origin?.runOnce === true && isApplied({ decision, after: planned });

function hostKey({ subject }: Pick<PlannedInstance, "subject">): string | undefined {
  return subject.circuit === undefined || subject.host === undefined
    ? undefined
    : `${subject.circuit}/${subject.host}`;
}

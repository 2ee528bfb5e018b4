/**
 * @module Decides which handlers and commands a run with `-adopt` records without running them (rule C18). It works on
 * the finished plan of any engine.
 */

import { getOnboardingRole, getPathTraits, providerSchema, runsOnce } from "../../../core/index.ts";
import { mayCause } from "../../../revision/changes-caused-by-dependencies.ts";
import { isUpToDate } from "../../../revision/forecast.ts";
import { getActionPhase } from "../../../revision/handlers/maintenance-change.ts";
import { hasOnlyOnboardedRevisions, isOnboardedRevision } from "../../../revision/handlers/markers.ts";
import type { OnboardingDecision, OnboardingObstacle } from "../../../revision/onboarding-decision.ts";
import { hasUnknownCondition, wasSkipped } from "../../../revision/skipped-instances.ts";
import { memoize } from "../../../values/memoize.ts";
import { getFields, isWhollyKnown } from "../../../values/nested-values.ts";
import { isNull, isUnknown } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { getRevision } from "../idle-revisions.ts";
import { findEarlierRuns } from "./find-earlier-runs.ts";
import { findUsedResults } from "./find-used-results.ts";
import { getLocation, isNew, type OnboardingInput } from "./onboarding-input.ts";

/**
 * Returns the decisions for the instances that `-adopt` affects, by address.
 *
 * @param changes all planned changes in dependency order, including the unchanged instances
 * @param listForeign returns the instances of a resource in other shards
 */
export function decideOnboarding(
  changes: readonly OnboardingInput[],
  loaded: LoadedConfiguration,
  listForeign: (resource: string) => readonly OnboardingInput[] = () => [],
): ReadonlyMap<string, OnboardingDecision> {
  const planner = new OnboardingPlanner(changes, loaded, listForeign);
  const decisions = new Map<string, OnboardingDecision>();
  for (const change of changes) {
    const decision = planner.decide(change);
    if (decision !== undefined) decisions.set(change.address, decision);
  }
  return decisions;
}

const unchanged: OnboardingDecision = { outcome: "unchanged" };

/** Decides on a handler or command. Steps that are merely uncertain do not prevent recording it. */
function toDecision(
  obstacles: readonly OnboardingObstacle[],
  { address }: OnboardingInput,
): OnboardingDecision {
  const obstacle = obstacles.find(({ kind }) => kind !== "uncertain");
  if (obstacle !== undefined)
    return { outcome: "runs", obstacle: obstacle.address === address ? { kind: obstacle.kind } : obstacle };
  const unless = new Set(obstacles.map((one) => one.address!));
  return { outcome: "recorded", ...(unless.size > 0 && { unless: [...unless] }) };
}

const getRole = ({ type, after }: OnboardingInput) => getOnboardingRole(type, after);

const isSkipped = ({ after }: OnboardingInput): boolean => wasSkipped(getFields(after));

const isStepUpToDate = ({ decision }: OnboardingInput): boolean => isUpToDate(decision);

/** Checks whether a handler is replaced only because its triggers have changed since `-adopt` recorded it. */
const isRetriggered = (handler: OnboardingInput): boolean =>
  handler.decision.action === "replace" &&
  handler.decision.reasons.every(({ kind }) => kind === "triggers") &&
  getActionPhase(handler) === undefined &&
  hasOnlyOnboardedRevisions(getFields(handler.before)!.get("triggers")!);

/** Returns the reason why an instance does not count as unchanged, regardless of the other instances. */
function findOwnObstacle(step: OnboardingInput): OnboardingObstacle | undefined {
  const { address, decision, before, after } = step;
  if (step.role === "step" && getRole(step) === "read") return undefined;
  if (step.isInterrupted) return { kind: "applied", address };
  if (isLeftOnHost(step) || (!isNull(before) && !isNull(after) && !isUnknown(getRevision(after) ?? after)))
    return isOnboardedRevision(getRevision(before)?.data) ? undefined : { kind: "applied", address };
  if (!isNew(step)) return { kind: "changes", address };
  if (isSkipped(step) || isStepUpToDate(step)) return undefined;
  if (step.isForeign)
    return { kind: decision.onboarding?.outcome === "unchanged" ? "uncertain" : "changes", address };
  // The ID is unknown if `when` or an identifying setting is.
  const isUncertain =
    (decision.found !== undefined && decision.existing === undefined) ||
    isUnknown(getFields(after)?.get("id") ?? after);
  return { kind: isUncertain ? "uncertain" : "changes", address };
}

class OnboardingPlanner {
  readonly #loaded: LoadedConfiguration;
  readonly #listForeign: (resource: string) => readonly OnboardingInput[];
  readonly #byResource: ReadonlyMap<string, readonly OnboardingInput[]>;
  /** The instances of each circuit on each host. */
  readonly #byLocation: ReadonlyMap<string, readonly OnboardingInput[]>;
  readonly #deletionsByCircuit: ReadonlyMap<string | undefined, readonly OnboardingInput[]>;
  readonly #runOnceByCircuit: ReadonlyMap<string | undefined, readonly string[]>;
  readonly #usedResults: ReadonlySet<string>;
  /** The commands that have run on their hosts. A step that differs does not make them run again. */
  readonly #earlierRuns: ReadonlyMap<OnboardingInput, unknown>;
  readonly #decisions = new Map<OnboardingInput, OnboardingDecision | undefined>();
  readonly #locationObstacles = new Map<string, OnboardingObstacle | undefined>();
  readonly #active = new Map<string, ReadonlyMap<string | undefined, readonly OnboardingInput[]>>();
  /** The position of each resource in the order of the apply. */
  readonly #positions: ReadonlyMap<string, number>;

  constructor(
    changes: readonly OnboardingInput[],
    loaded: LoadedConfiguration,
    listForeign: (resource: string) => readonly OnboardingInput[],
  ) {
    this.#loaded = loaded;
    this.#listForeign = listForeign;
    this.#byResource = Map.groupBy(changes, ({ resource }) => resource);
    this.#byLocation = Map.groupBy(changes, getLocation);
    this.#deletionsByCircuit = Map.groupBy(changes.filter(isDeletedStep), ({ circuit }) => circuit);
    this.#runOnceByCircuit = Map.groupBy(
      [...loaded.resources.keys()].filter((address) => this.#getOrigin(address)?.runOnce),
      (address) => this.#getOrigin(address)!.circuit,
    );
    this.#usedResults = findUsedResults(loaded);
    this.#earlierRuns = findEarlierRuns(changes, loaded, true);
    this.#positions = new Map([...loaded.resources.keys()].map((address, i) => [address, i]));
  }

  decide(change: OnboardingInput): OnboardingDecision | undefined {
    if (change.isForeign) return change.decision.onboarding;
    if (change.circuit === undefined || (change.role !== "handler" && !isNew(change))) return undefined;
    return this.#decisions.getOrInsertComputed(change, () =>
      change.role === "handler" ? this.#decideHandler(change) : this.#decideStep(change),
    );
  }

  #getOrigin(resource: string) {
    return this.#loaded.resources.get(resource)?.resource.origin;
  }

  /** Checks whether a step is a command or a reboot that would run for the first time, whatever other commands report. */
  #isFirstRun(step: OnboardingInput): boolean {
    if (step.role !== "step" || !isNew(step) || isSkipped(step) || isStepUpToDate(step)) return false;
    return getRole(step) === "once" && !this.#awaitsOutput(step);
  }

  /**
   * Checks whether the output of a command decides the `when` of a step. The condition then acts as a guard: if it is
   * true, the host has shown that the step is needed.
   */
  #awaitsOutput({ resource, after }: OnboardingInput): boolean {
    const { resources } = this.#loaded;
    const isUsedCommand = (used: string) =>
      this.#usedResults.has(used) && runsOnce(resources.get(used)?.resource.type ?? "");
    return hasUnknownCondition(after) && resources.get(resource)?.uses.some(isUsedCommand) === true;
  }

  #decideStep(step: OnboardingInput): OnboardingDecision | undefined {
    const role = getRole(step);
    if (role === "read" || isSkipped(step)) return unchanged;
    if (this.#isFirstRun(step)) return this.#decideCommand(step);
    if (this.#findObstacle(step)?.kind === "changes")
      return role === "guarded" ? toDecision([{ kind: "guard" }], step) : undefined;
    if (role === "once" || role === "guarded")
      return isStepUpToDate(step) ? { outcome: "guarded" } : unchanged;
    const [command] = this.#listFirstRuns(step);
    const isRequired =
      command !== undefined &&
      this.#findLocationObstacle(command) === undefined &&
      !this.#precedes(this.#listNotifying(step)[0], step);
    return isRequired ? { outcome: "required" } : unchanged;
  }

  #decideCommand(command: OnboardingInput): OnboardingDecision {
    if (command.isRequested) return { outcome: "runs", obstacle: { kind: "requested" } };
    const decision = toDecision(this.#listCommandObstacles(command), command);
    if (!this.#usedResults.has(command.resource)) return decision;
    return decision.outcome === "recorded"
      ? { ...decision, outcome: "output_only" }
      : { outcome: "runs", obstacle: { kind: "output_used" } };
  }

  #listCommandObstacles(command: OnboardingInput): readonly OnboardingObstacle[] {
    if (this.#earlierRuns.has(command)) return this.#listTriggerObstacles(command);
    const obstacle = this.#findLocationObstacle(command);
    if (obstacle !== undefined) return [obstacle];
    return this.#listUncertain(command)
      .filter((step) => this.#precedes(step, command))
      .map(({ address }) => ({ kind: "uncertain", address }));
  }

  /** Lists the steps that may change the `triggers` of a command, which would then run again with a state too. */
  #listTriggerObstacles(command: OnboardingInput): readonly OnboardingObstacle[] {
    if (isWhollyKnown(getFields(command.after)!.get("triggers")!)) return [];
    return this.#loaded.resources.get(command.resource)!.uses.flatMap((resource) => {
      const byHost = this.#indexActive(resource);
      const { circuit, runOnce } = this.#getOrigin(resource) ?? {};
      if (circuit === this.#getOrigin(command.resource)?.circuit && !runOnce)
        return (byHost.get(command.host) ?? []).flatMap((step) => this.#findNotification(step) ?? []);
      return this.#listFirstObstacle(byHost).map(toRemoteObstacle);
    });
  }

  #decideHandler(handler: OnboardingInput): OnboardingDecision | undefined {
    if (!isNew(handler) && !isRetriggered(handler)) return undefined;
    if (isSkipped(handler)) return isNew(handler) ? unchanged : undefined;
    const notifiers = this.#listNotifiers(handler);
    if (notifiers.length === 0) return undefined;
    // A removed step is no longer among the notifiers, but it may have left the handler pending.
    const removed = handler.isShared
      ? this.#deletionsByCircuit.get(handler.circuit)?.[0]
      : this.#listDeleted(handler)[0];
    const obstacles = [...notifiers, ...(removed ? [removed] : [])].flatMap(
      (step): OnboardingObstacle | readonly [] =>
        this.#findNotification(step) ??
        (this.#mayBeUndone(step) ? { kind: "uncertain", address: step.address } : []),
    );
    return toDecision(obstacles, handler);
  }

  /** Checks whether a step is up to date now, but follows a change with wide effects, such as a package installation. */
  #mayBeUndone(step: OnboardingInput): boolean {
    return (
      isStepUpToDate(step) && getRole(step) !== "read" && this.#precedes(this.#listWideChanges(step)[0], step)
    );
  }

  /** Checks whether a step may be applied before another one. A removed step and a sibling instance may be. */
  #precedes(first: OnboardingInput | undefined, second: OnboardingInput): boolean {
    const locate = ({ resource }: OnboardingInput) => this.#positions.get(resource) ?? -1;
    return first !== undefined && locate(first) <= locate(second);
  }

  /** Returns a function that lists the matching steps in the circuit and on the host of an instance. */
  #selectSteps(matches: (step: OnboardingInput) => boolean) {
    const select = memoize((all: readonly OnboardingInput[]) =>
      all.filter((one) => one.role === "step" && matches(one)),
    );
    return (change: OnboardingInput): readonly OnboardingInput[] => select(this.#listNeighbours(change));
  }

  readonly #listFirstRuns = this.#selectSteps((one) => this.#isFirstRun(one));
  readonly #listDeleted = this.#selectSteps(isDeletedStep);
  readonly #listUncertain = this.#selectSteps(
    (one) => !this.#isFirstRun(one) && findOwnObstacle(one)?.kind === "uncertain",
  );
  readonly #listNotifying = this.#selectSteps((one) => this.#findNotification(one) !== undefined);
  readonly #listDeliveries = this.#selectSteps(
    (one) => getRole(one) === "evidence" && findOwnObstacle(one)?.kind === "changes",
  );
  readonly #listWideChanges = this.#selectSteps(
    (one) => getRole(one) !== "evidence" && this.#findNotification(one)?.kind === "changes",
  );

  #listNeighbours(change: OnboardingInput): readonly OnboardingInput[] {
    return this.#byLocation.get(getLocation(change)) ?? [];
  }

  /** Returns the instances of a resource in all shards by host, without the new ones that are skipped. */
  #indexActive(resource: string): ReadonlyMap<string | undefined, readonly OnboardingInput[]> {
    return this.#active.getOrInsertComputed(resource, () => {
      const all = [...(this.#byResource.get(resource) ?? []), ...this.#listForeign(resource)];
      return Map.groupBy(
        all.filter((one) => !isNew(one) || !isSkipped(one)),
        ({ host }) => host,
      );
    });
  }

  #listNotifiers(handler: OnboardingInput): readonly OnboardingInput[] {
    const resources = new Set(this.#loaded.resources.get(handler.resource)?.notifiers);
    const instances = handler.isShared
      ? [...resources].flatMap((resource) => {
          const byHost = this.#indexActive(resource);
          return (handler.origins ?? [...byHost.keys()]).flatMap((host) => byHost.get(host) ?? []);
        })
      : this.#listNeighbours(handler).filter(({ resource }) => resources.has(resource));
    return instances.filter((one) => mayCause(one, { role: "handler", planned: handler.after }));
  }

  /** Returns the reason why a step, or a handler that a maintenance action watches, may notify a handler. */
  #findNotification(change: OnboardingInput): OnboardingObstacle | undefined {
    if (change.role !== "handler" && !this.#isFirstRun(change)) return this.#findObstacle(change);
    const decision = this.decide(change);
    if (decision === undefined) return findOwnObstacle(change);
    const { address } = change;
    if (decision.outcome === "runs")
      return change.role === "handler" ? decision.obstacle : { kind: "changes", address };
    const [uncertain] = "unless" in decision ? (decision.unless ?? []) : [];
    return uncertain === undefined ? undefined : { kind: "uncertain", address: uncertain };
  }

  /** Like `findOwnObstacle`, but an uncertain edit counts as a change if the step that delivers its file may make it. */
  #findObstacle(step: OnboardingInput): OnboardingObstacle | undefined {
    const obstacle = findOwnObstacle(step);
    const schema = providerSchema.resources.get(step.type);
    if (obstacle?.kind !== "uncertain" || !schema || !getPathTraits(schema).amends) return obstacle;
    return this.#precedes(this.#listDeliveries(step)[0], step) ? { ...obstacle, kind: "changes" } : obstacle;
  }

  /** Returns the reason why the commands of a circuit cannot be recorded on the host of one of them. */
  #findLocationObstacle(command: OnboardingInput): OnboardingObstacle | undefined {
    const location = getLocation(command);
    if (!this.#locationObstacles.has(location)) {
      // This entry ends the recursion if the commands of two circuits refer to each other.
      this.#locationObstacles.set(location, { kind: "changes", address: command.address });
      const obstacle = this.#checkLocation(command);
      this.#locationObstacles.set(location, obstacle && toRemoteObstacle(obstacle));
    }
    return this.#locationObstacles.get(location);
  }

  #checkLocation(command: OnboardingInput): OnboardingObstacle | undefined {
    const steps = this.#listNeighbours(command).filter(({ role }) => role === "step");
    const firstRuns = new Set(this.#listFirstRuns(command));
    // A released object that Conn3x did not create is no trace of an earlier apply.
    const isReleased = (step: OnboardingInput) =>
      isLeftOnHost(step) && step.decision.keeps === "there_before";
    for (const step of steps.filter((one) => !isReleased(one))) {
      const obstacle = firstRuns.has(step) ? undefined : findOwnObstacle(step);
      if (obstacle !== undefined && obstacle.kind !== "uncertain") return obstacle;
      // A failed command is not stored, so a step such as `assert` may be the only trace of its apply.
      const revision = getRevision(step.before)?.data;
      if (typeof revision === "string" && !isOnboardedRevision(revision))
        return { kind: "applied", address: step.address };
    }
    // A command that takes the place of an adopted step continues that adoption, so its evidence still counts.
    const continues = steps.some(isReleased);
    const isAdopted = (step: OnboardingInput) =>
      isNew(step) ? isStepUpToDate(step) : continues && step.decision.action === "none" && !isSkipped(step);
    if (!steps.some((step) => isAdopted(step) && getRole(step) === "evidence"))
      return { kind: "no_evidence" };
    const foreign = [...firstRuns]
      .flatMap(({ resource }) => this.#loaded.resources.get(resource)?.uses ?? [])
      .filter((used) => this.#getOrigin(used)?.circuit !== command.circuit);
    const runOnce = (this.#runOnceByCircuit.get(command.circuit) ?? []).filter(
      (resource) => !steps.some((step) => step.resource === resource && !isSkipped(step)),
    );
    return [...runOnce, ...foreign].flatMap((resource) =>
      this.#listFirstObstacle(this.#indexActive(resource)),
    )[0];
  }

  /** Lists the first obstacle among the instances of a resource, if there is one. */
  readonly #listFirstObstacle = memoize((byHost: ReadonlyMap<unknown, readonly OnboardingInput[]>) =>
    [...byHost.values()]
      .flat()
      .flatMap((step) => (isSkipped(step) ? [] : (this.#findNotification(step) ?? [])))
      .slice(0, 1),
  );
}

/** The apply can check only the steps of the same circuit and host, so any other uncertain step prevents recording. */
const toRemoteObstacle = (obstacle: OnboardingObstacle): OnboardingObstacle =>
  obstacle.kind === "uncertain" ? { ...obstacle, kind: "elsewhere" } : obstacle;

const isLeftOnHost = ({ decision }: OnboardingInput): boolean =>
  decision.action === "delete" && decision.keeps !== undefined;

/** Checks whether a step is deleted and changes its host, now or in an earlier apply. */
const isDeletedStep = (step: OnboardingInput): boolean =>
  step.role !== "handler" && step.decision.action === "delete" && findOwnObstacle(step) !== undefined;

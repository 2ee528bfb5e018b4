/**
 * @module Checks the forecasts of the individual steps against the changes that precede them in the apply (rule P6).
 * The provider cannot do this, because it plans the instances concurrently and does not know their order.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { kinds } from "../../resources/index.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { groupBy } from "../../values/group-by.ts";
import { withAncestors } from "../../values/host-path.ts";
import { isNull, isUnknown } from "../../values/value.ts";
import { type PlannedObjectChange, removesObject } from "../objects/object-removal.ts";
import type { ProblemCause } from "../provider.ts";
import type { Change } from "../review/change.ts";
import { findBlockedRemovals } from "./blocked-removals.ts";
import {
  type Footprint,
  getFootprint,
  hasSeparatePaths,
  indexDeletedFiles,
  mayAffect,
  usesObject,
} from "./footprint.ts";
import { announcesFailure } from "./forecast-apply.ts";
import { amendsFile, createPrerequisiteCheck } from "./removed-prerequisites.ts";
import { asConsequence, makesPathUntrusted } from "./untrusted-paths.ts";

/** The forecasts that no earlier change can invalidate. */
export interface ConfirmedForecasts<C> {
  /** The changes that perform no operation on their host. */
  readonly idle: ReadonlySet<C>;
  /** The changes that are certain to fail, with their errors. */
  readonly failing: ReadonlyMap<C, readonly Diagnostic[]>;
  /** The changes that cannot remove their old directory, because it is not empty. */
  readonly blocked: ReadonlySet<C>;
}

/** The half of a change that modifies a host: either the removal of the old object or the apply of the new one. */
interface Modification<C = Change> {
  readonly change: C;
  readonly isRemoval: boolean;
  readonly footprint: Footprint;
}

/**
 * Finds the changes that do nothing, and those that cannot succeed.
 *
 * @param changes all planned changes in dependency order, with shared objects already marked as kept. The list
 *   also has the unchanged instances of the types that {@link amendsFile} selects.
 */
export function confirmForecasts<C extends Change>(changes: readonly C[]): ConfirmedForecasts<C> {
  const [idle, failing] = [new Set<C>(), new Map<C, readonly Diagnostic[]>()];
  const isOpen = (change: C) =>
    (!deletesObject(change) && mayApplyNothing(change)) ||
    change.deferredErrors ||
    change.removalErrors ||
    amendsFile(change.type) ||
    change.decision.forecast?.outcome === "up_to_date_without" ||
    change.decision.removalObstacles?.length;
  if (!changes.some(isOpen)) return { idle, failing, blocked: new Set() };
  const removals = changes.filter(deletesObject).map((change) => toModification(change, true));
  const applied = new AppliedObjects(changes);
  const blocked = findBlockedRemovals(removals, ({ change, footprint }) => {
    if (isDeletedFirst(change)) return [];
    // A step that is being disabled removes its object at its own position. Any other deletion comes last.
    const own = { change, footprint, isRemoval: true };
    return change.decision.action === "update" ? applied.listPossiblyEarlier(own) : applied.listOnHost(own);
  });
  for (const change of findPreemptedUpdates(changes, removals)) idle.add(change);
  const mayBeIdle = (change: C) =>
    !idle.has(change) && (!deletesObject(change) || blocked.has(change)) && mayApplyNothing(change);
  const modifications = new Modifications([
    ...removals.filter(({ change }) => !blocked.has(change)),
    ...changes
      .filter((change) => appliesObject(change) && !idle.has(change) && !mayBeIdle(change))
      .map((change) => toModification(change, false)),
  ]);
  for (const change of changes.filter(mayBeIdle)) {
    const own = appliesObject(change) ? toModification(change, false) : undefined;
    if (own !== undefined && modifications.mayCauseWork(own)) modifications.add(own);
    else idle.add(change);
  }
  for (const change of changes) {
    const errors = [
      ...confirmRemovalErrors(change, modifications),
      ...confirmApplyErrors(change, modifications),
    ];
    if (errors.length > 0) failing.set(change, errors);
  }
  for (const [change, error] of findRemovedPrerequisites(changes, removals, applied))
    if (!failing.has(change)) failing.set(change, [error]);
  return { idle, failing, blocked };
}

function confirmApplyErrors(change: Change, modifications: Modifications): readonly Diagnostic[] {
  if (change.deferredErrors === undefined) return [];
  const own = toModification(change, false);
  return change.deferredErrors.flatMap(({ error, cause, ifUntrusted, ifUsed }) => {
    if (announcesFailure(error) && modifications.hostCount > 1) return [];
    if (ifUntrusted === undefined && !ifUsed) return modifications.mayAffect(own, cause) ? [] : [error];
    const earlier = modifications.listEarlier(own);
    if (ifUntrusted === undefined)
      return earlier.some((one) => usesObject(one, own.footprint)) ? [error] : [];
    return earlier.some((one) => makesPathUntrusted(one, ifUntrusted)) ? [asConsequence(error)] : [];
  });
}

const confirmRemovalErrors = (change: Change, modifications: Modifications): readonly Diagnostic[] =>
  change.removalErrors === undefined ||
  !deletesObject(change) ||
  modifications.mayPrecedeRemoval(toModification(change, true))
    ? []
    : change.removalErrors;

/** Checks whether an old object is deleted before the creates and updates of the run. */
const isDeletedFirst = ({ decision: { action, createFirst, reasons } }: Change): boolean =>
  action === "replace"
    ? createFirst !== true
    : action === "delete" && !reasons.some(({ kind }) => kind === "deposed");

/** Returns the updates that have nothing left to do after the removals, such as a purge of the file of a removed step. */
function findPreemptedUpdates<C extends Change>(
  changes: readonly C[],
  removals: readonly Modification[],
): readonly C[] {
  const updates = changes.filter(
    (change) =>
      change.decision.forecast?.outcome === "up_to_date_without" &&
      appliesObject(change) &&
      !hasOverridingReason(change),
  );
  if (updates.length === 0) return [];
  const isDeleted = indexDeletedFiles(
    removals.filter(({ change }) => isDeletedFirst(change)).map(({ footprint }) => footprint),
  );
  return updates.filter((change) => {
    const { host } = toModification(change, false).footprint;
    const { forecast } = change.decision;
    return (
      forecast?.outcome === "up_to_date_without" && forecast.paths.every((path) => isDeleted(path, host))
    );
  });
}

/** Returns an error for each step that needs a file which one of the removals deletes. */
function findRemovedPrerequisites<C extends Change>(
  changes: readonly C[],
  removals: readonly Modification[],
  applied: AppliedObjects,
): readonly (readonly [C, Diagnostic])[] {
  const certain = removals.filter(({ change }) => removesObject(change) === "yes");
  const steps = changes.filter(({ type, after }) => !isNull(after) && amendsFile(type));
  if (certain.length === 0 || steps.length === 0) return [];
  const check = createPrerequisiteCheck(certain.map(({ footprint }) => footprint));
  return steps.flatMap((change) => {
    const own = toModification(change, false);
    // An unchanged step does not need its file until the next plan.
    const error = check(own.footprint, change.decision, () =>
      appliesObject(change) ? applied.listPossiblyEarlier(own) : applied.listOnHost(own),
    );
    return error === undefined ? [] : [[change, error] as const];
  });
}

/** Checks whether a change removes an object, runs an action or has operations on the host as it is now. */
export function mayModifyHost(change: PlannedObjectChange): boolean {
  return deletesObject(change) || (appliesObject(change) && !isUpToDate(change.decision));
}

const isAction = ({ type }: PlannedObjectChange): boolean => kinds.get(type)?.role === "action";

const deletesObject = (change: PlannedObjectChange): boolean =>
  removesObject(change) !== "no" &&
  !isAction(change) &&
  change.decision.keeps === undefined &&
  change.decision.removesNothing !== true;

const isCertainlyRecorded = ({ onboarding }: Change["decision"]): boolean =>
  onboarding?.outcome === "recorded" && onboarding.unless === undefined;

/** Checks whether a change creates or updates an object, or runs an action. */
function appliesObject(change: PlannedObjectChange): boolean {
  const { decision, after } = change;
  if (decision.action === "none" || isNull(after) || isCertainlyRecorded(decision)) return false;
  return wasSkipped(getFields(after)) ? decision.runs === true : renewsRevision(change);
}

/** Checks whether the plan gives an instance a new revision. A resource of another provider always counts. */
function renewsRevision({ after }: PlannedObjectChange): boolean {
  const revision = getFields(after)?.get("revision");
  return revision === undefined || isUnknown(revision);
}

/** The reasons for which a change counts even without an operation, because its handlers must run (rule C5). */
const overridingReasons: ReadonlySet<Reason["kind"]> = new Set([
  "condition",
  "dependency_replaced",
  "dependency_updated",
  "drift",
  "gone",
  "invalidated",
  "last_apply_failed",
  "requested",
]);

const hasOverridingReason = ({ decision }: Change): boolean =>
  decision.reasons.some(({ kind }) => overridingReasons.has(kind));

/** Checks whether a step performs no operation on the host as it is now, apart from removing its old object. */
function mayApplyNothing(change: Change): boolean {
  const { action } = change.decision;
  if (action === "none" || kinds.get(change.type)?.role !== "step") return false;
  if (hasOverridingReason(change)) return false;
  return appliesObject(change) ? isUpToDate(change.decision) : isNull(change.after) || renewsRevision(change);
}

function toModification<C extends Change>(change: C, isRemoval: boolean): Modification<C> {
  const { type, before, after, realNames, decision } = change;
  if (isRemoval) return { change, isRemoval, footprint: getFootprint(type, before, realNames) };
  const footprint = getFootprint(type, after, realNames, decision.involvedPackages);
  // Disabling a repository withdraws its packages.
  const wasOffering =
    footprint.offersPackages === false &&
    !isNull(before) &&
    getFootprint(type, before, realNames).offersPackages;
  return { change, isRemoval, footprint: wasOffering ? { ...footprint, offersPackages: true } : footprint };
}

/** The objects that a plan creates or updates, including the idle ones. They are indexed by host on first use. */
class AppliedObjects {
  readonly #changes: readonly Change[];
  #byHost: ReadonlyMap<string | undefined, readonly Modification[]> | undefined;

  constructor(changes: readonly Change[]) {
    this.#changes = changes;
  }

  #find({ host }: Footprint): readonly Modification[] {
    this.#byHost ??= groupBy(
      this.#changes.filter(appliesObject).map((change) => toModification(change, false)),
      ({ footprint }) => footprint.host,
    );
    return [host, undefined].flatMap((one) => this.#byHost!.get(one) ?? []);
  }

  /** Returns the footprints of the objects that may be on the host of a step. */
  listOnHost({ footprint }: Modification): readonly Footprint[] {
    return this.#find(footprint).map((one) => one.footprint);
  }

  /** Returns the footprints of the other objects on the host of a step that do not depend on that step. */
  listPossiblyEarlier({ change, footprint }: Modification): readonly Footprint[] {
    return this.#find(footprint)
      .filter((one) => one.change !== change && one.change.predecessors?.includes(change.resource) !== true)
      .map((one) => one.footprint);
  }
}

/** The modifications of a plan, indexed by host and by resource. */
class Modifications {
  readonly #byHost = new Map<string | undefined, Modification[]>();
  /** The symbolic links that are created, changed or removed on each host. */
  readonly #linksByHost = new Map<string | undefined, Set<string>>();
  /** The distinct footprints of each resource, both in total and on each host. */
  readonly #byResource = new Map<
    string,
    { all: Set<string>; byHost: Map<string | undefined, Set<string>> }
  >();

  constructor(all: readonly Modification[]) {
    for (const modification of all) this.add(modification);
  }

  /** The number of hosts that are modified. All resources without a known host count as one. */
  get hostCount(): number {
    return this.#byHost.size;
  }

  add(modification: Modification): void {
    const { footprint, change } = modification;
    if (!this.#byHost.has(footprint.host)) this.#byHost.set(footprint.host, []);
    this.#byHost.get(footprint.host)!.push(modification);
    for (const { path } of footprint.claims.filter(({ fileType }) => fileType === "link"))
      this.#linksByHost.set(
        footprint.host,
        (this.#linksByHost.get(footprint.host) ?? new Set<string>()).add(path),
      );
    if (!this.#byResource.has(change.resource))
      this.#byResource.set(change.resource, { all: new Set(), byHost: new Map() });
    const { all, byHost } = this.#byResource.get(change.resource)!;
    const key = JSON.stringify([footprint.reach, footprint.paths, footprint.accounts, footprint.software]);
    all.add(key);
    byHost.set(footprint.host, (byHost.get(footprint.host) ?? new Set<string>()).add(key));
  }

  /**
   * Checks whether a resource makes a modification on another host that it does not also make on the given one. Such a
   * modification can have any effect, for example through a network file system or a directory server.
   */
  #differsElsewhere(resource: string, host: string | undefined): boolean {
    const found = this.#byResource.get(resource);
    return found !== undefined && found.all.size > (found.byHost.get(host)?.size ?? 0);
  }

  /** Returns the footprints of the objects that are certain to be created or updated before a step on its host. */
  listEarlier({ change, footprint }: Modification): readonly Footprint[] {
    return (this.#byHost.get(footprint.host) ?? [])
      .filter((one) => !one.isRemoval && change.predecessors?.includes(one.change.resource))
      .map((one) => one.footprint);
  }

  /** Checks whether any other modification of the host may run before a removal. */
  mayPrecedeRemoval({ change, footprint }: Modification): boolean {
    const mayPrecede = ({ change: other, isRemoval }: Modification): boolean =>
      other === change ? change.decision.createFirst === true : isRemoval || !isDeletedFirst(change);
    return [footprint.host, undefined].some((host) => this.#byHost.get(host)?.some(mayPrecede));
  }

  /** Checks whether a step's path leads through a link that the plan changes, so that the host could not resolve it. */
  #followsChangedLink({ host, claims }: Footprint): boolean {
    const links = this.#linksByHost.get(host);
    return claims.some(({ path, fileType }) =>
      withAncestors(path).some((one) => links?.has(one) && (one !== path || fileType !== "link")),
    );
  }

  /**
   * Checks whether an earlier modification can leave something to do for a step that is up to date now. A wrong result
   * only makes the plan inexact, because the apply reads the object again. A similar name is therefore not enough.
   */
  mayCauseWork(step: Modification): boolean {
    const { claims } = step.footprint;
    const needsAbsence = claims.length > 0 && claims.every(({ fileType }) => fileType === "absent");
    const cause = { type: "paths", ...(needsAbsence && { aspect: "existence" as const }) } as const;
    return this.mayAffect(step, cause, (one) => hasSeparatePaths(one, step.footprint));
  }

  /**
   * Checks whether any modification that may run before a step can affect the given aspect of that step.
   *
   * @param isUnrelated selects further modifications that have no effect
   */
  mayAffect(
    { change, footprint }: Modification,
    cause: ProblemCause,
    isUnrelated?: (other: Footprint) => boolean,
  ): boolean {
    const { reach, paths, inputs } = footprint;
    if (cause.type === "paths" && reach === "paths" && paths.length + inputs.length === 0) return false;
    const hasEffect = ({ footprint: other, isRemoval }: Modification): boolean =>
      (!isUnrelated?.(other) && mayAffect(other, footprint, cause, isRemoval)) ||
      (!isRemoval && this.#followsChangedLink(other));
    // Deletions run first. Other changes may run earlier unless they depend on the step.
    const mayPrecede = ({ change: other, isRemoval }: Modification): boolean =>
      isRemoval || (other !== change && other.predecessors?.includes(change.resource) !== true);
    const local = [footprint.host, undefined].some((host) =>
      this.#byHost.get(host)?.some((one) => hasEffect(one) && mayPrecede(one)),
    );
    if (local) return true;
    // A step on another host can start a server or publish a file that this step needs.
    return cause.type === "unknown"
      ? (change.predecessors?.some((one) => this.#byResource.has(one)) ?? true)
      : (change.predecessors ?? []).some((one) => this.#differsElsewhere(one, footprint.host));
  }
}

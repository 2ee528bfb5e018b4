/** @module Finds the handlers whose needs the configuration does not meet, such as the restart of a stopped unit (rule 5). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Claim } from "../../model/claim.ts";
import type { Step } from "../../model/host-model.ts";
import { isContradicted, isWithdrawn } from "../../model/needs.ts";
import type { HandlerNeed } from "../../resources/framework/action-definition.ts";
import {
  mergeValues,
  toConfigRequest,
  toObjectRequest,
  withDefaults,
} from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import type { RunEvidence } from "../../revision/handlers/run-evidence.ts";
import { isRequested } from "../../revision/plan-decision.ts";
import { hasLiveCondition } from "../../revision/skipped-instances.ts";
import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import { once } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import { listClaims } from "../claims/list-claims.ts";
import { toModelStep } from "../claims/model-step.ts";
import {
  appliesObject,
  deletesObject,
  findDeclaredRoute,
  isEnabledObject,
  toApply,
  toRemoval,
} from "../forecast/instance-transition.ts";
import { imageObstacle, isSkippedInImage } from "../hosts/image-hosts.ts";
import { removesObject } from "../objects/object-removal.ts";
import type { Change } from "../review/change.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import {
  findFinalRunEvidence,
  findNotifiedByRemovals,
  getHandlerObject,
  type HostSteps,
  isInModuleOf,
} from "./final-runs.ts";

/**
 * Returns the obstacle of each such handler, and of each handler or step that an image skips (rule D7). It also
 * returns the condition for each final run (rule C22).
 *
 * @param changes the instances that change, with shared objects already marked as kept
 * @param all every instance of the plan
 */
export function findRunEvidence<C extends Change>(
  changes: readonly C[],
  all: readonly Change[],
): ReadonlyMap<C, RunEvidence> {
  const found = new Map<C, RunEvidence>();
  for (const change of changes) if (isImageEvent(change)) found.set(change, { obstacle: imageObstacle });
  const ending = new Set(findNotifiedByRemovals(changes, all));
  const handlers = Map.groupBy(
    changes.filter((change) => !found.has(change) && (ending.has(change) || listNeeds(change).length > 0)),
    (change) => findDeclaredRoute(change.type, getHandlerObject(change)),
  );
  if (handlers.size === 0) return found;
  const declared = Map.groupBy(
    all.filter(({ after }) => !isNull(after)),
    ({ type, after }) => findDeclaredRoute(type, after),
  );
  const removed = Map.groupBy(
    changes.filter((change) => removesObject(change) !== "no"),
    ({ type, before }) => findDeclaredRoute(type, before),
  );
  for (const [host, local] of handlers) {
    if (host === undefined) continue;
    const onHost = declared.get(host) ?? [];
    const removals = removed.get(host) ?? [];
    const steps = once(() => describeHost(onHost, removals));
    for (const handler of local) {
      // A step that an earlier run has disabled counts only if that run was disabling the handler's module.
      const counts = (step: Change) => isEnabledObject(step.after) || isInModuleOf(step, handler);
      const evidence = ending.has(handler)
        ? findFinalRunEvidence(handler, describeHost(onHost.filter(counts), removals))
        : findUnmetNeed(handler, steps());
      if (evidence !== undefined) found.set(handler, evidence);
    }
  }
  return found;
}

/**
 * Returns a function to call for each change that the provider plans in a direct run. It refuses a handler whose service
 * an earlier step keeps stopped, because the apply does not see that step and would start the service.
 */
export function createObstacleCheck(): (change: Change) => readonly Diagnostic[] {
  const declared = new Map<DeclaredRoute | undefined, Change[]>();
  return (change) => {
    if (isNull(change.after)) return [];
    const host = findDeclaredRoute(change.type, change.after);
    const earlier = declared.getOrInsert(host, []);
    earlier.push(change);
    if (host === undefined || listNeeds(change).length === 0) return [];
    if (decideHandlerRun(change).outcome === "skipped") return [];
    const known = describeHost(earlier, []);
    const steps = known.steps.map((step) => ({ ...step, isChanging: false }));
    const { reason, isCertain } = findUnmetNeed(change, { ...known, steps })?.obstacle ?? {};
    const detail = `Conn3x would skip this handler on ${host}, because ${reason}, but OpenTofu and Terraform would run it. Add a "when" condition to the handler that is false on this host, or run "conn3x apply" with -engine.`;
    return isCertain
      ? [errorDiagnostic("handler-contradicts-step", "Handler would start a stopped service", detail)]
      : [];
  };
}

function findUnmetNeed(handler: Change, host: HostSteps): RunEvidence | undefined {
  const steps = [...host.steps, ...host.remains];
  const needs = listNeeds(handler);
  const need = needs.findIndex(({ claims, check }) =>
    check
      ? isWithdrawn(steps, host.withdrawn, claims)
      : claims.some((claim) => isContradicted(steps, toApply(handler), claim)),
  );
  if (need < 0) return undefined;
  const { reason, check } = needs[need]!;
  return { obstacle: { cause: "unmet_need", reason, isCertain: check === undefined, need } };
}

function isImageEvent(change: Change): boolean {
  const kind = kinds.get(change.type);
  if (kind?.inImage === undefined || isNull(change.after)) return false;
  return appliesObject(change) && isSkippedInImage(kind, plainObject(change.after));
}

/** Returns the needs of a handler that is about to run. A run that `-replace` or a maintenance requires is never skipped. */
function listNeeds(change: Change): readonly HandlerNeed[] {
  const { type, decision, after, mayContradict } = change;
  const kind = kinds.get(type);
  if (kind?.role !== "action" || kind.needs === undefined || mayContradict || isNull(after)) return [];
  const isRequired = !isNull(getFields(after)!.get("maintenance")!) || isRequested(decision);
  return appliesObject(change) && !isRequired ? kind.needs(toConfigRequest(kind, plainObject(after))) : [];
}

function describeHost(declared: readonly Change[], removed: readonly Change[]): HostSteps {
  const deletions = removed.filter(deletesObject);
  const listStored = (change: Change) => toRemoval(change).stored;
  const withdrawn = [...removed.flatMap(listStored), ...declared.flatMap(listDisabledClaims)];
  const steps = declared.flatMap((change): readonly Step[] => {
    const kind = kinds.get(change.type);
    if (kind?.role !== "step") return [];
    // Most steps only manage paths, and can then only matter as the successor of a withdrawn one.
    if (kind.occupies.reach === "paths" && withdrawn.length === 0) return [];
    const step = toModelStep(change);
    // Without `wanted`, a value may only have been read from the host. A live condition may only hold during this run.
    const isDoubtful = change.wanted === undefined || hasLiveCondition(getFields(change.after)!);
    return [isDoubtful ? { ...step, isCertain: false } : step];
  });
  return {
    steps,
    remains: deletions.flatMap(describeRemains),
    withdrawn,
    deleted: deletions.flatMap(listStored),
  };
}

/** Returns the state that a removal leaves, such as a stopped unit, as a step. */
function describeRemains(change: Change): readonly Step[] {
  const kind = kinds.get(change.type);
  if (kind?.role !== "step" || kind.removal?.asSettings === undefined || change.decision.action === "replace")
    return [];
  const stored = plainObject(change.before);
  const gone = mergeValues(
    kind,
    stored,
    kind.removal.asSettings({ prior: withDefaults(kind, stored), ownership: { created: [], kept: [] } }),
  );
  const removal = toRemoval(change);
  return [
    {
      ...removal,
      claims: kind.occupies.claims?.({ ...toObjectRequest(kind, gone), realNames: undefined }) ?? [],
      isChanging: !removal.runsFirst,
    },
  ];
}

function listDisabledClaims({ type, after }: Change): readonly Claim[] {
  const kind = kinds.get(type);
  if (kind?.role !== "step" || isEnabledObject(after)) return [];
  try {
    return listClaims(kind, after);
  } catch {
    // The settings of a disabled step are not validated, and even a required one can be null (rule L4).
    return [];
  }
}

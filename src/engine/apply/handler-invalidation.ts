/**
 * @module Makes a handler pending just before the first step that notifies it starts (rule C17).
 *
 * Doing so at the start of the run would restart a service after a failure that changed nothing, and doing so after the
 * step would lose the handler if the run is killed.
 */

import { hasLaterEdits } from "../../core/index.ts";
import { isIdle } from "../../revision/forecast.ts";
import { markAsPending, pendingTrigger } from "../../revision/handlers/markers.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { splitResourceAddress } from "../../values/address.ts";
import { getFields } from "../../values/nested-values.ts";
import { isUnknown } from "../../values/value.ts";
import { findReferencedInstances, indexByResource } from "../plan/change-reasons.ts";
import {
  getRevision,
  getSeenRevisions,
  getStoredRevision,
  leavesHandlersIdle,
} from "../plan/idle-revisions.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import type { StateInstance } from "../state/state.ts";
import type { StateStore } from "../state/store.ts";
import { encodeInstance } from "../state/stored-object.ts";
import { isDeletedLate } from "./apply-task.ts";

/** The instance of a handler before it became pending, and the started steps that notify it. */
interface InvalidatedHandler {
  readonly stored: StateInstance;
  readonly starts: PlannedInstance[];
}

export class HandlerInvalidation {
  readonly #store: StateStore;
  readonly #handlersByStep: ReadonlyMap<PlannedInstance, readonly PlannedInstance[]>;
  readonly #invalidated = new Map<PlannedInstance, InvalidatedHandler>();

  constructor(decided: Pick<PlanningResult, "deletes" | "others">, store: StateStore) {
    this.#store = store;
    this.#handlersByStep = findNotifiedHandlers(decided);
  }

  /**
   * Makes the handlers that a step notifies pending.
   *
   * @returns whether the step notifies a handler. If so, the state must be durable before the step changes its host.
   */
  begin(step: PlannedInstance): boolean {
    const handlers = this.#handlersByStep.get(step) ?? [];
    for (const handler of handlers) {
      const known = this.#invalidated.get(handler);
      const stored = known?.stored ?? this.#store.state.get(handler.resource, handler.key);
      if (stored === undefined) continue;
      if (known === undefined) storeAsPending(this.#store, handler);
      // A refresh finds only the change records of steps that the state has (rule C19).
      if (known === undefined && isNewStep(step)) this.#store.requireInBackend();
      if (known === undefined) this.#invalidated.set(handler, { stored, starts: [step] });
      else known.starts.push(step);
    }
    return handlers.length > 0;
  }

  /** Undoes {@link begin} for a step that never started, or that failed without changing its host. */
  withdraw(step: PlannedInstance): void {
    for (const handler of this.#handlersByStep.get(step) ?? []) {
      const known = this.#invalidated.get(handler);
      const index = known?.starts.lastIndexOf(step) ?? -1;
      if (known === undefined || index < 0) continue;
      known.starts.splice(index, 1);
      if (known.starts.length > 0) continue;
      const { module, type, name } = splitResourceAddress(handler.resource);
      this.#store.put(type, name, known.stored, module);
      this.#invalidated.delete(handler);
    }
  }
}

/**
 * Records that a replaced handler must run. Its instance stays in the state, so that it still runs if it is deleted from
 * the configuration in the meantime (rule C22). Any other action is pending while it is missing from the state.
 */
export function storeAsPending(
  store: StateStore,
  { resource, key, type, loaded, existing }: PlannedInstance,
): void {
  const origin = loaded?.resource.origin;
  if (origin === undefined || origin.maintenance !== undefined) {
    store.remove(resource, key);
    return;
  }
  const { module, name } = splitResourceAddress(resource);
  const { stored, object, marks, private: data } = existing!;
  const encoded = { ...stored, key, type: type.objectType, schema: type.schema, marks, private: data };
  store.put(type.name, name, encodeInstance({ ...encoded, object: markAsPending(object) }), module);
}

/** Checks whether {@link storeAsPending} has written the instance of a handler. */
export function isStoredAsPending({ attributes }: StateInstance): boolean {
  const triggers: unknown = JSON.parse(attributes).triggers?.value;
  return Array.isArray(triggers) && triggers.includes(pendingTrigger);
}

/** Maps each step that may change its host to the replaced handlers that it notifies. */
function findNotifiedHandlers({
  deletes,
  others,
}: Pick<PlanningResult, "deletes" | "others">): ReadonlyMap<PlannedInstance, readonly PlannedInstance[]> {
  const found = new Map<PlannedInstance, PlannedInstance[]>();
  const handlers = others.filter(isDeletedLate);
  if (handlers.length === 0) return found;
  const steps = [...deletes, ...others].filter(mayChangeHost);
  const byResource = indexByResource(steps);
  // A step that is no longer in the configuration appears only in the stored triggers of its handlers.
  const byOldRevision = new Map(steps.map((step) => [getStoredRevision(step), step]));
  // A step that delivers a file also makes the edits of later steps, which may be the ones that notify.
  const delivering = Map.groupBy(
    steps.filter(({ planned, existing }) => hasLaterEdits(planned, existing?.object ?? planned)),
    ({ subject }) => subject.host,
  );
  for (const handler of handlers) {
    const notifying = new Set([
      ...findReferencedInstances(handler, byResource).filter(({ resource }) =>
        handler.loaded!.notifiers.includes(resource),
      ),
      ...[...getSeenRevisions(handler)].flatMap((revision) => byOldRevision.get(revision) ?? []),
      ...(delivering.get(handler.subject.host) ?? []),
    ]);
    for (const step of notifying) found.getOrInsert(step, []).push(handler);
  }
  return found;
}

const isNewStep = ({ existing, decision }: PlannedInstance): boolean =>
  existing === undefined || decision.action === "replace" || wasSkipped(getFields(existing.object));

/** Checks whether an instance is a step whose planned change can notify its handlers. */
export function mayChangeHost(step: PlannedInstance): boolean {
  const { subject, decision, planned } = step;
  if (
    subject.role === "handler" ||
    decision.action === "none" ||
    (isIdle(decision) && leavesHandlersIdle(step))
  )
    return false;
  const revision = getRevision(planned);
  return revision === undefined || isUnknown(revision);
}

/**
 * @module Deletes one object. The object belongs to a removed instance or to an instance that is being replaced, or it
 * is deposed.
 */
import type { ApplyResponse } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { isNull, nullValue } from "../../values/value.ts";
import { withoutSecrets } from "../evaluate/without-secrets.ts";
import { objectName, type PlannedInstance } from "../plan/planned-instance.ts";
import { goneHostAdvice, isOnGoneHost } from "../plan/stored/deletes.ts";
import { type Acting, about, fail, heldBack, holdsSecrets, record, reportAll, started } from "./acting.ts";
import { dependentsOf } from "./work.ts";

export async function destroyInstance(acting: Acting, instance: PlannedInstance): Promise<void> {
  if (heldBack(acting, instance, acting.destroyedBefore.get(instance.resource) ?? [])) return;
  await end(acting, instance, instance.deposed);
}

/** Deletes the old object of a create-before-destroy replacement from this run or an earlier one. */
export async function retireOld(acting: Acting, instance: PlannedInstance): Promise<void> {
  const deposed = instance.deposed ?? acting.replaced.get(instance);
  // The new object was not created, and that has already been reported.
  if (deposed === undefined) return;
  if (heldBack(acting, instance, dependentsOf(instance.resource, acting.loaded))) return;
  await end(acting, instance, deposed);
}

/**
 * Deletes an object and updates the state.
 *
 * @param deposed the key of the deposed object, or undefined for the instance's current object
 */
async function end(acting: Acting, instance: PlannedInstance, deposed: string | undefined): Promise<void> {
  const { store, isolation } = acting;
  const { resource, key, existing, decision, subject } = instance;
  const ended = started(acting, instance, "delete", deposed);
  const isForgotten = acting.decided.forgotten.has(objectName(instance));
  const response = isForgotten ? forgotten(instance) : await deleted(acting, instance);
  const problems =
    existing === undefined
      ? response.diagnostics
      : withoutSecrets(response.diagnostics, existing.object, existing.marks);
  if (isNull(response.state)) store.remove(resource, key, deposed);
  else if (deposed === undefined)
    record(acting, instance, response, existing!.marks, existing!.stored.tainted);
  // Flush the state before the host changes, so that the handler is still pending in the next run even after a crash.
  if (subject.role === "handler") await store.durable();
  if (hasErrors(response.diagnostics)) {
    isolation.failed(instance, `${subject.address} could not be destroyed`);
    ended("apply_errored");
    const advice = isOnGoneHost(instance) ? [hostIsGone(instance)] : [];
    fail(acting, instance, [...problems, ...advice]);
    return;
  }
  reportAll(acting, about(instance, problems));
  const kept = decision.keeps !== undefined || response.kept === true || isForgotten;
  ended("apply_complete", { kept });
  if (decision.action === "delete") acting.counter.count(kept ? "kept" : "deleted");
  else if (deposed === undefined && !kept && subject.role !== "handler") acting.counter.removedOld(instance);
}

const deleted = (
  { provider }: Acting,
  { type, existing, plannedPrivate, decision }: PlannedInstance,
): Promise<ApplyResponse> =>
  provider.applyResource({
    type: type.name,
    prior: existing!.object,
    planned: nullValue(type.objectType),
    config: nullValue(type.objectType),
    ...(existing!.login === undefined ? {} : { login: existing!.login }),
    sensitive: holdsSecrets(type, existing!.marks),
    sensitivePaths: existing!.marks.map(({ path }) => path),
    checked: true,
    plannedPrivate: decision.action === "delete" ? plannedPrivate : existing!.private,
  });

const hostIsGone = ({ subject }: PlannedInstance): Diagnostic =>
  errorDiagnostic(
    "host-object-removal-failed",
    "Failed to remove objects from an unreachable host",
    goneHostAdvice(subject),
  );

/**
 * Returns a response that only removes the instance from the state. It is used when another instance manages the same
 * object.
 */
const forgotten = ({ type }: PlannedInstance): ApplyResponse => ({
  state: nullValue(type.objectType),
  private: new Uint8Array(),
  diagnostics: [],
});

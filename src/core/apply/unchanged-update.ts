/** @module Decides whether an update has left its object unchanged, so that the step keeps its revision (rule C5). */

import { getRoute, getSshBlock, mayBeClone } from "../../host/login/index.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { hasUnsavedChange } from "../read/unsaved-changes.ts";
import { writeOnlyEdits } from "../stored/write-only-settings.ts";
import type { ConvergeResult } from "./converge.ts";
import type { DecodedStep } from "./decoded-step.ts";

/**
 * Checks whether an update has left its object as it was after the last apply.
 *
 * It is not sufficient that the update ran no operation. An interrupted run, another step or an administrator may have
 * made the change already, and the step's handlers have not run for that change yet.
 *
 * @param state the attributes of the instance after the update
 */
export async function isUnchangedUpdate(
  work: DecodedStep,
  { outcome, idle }: ConvergeResult,
  state: Value,
): Promise<boolean> {
  const { context, session, kind, request, data } = work;
  // No refresh has found the record of a killed run if this one applies a saved plan again.
  if (hasUnsavedChange(context, session, request.prior, data)) return false;
  if (outcome?.changed === false) return true;
  if (!idle || mayBeClone(getSshBlock(request.prior), getSshBlock(request.planned), undefined)) return false;
  // The step that delivers the file has already made this step's edit, so the file has changed all the same.
  if (editsDeliveredFile(context, kind, request.planned, "restored")) return false;
  if (data.unsettled === true || adoptsDrift(work, state)) return false;
  return !(await mayBeChangedSincePlan(work, state));
}

/**
 * Checks whether the configuration was edited to match a change on the host. With an external engine, this is the only
 * trace of an update that was killed before its result was saved.
 */
function adoptsDrift({ kind, ignored, data: { applied } }: DecodedStep, state: Value): boolean {
  const intactFlags = attributeEntries(kind.schema).map(([, { writeOnly }]) => writeOnly);
  return [...applied].some(([name, before]) => {
    const now = getFields(state)!.get(name)!;
    if (ignored.has(name) || isNull(now)) return false;
    return intactFlags.includes(name) || !valuesEqual(before, now);
  });
}

/** Checks whether the object has another value than the refresh found, or an earlier step may have written its secret. */
async function mayBeChangedSincePlan(
  { context, session, kind, request, desired, data }: DecodedStep,
  state: Value,
): Promise<boolean> {
  const hasRunChangedHost = context.writes.changeCount(getRoute(session)) > 0;
  // A new setting can change an observed value by itself, as an entry in `keep` does for a stray file.
  if (!hasRunChangedHost && isUpToDate(request.decision)) return false;
  const prior = getFields(request.prior)!;
  const current = getFields(state)!;
  const differs = attributeEntries(kind.schema).some(([name, { observed, volatile }]) => {
    if (observed !== true || volatile === true) return false;
    const before = prior.get(name)!;
    const now = current.get(name)!;
    const wasManaged = !isNull(before) || data.applied.has(name);
    return wasManaged && !isNull(now) && !valuesEqual(before, now);
  });
  if (differs) return true;
  if (!hasRunChangedHost) return false;
  const edits = await writeOnlyEdits(context.hashes, kind, request, data);
  return edits.some(({ path }) => desired[getRootName(path)] !== null);
}

/**
 * @module Handles the steps below a directory that the run mounts or unmounts before them (rule L5). The plan can only read
 * the files that will be out of reach, so it reports none of them, and the apply does not destroy what it finds instead.
 */

import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findCoveringKey } from "../../model/covers.ts";
import { getKeyPath, includesKey, type Key, pathKey } from "../../model/key.ts";
import { creationKey, encloses, isWrite, listObjects, mayChangeKey } from "../../model/transition.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { hasUnknownCondition } from "../../revision/skipped-instances.ts";
import type { Value } from "../../values/value.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { listClaims } from "../claims/list-claims.ts";
import {
  appliesObject,
  deletesObject,
  findDeclaredRoute,
  isEnabledObject,
  type PlacedChange,
  toApply,
} from "../forecast/instance-transition.ts";
import { removesObject } from "../objects/object-removal.ts";
import { getHostRecord } from "../ownership/step-scope.ts";
import { listCompletedChanges } from "../plan/completed-changes.ts";
import type { PlanCheckResult } from "../plan/plan-check-result.ts";
import type { PlanRequest } from "../provider.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { decodePlanned, updatePlanned, updatePrivate } from "../stored/planned-private-data.ts";
import { listCovers, mayCover } from "./list-covers.ts";

/** Returns the mount point above a planned object that an earlier change mounts or unmounts, if there is one. */
export function findPendingCover(
  context: ProviderContext,
  kind: Kind,
  { prior, removals = [] }: PlanRequest,
  planned: Value,
): string | undefined {
  const hasMounts = removals.length > 0 || [...context.walk.changedTypes].some(mayCover);
  if (kind.role !== "step" || !hasMounts || !isEnabledObject(planned)) return undefined;
  // A mount that may be skipped is no reason to repeat a stored step.
  const counts = (one: PlacedChange) =>
    appliesObject(one) && !(hasUnknownCondition(one.after) && isEnabledObject(prior));
  // An external engine does not plan a removal again during the apply, so the two plans of the step would differ.
  const unmounts = (one: PlacedChange) =>
    context.engine === "embedded" && mayCover(one.type) && removesObject(one) === "yes" && deletesObject(one);
  const covers: Key[] = [];
  for (const change of listCompletedChanges(context, planned)) {
    if (change.decision.covers && counts(change)) covers.push(...change.decision.covers);
    if (unmounts(change)) covers.push(...listCovers(change.type, change.before));
  }
  for (const { type, object } of removals) {
    if (findDeclaredRoute(type, object) === findDeclaredRoute(kind.type, planned))
      covers.push(...listCovers(type, object));
  }
  const key = findCoveringKey(covers, listClaims(kind, planned));
  return key && getKeyPath(key);
}

/** Drops the findings about the object that the mount will hide. */
export const withoutHiddenObject = (
  { diagnostics, reach, realNames, unseen, covers, planned }: PlanCheckResult,
  cover: string,
): PlanCheckResult => ({
  diagnostics,
  reach,
  covers,
  ...(realNames && { realNames }),
  ...(unseen && { unseen }),
  ...(planned && { planned }),
  besides: {
    text: [`may find existing content, which cannot be read until the mount at ${cover} has changed`],
    removes: [],
  },
});

/** Passes the mount point to the apply, or clears the one of a failed apply. The stored origin is that of the hidden object. */
export function withCover(
  { schema }: Kind,
  bytes: Uint8Array,
  { action, cover }: Pick<Decision, "action" | "cover">,
): Uint8Array {
  if (cover === undefined && decodePlanned(bytes).cover === undefined) return bytes;
  const isHidden = cover !== undefined && action === "update";
  return updatePlanned(schema, isHidden ? updatePrivate(schema, bytes, { created: [] }) : bytes, { cover });
}

/**
 * Checks that the operations of a step destroy nothing on a file system that the plan could not read. It only warns if a
 * step after the mount, such as a package, may have created the object.
 *
 * @throws InstanceFailure if they overwrite or delete a file
 */
export function assertKeepsUnseenFiles(
  work: DecodedStep,
  found: ReadResult<unknown>,
  operations: readonly Operation[],
): void {
  const { kind, desired, progress } = work;
  const { cover } = work.plannedData;
  if (cover === undefined || found.state !== "present" || operations.length === 0) return;
  if (!destroysContent(work, found.facts, operations)) return;
  const problem = `${formatId(kind, desired)} already has other content on the file system at ${cover}, which the plan could not read.`;
  if (!mayStemFromRun(work, cover))
    throw new InstanceFailure(
      errorDiagnostic(
        "unplanned-content",
        "Content found after a change of mounts",
        `${problem} Conn3x did not change it. Create a new plan to review the difference.`,
      ),
    );
  const detail = `${problem} Conn3x replaces that content, because an earlier step of this run may have created it.`;
  if (!progress.warnings.some((one) => one.code === "unplanned-content"))
    progress.note(warningDiagnostic("unplanned-content", "Content found after a change of mounts", detail));
}

/** Checks whether a step deletes or overwrites the content that it has found. */
function destroysContent(
  { kind, desired }: DecodedStep,
  facts: unknown,
  operations: readonly Operation[],
): boolean {
  if (kind.occupies.editedFile !== undefined) return false;
  if (isDeclaredAbsent(desired)) return true;
  if (operations.some((one) => one.do === "put" && !one.isNew)) return true;
  const displaced = kind.occupies.displaces?.(toReadRequest(kind, desired, facts)) ?? [];
  return displaced.length > 0;
}

function mayStemFromRun(work: DecodedStep, cover: string): boolean {
  const applied = getHostRecord(work).instances.filter(({ stage }) => stage === "applied");
  const mount = applied.findLastIndex(({ kind, planned }) =>
    includesKey(listCovers(kind.type, planned), pathKey(cover)),
  );
  const objects = listObjects(work.listClaims().filter(isWrite));
  return applied.slice(mount + 1).some(({ kind, prior, planned }) => {
    const earlier = toApply({ type: kind.type, decision: noChangeDecision, before: prior, after: planned });
    return objects.some((key) => mayChangeKey(earlier, creationKey(key), encloses));
  });
}

/** @module Reports the removals of anything that is still declared, for an engine that cannot be told to keep it. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { includesKey } from "../../model/key.ts";
import { revokesExistingAccess } from "../../revision/plan-decision.ts";
import type { Value } from "../../values/value.ts";
import { isNull } from "../../values/value.ts";
import { removalDeletesData } from "../objects/data-loss-warning.ts";
import { removesObject } from "../objects/object-removal.ts";
import { describeStoredHost } from "../objects/weakened-security.ts";
import type { ReleasedObject } from "../ownership/declared-objects.ts";
import { DeclaredObjects, findReleasedObject, mayRenameData } from "../ownership/declared-objects.ts";
import type { Change } from "./change.ts";
import { describeObject } from "./describe-object.ts";

/** Returns a function to call for each change of a plan. A hazard is reported for the change that comes second. */
export function createHazardCheck(): (change: Change) => readonly Diagnostic[] {
  const hosts = new Map<string | undefined, { declared: DeclaredObjects; released: ReleasedObject[] }>();
  const getHost = (object: Value) => {
    const host = getEndpoint(getSshBlock(object));
    if (!hosts.has(host)) hosts.set(host, { declared: new DeclaredObjects(), released: [] });
    return hosts.get(host)!;
  };
  return (change) => {
    const hazards: Diagnostic[] = [];
    const own = change.decision.keeps === undefined ? findReleasedObject(change) : undefined;
    if (own !== undefined) {
      const { declared, released } = getHost(change.before);
      // The plan of such a destroy has already kept everything that the earlier instances declare.
      const isSettled = change.decision.action === "delete" && revokesExistingAccess(change.decision);
      if (!isSettled) hazards.push(...listHazards(own, declared));
      released.push(own);
    }
    if (isNull(change.after)) return hazards;
    const { declared, released } = getHost(change.after);
    declared.add(change);
    if (released.length === 0) return hazards;
    const added = new DeclaredObjects([change]);
    return [...hazards, ...released.flatMap((one) => listHazards(one, added))];
  };
}

function listHazards(released: ReleasedObject, declared: DeclaredObjects): readonly Diagnostic[] {
  const { change, parts } = released;
  const removes = removesObject(change);
  if (removes === "possibly") return [];
  const { successor, kept } = declared.release(
    released,
    (other) => other.resource !== change.resource || mayRenameData(released, other),
  );
  const isWhole =
    removes === "yes" && successor !== undefined && (successor.shares !== "entry" || parts.length === 0);
  // The provider sees a changing instance again during the apply, and keeps or restores its parts.
  const lost = kept.filter(({ key, step }) => !step.isChanging && includesKey(parts, key));
  const holder = isWhole ? successor.step : lost[0]?.step;
  if (holder?.isChanging === false && revokesExistingAccess(change.decision))
    return [declaredAccessError(change, holder.change)];
  if (isWhole) return [declaredObjectHazard(change, successor.step.change)];
  return [...new Set(lost.map(({ key }) => key.at(-1)!))].map((part) =>
    warningDiagnostic(
      "declared-entry-may-be-deleted",
      `Entry that is still declared may be deleted: ${part.replace(":", " ")}`,
      `${describeObject(change.type, change.before)} on ${describeStoredHost(change.before)} no longer declares the ${part.replace(":", " ")}, but another instance still does. If this plan is applied, the entry may be missing until the next apply. To keep the entry, run "conn3x apply -engine=tofu" (or -engine=terraform) instead, and do not use a saved plan.`,
    ),
  );
}

/** Returns an error if the removal would delete data, and a warning otherwise. */
function declaredObjectHazard(removed: Change, holder: Change): Diagnostic {
  const owner = holder.resource === removed.resource ? "its replacement" : "another instance";
  const problem = `This plan removes ${describeObject(removed.type, removed.before)} and deletes it from ${describeStoredHost(removed.before)}, but ${owner} still declares the same object as ${describeObject(holder.type, holder.after)}.`;
  const advice = `If the instance was only renamed, add a moved block. To keep the object otherwise, apply the change with "conn3x apply -engine=tofu" (or -engine=terraform). Alternatively, undo the change, set on_remove = "keep" on the old instance, apply, and then make the change again.`;
  return removalDeletesData(removed.type, removed.before)
    ? errorDiagnostic(
        "declared-object-deletion",
        "Cannot delete an object that is still declared",
        `${problem} Its data would be lost. ${advice}`,
      )
    : warningDiagnostic(
        "declared-object-may-be-deleted",
        `Object that is still declared may be deleted: ${describeObject(removed.type, removed.before)}`,
        `${problem} It may be missing until the next apply. ${advice}`,
      );
}

const declaredAccessError = (removed: Change, holder: Change): Diagnostic =>
  errorDiagnostic(
    "declared-access-revocation",
    "Cannot revoke access that is still declared",
    `This plan revokes ${describeObject(removed.type, removed.before)} on ${describeStoredHost(removed.before)}, but another instance still declares that access as ${describeObject(holder.type, holder.after)}. Apply the change with "conn3x apply -engine=tofu" (or -engine=terraform), which keeps the declared access. Alternatively, undo the change, set on_remove = "keep" on the old instance, apply, and then make the change again.`,
  );

/** @module Reports the steps that need a file which the plan deletes or moves away (rule 5). */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Claim, isOnObject } from "../../model/claim.ts";
import { HostModel } from "../../model/host-model.ts";
import { containsKey, getFileKey, getKeyPath, isPathKey } from "../../model/key.ts";
import { findBreakingTransition, mayRecreate } from "../../model/needs.ts";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull } from "../../values/value.ts";
import { createsObject } from "../claims/model-step.ts";
import { isOrphanedEdit } from "../forecast/edit-sequence.ts";
import type { InstanceTransition } from "../forecast/instance-transition.ts";
import {
  appliesObject,
  deletesObject,
  findDeclaredRoute,
  getExtent,
  isEnabledObject,
  toApply,
  toRemoval,
} from "../forecast/instance-transition.ts";
import type { Change } from "./change.ts";

/**
 * Returns an error for each such step. The step itself may be unchanged.
 *
 * @param changes the instances that change, with shared objects already marked as kept
 * @param all every instance of the plan
 */
export function findUnmetNeeds(
  changes: readonly Change[],
  all: readonly Change[],
): ReadonlyMap<Change, Diagnostic> {
  const errors = new Map<Change, Diagnostic>();
  const getHost = ({ type, before, after }: Change) =>
    findDeclaredRoute(type, isNull(after) ? before : after);
  const deleting = new Set(changes.filter(mayDeleteFile).map(getHost));
  if (deleting.size === 0) return errors;
  const changesByHost = Map.groupBy(changes, getHost);
  const declared = all.filter(
    (one) => !one.outside && isEnabledObject(one.after) && !one.decision.isSuspended,
  );
  for (const [host, instances] of Map.groupBy(declared, getHost)) {
    if (host === undefined || !deleting.has(host)) continue;
    const steps = instances.map(toApply);
    const transitions = [
      ...changesByHost
        .get(host)!
        .filter(deletesObject)
        .map(toRemoval)
        .filter((removal) => removal.host === host),
      ...(changesByHost.get(undefined) ?? []).filter(appliesObject).map(toApply),
      ...steps.filter(({ isChanging }) => isChanging),
    ];
    const model = new HostModel(steps.filter(({ isChanging }) => !isChanging));
    // An unchanged step restores its file in the next apply.
    const isRestored = ({ key }: Claim) =>
      model.at(key).some(({ claim }) => claim.role === "sets" && isOnObject(claim));
    for (const step of steps.filter(({ isCertain, change }) => isCertain && !change.mayContradict)) {
      const need = step.claims.find(
        (one) =>
          one.role === "needs" &&
          isPathKey(one.key) &&
          findDeletion(transitions, step, one) &&
          !isRestored(one),
      );
      if (need !== undefined)
        errors.set(step.change, missingFileError(need, findDeletion(transitions, step, need)!));
    }
  }
  return errors;
}

/** Apart from a removal, only a claim that holds just once can delete a needed file. Any other one is a conflict. */
function mayDeleteFile(change: Change): boolean {
  if (deletesObject(change)) return true;
  const kind = kinds.get(change.type);
  if (kind?.role !== "step" || kind.occupies.reach === "paths" || !createsObject(change)) return false;
  return getExtent(change.type, change.after, { isNew: true }).claims.some(
    ({ role, isInitialOnly }) => role === "forbids" && isInitialOnly,
  );
}

function findDeletion(
  transitions: readonly InstanceTransition[],
  step: InstanceTransition,
  need: Claim,
): InstanceTransition | undefined {
  // The claims of a step that fills a directory do not show which of the files in it are its own.
  const hasDelivered = (one: InstanceTransition) =>
    one.isRemoval &&
    one.isCertain &&
    one.stored.some(({ key, role }) => role === "delivers" && containsKey(getFileKey(key), need.key)) &&
    !mayRecreate(transitions, one, step, need);
  const breaking = findBreakingTransition(transitions, step, need);
  if (breaking !== undefined) return breaking;
  return isOrphanedEdit(step.change.decision) ? transitions.find(hasDelivered) : undefined;
}

function missingFileError(
  { key, configuredKey = key, setting }: Claim,
  { isRemoval, change }: InstanceTransition,
): Diagnostic {
  const cause = isRemoval
    ? 'the plan deletes that path together with the step that created it. Remove this step as well, or first apply on_remove = "keep" in the other step.'
    : `${displayName(change.subject)} deletes it or moves it away. Add a step that supplies a new file, or change the path of one of the steps.`;
  return errorDiagnostic(
    "file-not-found",
    "File not found",
    `This step needs ${getKeyPath(configuredKey)}, but ${cause}`,
    { attribute: at(setting) },
  );
}

/**
 * @module Protects the files that lie hidden below a mount which is disabled at its own position, for example because its
 * `when` was unknown in the plan (rule L5). The later steps would otherwise change or delete those files.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findCoveringKey } from "../../model/covers.ts";
import { precedes } from "../../model/host-model.ts";
import { getScheduledAction } from "../../revision/plan-decision.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { deletesObject, findDeclaredRoute, getExtent, getOrder } from "../forecast/instance-transition.ts";
import { getHostRecord, listClaimsOnHost, type StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { Change } from "../review/change.ts";
import { listCovers, mayCover } from "./list-covers.ts";

const changesInPlace = ({ decision }: Change): boolean => getScheduledAction(decision) === "update";

/** Returns a later step below the mount point that a change may unmount at its own position, if there is one. */
export function findStepBelow(mount: Change, changes: readonly Change[]): Change | undefined {
  if (!mayCover(mount.type) || !changesInPlace(mount) || !deletesObject(mount)) return undefined;
  const covers = listCovers(mount.type, mount.before);
  const host = findDeclaredRoute(mount.type, mount.before);
  return changes.find((step) => {
    const object = changesInPlace(step) ? step.before : step.after;
    return (
      precedes({ order: getOrder(mount) }, { order: getOrder(step) }) &&
      findDeclaredRoute(step.type, object) === host &&
      findCoveringKey(covers, getExtent(step.type, object, { realNames: step.realNames }).claims)
    );
  });
}

/** @param step the name of the result of {@link findStepBelow} */
export const unmountRefusedError = (step: string): Diagnostic =>
  errorDiagnostic(
    "mount-point-in-use",
    "Mount point is already in use",
    `The "when" condition of this step is false, but the unmount would come before ${step}, which could then change the files that the mount hides. If the condition was unknown in the plan, run the apply again. Otherwise, first apply when = false in the steps below the mount point.`,
  );

/** Returns the error for a removal that must not unmount its file system, if there is one. */
export function checkUnmount(
  { engine }: ProviderContext,
  { type, prior, planned, decision }: ApplyRequest,
): Diagnostic | undefined {
  if (decision?.stepBelow !== undefined) return unmountRefusedError(decision.stepBelow);
  // Plain OpenTofu does not reveal the later steps. The next plan replaces the instance, unless a setting rules that out.
  const isBlind = engine === "standalone" && getFields(planned)?.get("disable_in_place")?.data === null;
  return isBlind && listCovers(type, prior).length > 0
    ? unmountRefusedError("any later step below the mount point")
    : undefined;
}

/** Checks whether this run has unmounted the file system of an object. An ordinary deletion does that before any update. */
export const wasUnmounted = (scope: StepScope, object: Value): boolean =>
  findCoveringKey(
    getHostRecord(scope).instances.flatMap(({ kind, prior, stage }) =>
      stage === "deleted" ? listCovers(kind.type, prior) : [],
    ),
    listClaimsOnHost(scope, object),
  ) !== undefined;

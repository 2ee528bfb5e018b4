/** @module Warns when an object stays on its host, because OpenTofu and Terraform report it as destroyed. */
import {
  declaresAbsence,
  describeObject,
  describeStoredHost,
  grantsAccess,
  isKeptOnRemoval,
  isLocalAccount,
  type PlanRequest,
} from "../../src/core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import type { Decision, KeepOnHostReason } from "../../src/revision/plan-decision.ts";
import { getFields } from "../../src/values/nested-values.ts";

const stepAdvice =
  'To delete it, apply its resource with on_remove = "delete" before you remove it, or delete it on the host. To keep it without this warning, apply on_remove = "keep".';

/** The other reasons are explicit settings, or have a warning for the whole host. */
const explanations: Partial<Record<KeepOnHostReason, string>> = {
  packaged: `A package has claimed the file. ${stepAdvice}`,
  modified: `it has a change on the host that its drift block keeps. ${stepAdvice}`,
  there_before: `Conn3x has no record that it created the object. ${stepAdvice}`,
  default: `it is kept by default. ${stepAdvice}`,
  module_kept:
    'its module has on_remove = "keep", and the module, the step or the host appears to be removed. To delete it, apply the module with on_remove = "delete" before you remove it. If you have only renamed the module, add a moved block.',
  host_replaced:
    "host_id has changed. If the previous machine still exists and you do not need the object, delete it there manually.",
};

/** The number of objects on previous machines that get their own summary. Engines collapse the warnings for the others. */
const maxNamedOnPreviousMachines = 20;

/** Creates a check that reports a removal that leaves access in effect, or that the provider has decided not to carry out. */
export function createKeptObjectCheck(): (request: PlanRequest, decision: Decision) => readonly Diagnostic[] {
  let onPreviousMachines = 0;
  return (request, { keeps }) => {
    const explanation = keeps && explanations[keeps];
    if (explanation === undefined || !needsWarning(request, keeps)) return [];
    const object = describeObject(request.type, request.prior);
    const host = describeStoredHost(request.prior);
    const detail = `${object} is removed from the state but stays on ${host}, because ${explanation}`;
    if (keeps === "host_replaced") {
      onPreviousMachines++;
      if (onPreviousMachines > maxNamedOnPreviousMachines)
        return [
          warningDiagnostic("object-not-deleted", "Further objects stay on a previous machine", detail),
        ];
    }
    return [warningDiagnostic("object-not-deleted", `Object stays on ${host}: ${object}`, detail)];
  };
}

function needsWarning({ type, prior, priorPrivate }: PlanRequest, keeps: Decision["keeps"]): boolean {
  if (!getFields(prior)!.has("on_remove") || declaresAbsence(type, prior)) return false;
  // An account that is kept by default has its own warning if it can still log in, and a group alone gives no access.
  const leavesAccess = grantsAccess(type, prior) && !(keeps === "default" && isLocalAccount(type));
  return leavesAccess || !isKeptOnRemoval(type, prior, priorPrivate);
}

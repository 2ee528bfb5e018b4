/** @module Warns when an object stays on its host, because OpenTofu and Terraform report it as destroyed. */
import {
  declaresAbsence,
  describeObject,
  describeStoredHost,
  grantsAccess,
  isKeptOnRemoval,
  type PlanRequest,
} from "../../src/core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import type { Decision, KeepOnHostReason } from "../../src/revision/plan-decision.ts";
import { getFields } from "../../src/values/nested-values.ts";

const stepAdvice =
  'To delete it, apply its resource with on_remove = "delete" before you remove it. To keep it without this warning, use "keep" instead.';

/** The other reasons are explicit settings, or have a warning for the whole host. */
const explanations: Partial<Record<KeepOnHostReason, string>> = {
  there_before: `Conn3x has no record that it created the object. ${stepAdvice}`,
  default: `it is kept by default. ${stepAdvice}`,
  module_kept:
    'its module has on_remove = "keep", and the module, the step or the host appears to be removed. To delete it, apply the module with on_remove = "delete" before you remove it. If you have only renamed the module, add a moved block.',
  host_replaced:
    "host_id has changed. If the previous machine still exists and you do not need the object, delete it there manually.",
};

/** An account has its own warning if it can still log in, and a group alone gives no access. */
const localAccountTypes = ["conn3x_user", "conn3x_group"];

/** Returns the warning for a removal that leaves access in effect, or that the provider has decided not to carry out. */
export function warnAboutKeptObject(
  { type, prior, priorPrivate }: PlanRequest,
  { keeps }: Decision,
): readonly Diagnostic[] {
  const explanation = keeps && explanations[keeps];
  if (explanation === undefined || !getFields(prior)!.has("on_remove") || declaresAbsence(type, prior))
    return [];
  const leavesAccess = grantsAccess(type, prior) && !localAccountTypes.includes(type);
  const isExplicit = getFields(prior)!.get("on_remove")!.data === "keep";
  if (isExplicit || (!leavesAccess && isKeptOnRemoval(type, prior, priorPrivate))) return [];
  const [object, host] = [describeObject(type, prior), describeStoredHost(prior)];
  const detail = `${object} is removed from the state but stays on ${host}, because ${explanation}`;
  // Engines collapse warnings with equal summaries, which suits the many objects of a replaced machine.
  return [
    keeps === "host_replaced"
      ? warningDiagnostic("object-not-deleted", `Objects stay on the previous machine at ${host}`, detail)
      : warningDiagnostic("object-not-deleted", `Object stays on ${host}: ${object}`, detail),
  ];
}

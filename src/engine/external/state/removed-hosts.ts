/** @module Warns about removed hosts that OpenTofu or Terraform could not read. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { goneHostWarning, isChangeOnGoneHost } from "../../plan/stored/plan-deletions.ts";
import type { Plan, PlannedChange } from "../../plan.ts";

/**
 * Adds a warning for each host that was removed from the configuration and has unread objects to destroy.
 *
 * @param isListed checks whether the host of a change is still in the configuration, so that it is only down
 */
export function warnAboutRemovedHosts(plan: Plan, isListed: (change: PlannedChange) => boolean): Plan {
  if (plan.mode !== "normal") return plan;
  const warnings = new Map<string | undefined, Diagnostic>();
  for (const change of plan.changes) {
    const { host, unread, decision } = change;
    if (isChangeOnGoneHost({ host, unread, decision }) && !isListed(change))
      warnings.set(host, goneHostWarning(change, change.before));
  }
  return { ...plan, diagnostics: [...plan.diagnostics, ...warnings.values()] };
}

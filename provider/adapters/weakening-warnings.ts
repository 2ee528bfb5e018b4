/** @module Warns under plain OpenTofu and Terraform when a planned removal makes a host less secure or revokes access. */
import {
  describeLeftAccess,
  describeObject,
  describeStoredHost,
  describeWeakening,
  leftAccessAdvice,
  type PlannedObjectChange,
  RemainingObjects,
} from "../../src/core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { revokesExistingAccess } from "../../src/revision/plan-decision.ts";

/**
 * Creates a check that reports each lost protection once per host. The provider cannot group the warnings, because it
 * does not know which change is the last. The summaries differ, because engines collapse warnings with equal summaries.
 */
export function createWeakeningCheck(): (change: PlannedObjectChange) => readonly Diagnostic[] {
  const reported = new Set<string>();
  const remaining = new RemainingObjects();
  const listWarnings = (change: PlannedObjectChange) => [
    // The engine's own plan suffices for an object that Conn3x created.
    ...(revokesExistingAccess(change.decision) ? [revocationWarning(change)] : []),
    ...describeLeftAccess(change).map((effect) =>
      warningDiagnostic(
        "account-keeps-access",
        `Removal of ${describeObject(change.type, change.before)} does not revoke access to ${describeStoredHost(change.before)}: ${effect}`,
        leftAccessAdvice,
      ),
    ),
    ...describeWeakening(change, remaining).flatMap((effect) => {
      const loss = `${describeStoredHost(change.before)}: ${effect}`;
      if (reported.has(loss)) return [];
      reported.add(loss);
      return warningDiagnostic(
        "removal-weakens-host",
        `Removal weakens ${loss}`,
        'If you removed the host and it keeps running, set on_host_removed = "forget" in the circuit. If you removed a step, restore it, apply it with on_remove = "keep", and then remove it again.',
      );
    }),
  ];
  return (change) => {
    remaining.add(change);
    return listWarnings(change);
  };
}

const revocationWarning = ({ type, before, decision }: PlannedObjectChange): Diagnostic =>
  warningDiagnostic(
    "access-will-be-revoked",
    `Access will be revoked on ${describeStoredHost(before)}: ${describeObject(type, before)}`,
    [
      ...(decision.revokes === "grants" ? (decision.besides ?? []) : []).map(
        (note) => `The removal ${note}.`,
      ),
      'Removing a step ends the access that it declared, even if that access existed before. To keep it, restore the step and apply it with on_remove = "keep" before you remove it.',
    ].join("\n"),
  );

/**
 * @module Retries, after an apply, the reads that failed during planning. The apply may have removed the cause. For
 * example, database roles become readable once the database server has been started.
 */

import type { ReadResponse } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { displayName } from "../../values/step-name.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { type ApplyOutcome, isComplete } from "../apply-outcome.ts";
import type { Plan, PlannedChange } from "../plan.ts";

/**
 * After an apply, retries the refreshes that failed during planning and adds the results to the outcome. Hosts on which
 * nothing was applied are skipped, to avoid a second timeout on a host that is down. Any drift is only reported,
 * because the user has not approved reverting it.
 *
 * @param read refreshes one instance, or returns undefined if there is no failed read to retry for it
 */
export async function withLateReads(
  outcome: ApplyOutcome,
  { changes }: Plan,
  read: (change: PlannedChange) => Promise<ReadResponse> | undefined,
): Promise<ApplyOutcome> {
  const unread = changes.filter(({ unreached, decision }) => unreached && decision.action === "none");
  if (unread.length === 0 || !isComplete(outcome)) return outcome;
  const changedHosts = new Set(
    changes.filter(({ decision }) => decision.action !== "none").map(({ host }) => host),
  );
  const retried = unread.filter(({ host }) => changedHosts.has(host));
  const responses = await Promise.all(retried.map(read));
  const confirmed = new Set<string>();
  const diagnostics = [...outcome.diagnostics];
  for (const [i, change] of retried.entries()) {
    const { address, before } = change;
    const response = responses[i];
    if (response === undefined || response.unread) continue;
    if (valuesEqual(response.state, unmarkDeep(before).value)) confirmed.add(address);
    else diagnostics.push(lateDriftWarning(displayName(change)));
  }
  return { ...outcome, confirmed, diagnostics };
}

const lateDriftWarning = (name: string): Diagnostic =>
  warningDiagnostic(
    "drift-detected-at-apply",
    "Drift detected during apply",
    `${name} has changed on the host. The plan did not show this drift because the object was unreadable during planning and could only be read after the apply. Apply again to revert the drift.`,
  );

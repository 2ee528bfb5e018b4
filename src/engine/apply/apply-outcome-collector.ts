/** @module Collects the counts, failures and diagnostics of an apply. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ApplyOutcome, FailedInstance } from "../apply-outcome.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

type CountCategory = "created" | "updated" | "deleted" | "kept" | "imported";

/** One contribution to the outcome of an apply, as plain data. */
export type OutcomeLogEntry =
  | { readonly kind: "count"; readonly category: CountCategory }
  | { readonly kind: "old_object_deleted" | "replacement" | "skip"; readonly address: string }
  | { readonly kind: "failure"; readonly instance: FailedInstance }
  | { readonly kind: "diagnostic"; readonly diagnostic: Diagnostic };

export class ApplyOutcomeCollector {
  /** Everything that has been recorded, in order. The logs of several collectors can be concatenated. */
  readonly log: OutcomeLogEntry[] = [];

  count(category: CountCategory): void {
    this.log.push({ kind: "count", category });
  }

  /** Records that the old object of a replacement has been deleted from its host. */
  recordOldObjectDeleted({ subject: { address } }: PlannedInstance): void {
    this.log.push({ kind: "old_object_deleted", address });
  }

  recordReplacement({ subject: { address } }: PlannedInstance): void {
    this.log.push({ kind: "replacement", address });
  }

  recordFailure({ subject: { address, host, member } }: PlannedInstance, reason: string): void {
    this.log.push({ kind: "failure", instance: { address, host, member, reason } });
  }

  recordSkip({ subject: { address } }: PlannedInstance): void {
    this.log.push({ kind: "skip", address });
  }

  reportAll(diagnostics: readonly Diagnostic[]): void {
    for (const diagnostic of diagnostics) this.log.push({ kind: "diagnostic", diagnostic });
  }

  outcome(outputs: ApplyOutcome["outputs"]): ApplyOutcome {
    return summarizeOutcome(this.log, outputs);
  }
}

/** Adds up the log of an apply. */
export function summarizeOutcome(
  log: readonly OutcomeLogEntry[],
  outputs: ApplyOutcome["outputs"],
): ApplyOutcome {
  const counts = { created: 0, updated: 0, replaced: 0, deleted: 0, kept: 0, imported: 0 };
  /** The addresses of replacements whose old object has been deleted but whose new object has not been created. */
  const halves = new Set<string>();
  const failed: FailedInstance[] = [];
  const notDone: string[] = [];
  const diagnostics: Diagnostic[] = [];
  for (const entry of log) {
    if (entry.kind === "count") counts[entry.category]++;
    else if (entry.kind === "failure") failed.push(entry.instance);
    else if (entry.kind === "diagnostic") diagnostics.push(entry.diagnostic);
    else if (entry.kind === "skip") notDone.push(entry.address);
    else if (entry.kind === "old_object_deleted") halves.add(entry.address);
    else {
      counts.replaced++;
      halves.delete(entry.address);
    }
  }
  return { ...counts, deleted: counts.deleted + halves.size, failed, notDone, outputs, diagnostics };
}

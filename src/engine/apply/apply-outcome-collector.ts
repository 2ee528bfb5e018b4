/** @module Collects the counts, failures and diagnostics of an apply. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ApplyOutcome, FailedInstance } from "../apply-outcome.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

export class ApplyOutcomeCollector {
  readonly #counts = { created: 0, updated: 0, replaced: 0, deleted: 0, kept: 0, imported: 0 };
  /** The addresses of replacements whose old object has been deleted but whose new object has not been created. */
  readonly #halves = new Set<string>();
  readonly #failed: FailedInstance[] = [];
  readonly #notDone: string[] = [];
  readonly #diagnostics: Diagnostic[] = [];

  count(category: "created" | "updated" | "deleted" | "kept" | "imported"): void {
    this.#counts[category]++;
  }

  /** Records that the old object of a replacement has been deleted from its host. */
  recordOldObjectDeleted({ subject: { address } }: PlannedInstance): void {
    this.#halves.add(address);
  }

  recordReplacement({ subject: { address } }: PlannedInstance): void {
    this.#counts.replaced++;
    this.#halves.delete(address);
  }

  recordFailure({ subject: { address, host, member } }: PlannedInstance, reason: string): void {
    this.#failed.push({ address, host, member, reason });
  }

  recordSkip({ subject: { address } }: PlannedInstance): void {
    this.#notDone.push(address);
  }

  reportAll(diagnostics: readonly Diagnostic[]): void {
    this.#diagnostics.push(...diagnostics);
  }

  outcome(outputs: ApplyOutcome["outputs"]): ApplyOutcome {
    return {
      ...this.#counts,
      deleted: this.#counts.deleted + this.#halves.size,
      failed: this.#failed,
      notDone: this.#notDone,
      outputs,
      diagnostics: this.#diagnostics,
    };
  }
}

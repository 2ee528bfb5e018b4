/**
 * @module Tracks changes that were applied to hosts but could not be saved to the journal or the state. The next run
 * cannot detect them, so they are reported to the user.
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { maskIfSecret } from "../../../values/secrets/secret-registry.ts";
import { displayName } from "../../../values/step-name.ts";
import { subjectFromAddress } from "../../step-address.ts";
import type { StateInstance } from "../state.ts";
import type { StateBackend } from "../state-backend.ts";

export interface UnrecordedChange {
  /** The address of the instance. */
  readonly address: string;
  /** The instance after the change, or its last version if it was removed. */
  readonly instance: StateInstance | undefined;
  readonly action: "applied" | "removed";
  /** Returns the journal line for the change. */
  readonly line: () => string;
}

export class UnrecordedChanges {
  readonly #changes = new Map<string, UnrecordedChange>();

  /** Adds a change that could not be written to the journal. */
  note(change: UnrecordedChange): void {
    this.#changes.set(change.address, change);
  }

  /** Stops tracking an instance's unsaved change, because a later change to that instance was saved to the journal. */
  settle(address: string): void {
    this.#changes.delete(address);
  }

  /** Forgets the unsaved changes. Call it after a successful state write, which includes all of them. */
  clear(): void {
    this.#changes.clear();
  }

  /**
   * Tries again to write each change to the journal, in case disk space has been freed.
   *
   * @param append writes one line, and throws if the write fails
   */
  retry(append: (line: string) => void): void {
    for (const [address, { line }] of this.#changes) {
      try {
        append(line());
        this.#changes.delete(address);
      } catch {
        // The change stays in the list and is reported at the end of the run.
      }
    }
  }

  /** Returns an error that lists the unrecorded changes, or undefined if all changes were recorded. */
  problem({ name, journal }: Pick<StateBackend, "name" | "journal">): Diagnostic | undefined {
    const all = [...this.#changes.values()];
    if (all.length === 0) return undefined;
    const lines = all.map(
      ({ address, instance, action }) =>
        `    ${displayName(subjectFromAddress(address))}${formatHostSuffix(instance)}: ${action}`,
    );
    return errorDiagnostic(
      "changes-not-recorded",
      "Failed to record applied changes",
      `Neither ${name} nor ${journal.name} could be written. The next run will repeat the following changes, including commands:\n${lines.join("\n")}\nFree up disk space first. Files, packages and services that are already up to date will not be changed again. If a command must not run twice, add a condition to its step or remove the step before the next apply.`,
    );
  }
}

/** Returns the instance's SSH address as a suffix such as ` (192.0.2.5)`, or an empty string if it has no address. */
function formatHostSuffix(instance: StateInstance | undefined): string {
  const { ssh } = JSON.parse(instance?.attributes ?? "{}") as Record<string, { address?: unknown } | null>;
  return typeof ssh?.address === "string" ? ` (${maskIfSecret(ssh.address)})` : "";
}

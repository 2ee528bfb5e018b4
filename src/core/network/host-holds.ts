/** @module Describes a run's records about the rollback timers of network and firewall files (rule C27). */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { PendingChange } from "../../host/shell/unconfirmed-change.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { NetworkService } from "../../resources/framework/network-services.ts";

/** The timer of some changed files. `src/host/shell/network-hold.ts` describes its part on the host. */
export interface FileHold {
  /** A session that runs as root. */
  readonly session: ReadOnlySession;
  readonly pending: PendingChange;
  readonly services: readonly NetworkService[];
  /** Checks whether the handler that keeps the files has ended the hold. */
  readonly isOver: () => boolean;
  readonly stopRenewing: () => undefined;
}

/** The holds of one host: one for each handler that keeps such files, and one for all other files. */
export interface HostHolds {
  readonly byDirectory: Map<string, FileHold>;
  /** The changed files. */
  readonly paths: Set<string>;
  /** Settles when the run has taken over the hold of a killed run. It is set too once the run has its own hold. */
  adoption?: Promise<void>;
  snapshotCount: number;
  /** The number of running login tests. They restart the countdowns themselves, and only if they succeed. */
  testCount: number;
  /** Whether a step has loaded the files that no handler keeps, and a login has succeeded afterwards. */
  isLoaded: boolean;
  /** The time, as by `Date.now`, by which the network manager has reacted to the last command. */
  settledAt: number;
  hasFailedStep: boolean;
  /** The `new_address` of a changed file. */
  newAddress?: string | undefined;
  /** The error with which the host has rolled the files back. */
  lockout?: Diagnostic;
}

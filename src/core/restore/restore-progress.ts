/** @module Describes the part of a handler's restore records that one provider can pass to another. */

/** The events of a run that concern one handler, as plain data. */
export interface RestoreProgress {
  /** The marker names of the steps that have saved files. */
  readonly savedSteps: Set<string>;
  /** The address of the instance behind each of those names, if the engine reveals it. */
  readonly addresses: Map<string, string>;
  /** The changes that the handler cannot restore, as they appear in its error. */
  readonly unrestorable: string[];
  /** Set once this run has saved a file: `first` unless an earlier run has left new files, which the service may have loaded. */
  saving?: "first" | "continued";
  /** Whether an earlier handler of the service has passed on its old versions. */
  hasInheritedFiles?: boolean;
  /** Whether this run has recorded a migration in the handler's directory. */
  hasMigrationRecord?: boolean;
  /** The hashes of the network services whose files this run has saved or adopted. */
  networkServices?: readonly string[];
  hasRepeatedRemovals?: boolean;
  hasRemovedEdits?: boolean;
  /**
   * - `started`: the action has begun.
   * - `finished`: the handler has succeeded, was skipped or is deleted.
   * - `restored`, `kept`: a failure has been handled.
   */
  outcome?: "started" | "finished" | "restored" | "kept";
}

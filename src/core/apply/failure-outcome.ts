/** @module Decides what the state records about a step whose create or update has failed (rules C5 and X7). */

export type FailureOutcome =
  /** The state stays as it was. */
  | "unchanged"
  /** The prior object stays, and the next apply notifies the handlers even if it finds the host up to date. */
  | "unsettled"
  /** No new object is stored, and the next apply reads the host and continues as it would after a kill. */
  | "resumable"
  /** The incomplete object is stored, so that it can be replaced or destroyed. */
  | "partial"
  /** The same as `partial`, but no later apply will write the ignored settings. The error must say so. */
  | "partial_without_ignored";

export interface FailedStep {
  /**
   * The change that the step attempted. `adopt` starts to manage an object that may have existed before. The last three
   * create the object: for a new instance, for one whose `when` has become true, and for one on a new machine.
   */
  readonly attempt: "update" | "adopt" | "create" | "enable" | "move";
  /** Whether the attempt may have left something on the host that the next apply must account for. */
  readonly hasEffect: boolean;
  /** Whether the result is unknown, because the connection was lost or the object cannot be read again. */
  readonly isUnknown: boolean;
  /** Whether the kind has an object that can be read, unlike a command. */
  readonly isObservable: boolean;
  /** See `resumesFailedCreate`. */
  readonly resumes: boolean;
  /** Whether the step has ignored settings, which only the creation of its object writes (rule D2). */
  readonly hasIgnored: boolean;
  /** Whether a replacement would leave the object on the host, and therefore adopt it. */
  readonly isKept: boolean;
  /** Whether the engine remembers a create that has stored no object. */
  readonly hasJournal: boolean;
}

/** The first matching row applies. */
const decisionTable: readonly (readonly [Partial<FailedStep>, FailureOutcome])[] = [
  [{ hasEffect: false }, "unchanged"],
  // The step may have finished, so a replacement could delete an object that is already in use.
  [{ isUnknown: true, attempt: "create" }, "resumable"],
  [{ isUnknown: true, attempt: "update" }, "resumable"],
  // An existing instance is never tainted, and the next refresh reads its object. A command would count as done.
  [{ isUnknown: true, isObservable: false }, "resumable"],
  [{ attempt: "update" }, "unsettled"],
  // A stored object would be tainted, and an object that Conn3x did not create must not be replaced.
  [{ attempt: "adopt" }, "resumable"],
  [{ attempt: "create", resumes: true }, "resumable"],
  [{ attempt: "enable", resumes: true }, "resumable"],
  [{ hasIgnored: false }, "partial"],
  // Only a new instance is tainted. Its replacement creates the object again, with the ignored settings.
  [{ attempt: "create", isKept: false }, "partial"],
  [{ attempt: "create", hasJournal: true }, "resumable"],
  [{}, "partial_without_ignored"],
];

/** Returns the outcome of a failed step. */
export const decideFailureOutcome = (step: FailedStep): FailureOutcome =>
  decisionTable.find(([row]) =>
    Object.entries(row).every(([name, value]) => step[name as keyof FailedStep] === value),
  )![1];

/** @module Defines the findings that the passes of a plan attach to a decision. Only `decideHandlerRun` ranks them. */

/** A reason why a notified handler has nothing to do. */
export interface RunObstacle {
  /**
   * - `unmet_need`: the host or the configuration lacks something that the handler needs, such as a running unit (rule C20).
   * - `image`: the host is an image, which has no running system. This also applies to some steps (rule D7).
   * - `inherited`: another handler with the same action has already run for all of the steps (rule C21).
   * - `restored`: the steps return to files that the service already runs with (rule C24).
   * - `missed_removal`: the handler cannot have a final run (rule C22).
   */
  readonly cause: "unmet_need" | "image" | "inherited" | "restored" | "missed_removal";
  /** A clause that can follow "because" or "if". */
  readonly reason: string;
  /** If it is false, the apply reads the host, and runs the handler unless the reason holds. That applies to a need with a `check`. */
  readonly isCertain: boolean;
  /** The position of an unmet need in the result of the kind's `needs` hook. */
  readonly need?: number;
}

/** The findings about a handler that its action does not convey. */
export interface RunEvidence {
  /**
   * A cause for running although the instance is only updated, or is created as skipped.
   *
   * - `lost_step`: its last step no longer notifies it, so a replacement would be skipped. The same applies if an external
   *   engine disables a step (rule L5). With other steps left, the changed triggers replace the handler as usual.
   * - `requested`: `-replace` names a handler that no step notifies.
   */
  readonly cause?: "lost_step" | "requested" | undefined;
  /**
   * Set if the plan deletes the object of a notifying step while the handler is deleted or left without steps (rule C22).
   * A handler whose steps keep their objects does not count.
   */
  readonly isFinal?: true;
  readonly obstacle?: RunObstacle;
  /** See {@link PlannedFinalRun.awaited}. Only the plans of external engines have it. */
  readonly awaited?: readonly string[];
}

/** The findings of a plan about a handler that an external engine deletes before its steps (rule C22). */
export interface PlannedFinalRun {
  /** The revision of the handler. */
  readonly handler: string;
  readonly runs: boolean;
  /** The revisions of the steps whose changes precede the run. Several findings for one handler add up. */
  readonly awaited: readonly string[];
  /** The number of instances that had been planned before. The finding with the highest one decides on `runs`. */
  readonly position: number;
}

/** Returns a decision with additional findings. */
export const withRunEvidence = <D extends { readonly runEvidence?: RunEvidence | undefined }>(
  decision: D,
  found: RunEvidence,
): D => ({ ...decision, runEvidence: { ...decision.runEvidence, ...found } });

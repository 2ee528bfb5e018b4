/** @module Defines the form in which every engine passes a planned instance to the rules for configured hosts (rule C18). */

import type { PlannedChange } from "../../plan.ts";

/** The parts of a planned change that the rules depend on. */
export interface OnboardingInput
  extends Pick<
    PlannedChange,
    "address" | "type" | "circuit" | "member" | "host" | "role" | "isShared" | "decision" | "before" | "after"
  > {
  readonly resource: string;
  /** Whether an earlier apply began to create the instance. */
  readonly isInterrupted?: boolean;
  /** Whether `-replace` names the instance. */
  readonly isRequested?: boolean;
  /** Set for an instance of another shard. Its decision lacks the content that was found on the host. */
  readonly isForeign?: true;
  /** The hosts that notify a shared handler. The default is all hosts. */
  readonly origins?: readonly string[] | undefined;
}

/** Returns a string that is equal for the instances of one circuit on one host. */
export const getLocation = ({ circuit, host }: OnboardingInput): string => JSON.stringify([circuit, host]);

/** Checks whether neither the state nor its journal has the instance. */
export const isNew = ({ decision: { action, reasons }, isInterrupted }: OnboardingInput): boolean =>
  action === "create" && !isInterrupted && !reasons.some(({ kind }) => kind === "gone");

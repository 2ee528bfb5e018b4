/** @module Describes how a run with `-adopt` treats an instance (rule C18). */

/** The reason why `-adopt` does not record a handler or a command. */
export interface OnboardingObstacle {
  /**
   * - `changes`: the step changes the host, or runs.
   * - `uncertain`: only the apply can determine whether the step changes the host.
   * - `elsewhere`: the same as `uncertain`, for a step on another host or in another circuit.
   * - `applied`: an earlier apply has handled the step, and may have left the handler or command pending.
   * - `output_used`: an expression needs a result of the step, such as `stdout`.
   * - `guard`: the step's `creates` or `unless` does not show that its work is done.
   * - `no_evidence`: no step shows that the host has been configured.
   * - `requested`: `-replace` names the command.
   */
  readonly kind:
    | "changes"
    | "uncertain"
    | "elsewhere"
    | "applied"
    | "output_used"
    | "guard"
    | "no_evidence"
    | "requested";
  /** The address of the step, unless it is the handler or command itself. */
  readonly address?: string;
}

export type OnboardingDecision =
  /** The instance is applied as usual. It notifies no handler if it performs no operation. */
  | { readonly outcome: "unchanged" }
  /** The step is up to date, and recorded commands rely on that. The apply fails instead of changing the host. */
  | { readonly outcome: "required" }
  /** The instance is a command that one of its run conditions skips. It is applied like an `unchanged` one. */
  | { readonly outcome: "guarded" }
  /** The handler or command is recorded without running. It still runs if a step in `unless` makes a change. */
  | { readonly outcome: "recorded"; readonly unless?: readonly string[] }
  /** The command runs only to supply its output. It notifies no handler, unless a step in `unless` makes a change. */
  | { readonly outcome: "output_only"; readonly unless?: readonly string[] }
  | { readonly outcome: "runs"; readonly obstacle: OnboardingObstacle };

/** Checks whether `-adopt` plans to add a handler or a command to the state without running it. */
export const isRecordedWithoutRunning = ({
  onboarding,
}: {
  readonly onboarding?: OnboardingDecision;
}): boolean => onboarding?.outcome === "recorded" || onboarding?.outcome === "guarded";

/**
 * Returns the decision to send to the provider. A command runs after all if an uncertain step has made a change. For
 * a handler, the provider finds that out from the triggers.
 *
 * @param wasOnboarded checks whether the apply has given an instance an onboarded revision
 */
export function confirmOutcome<D extends { readonly onboarding?: OnboardingDecision }>(
  decision: D,
  isHandler: boolean,
  wasOnboarded: (address: string) => boolean,
): D {
  const { onboarding } = decision;
  if (isHandler || onboarding === undefined || !("unless" in onboarding)) return decision;
  const address = onboarding.unless?.find((step) => !wasOnboarded(step));
  if (address === undefined) return decision;
  const refuted: OnboardingDecision = { outcome: "runs", obstacle: { kind: "changes", address } };
  return { ...decision, onboarding: refuted };
}

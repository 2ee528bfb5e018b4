/** @module The `removal` hooks of a step definition, and the input of its `delete` hook. */

import type { ReturnedValues, ValidateRequest } from "./common-definition.ts";
import type { HostCheck } from "./host-check.ts";
import type { FactsRequest, IsSetAccessor } from "./object-request.ts";
import type { Ownership } from "./ownership.ts";
import type { PlanContext, PlannedClaims, PlannedRemovals } from "./plan-context.ts";
import type { Planned, Stored } from "./typed-settings.ts";

/** The input of {@link StepDefinition.delete}. */
export interface DeleteRequest<S, F> extends FactsRequest<F>, IsSetAccessor<S> {
  /** The object as it was last applied. */
  readonly prior: Stored<S>;
  /** Which keys Conn3x created, such as the file that holds a line, and which ones other steps still need. */
  readonly ownership: Ownership;
  /** The objects that other steps plan to remove from the same host. */
  readonly removals: PlannedRemovals | undefined;
}

/**
 * Declares which changes permanently delete data, such as dropping a database. Every plan output format highlights
 * these changes.
 */
export interface DataLossHooks<S, F> {
  /**
   * The location of the data, which completes the phrase "all data in", such as `the database`. It must not contain a
   * setting's value.
   */
  readonly location: string;
  /** Returns whether destroying this resource causes data loss. Default: true. */
  readonly onDelete?: (request: { readonly prior: Stored<S> }) => boolean;
  /**
   * Returns whether creating or updating the object deletes data, as `state = "absent"` does. Default: false.
   *
   * @param request.facts undefined if the plan could not read the object
   */
  readonly onApply?: (request: ValidateRequest<S> & { readonly facts: F | undefined }) => boolean;
}

/** The hooks that apply when a step is removed from the configuration. */
export interface RemovalHooks<S, F, N extends string = never> {
  /**
   * Returns the settings that represent a deletion, such as `state = "absent"`. The plan runs its checks with these
   * settings.
   */
  readonly asSettings?: (request: Pick<DeleteRequest<S, F>, "prior" | "ownership">) => ReturnedValues<S, N>;
  /**
   * If the planned removals block the login, returns the claim keys of the planned objects that admit it again (rule X7), and
   * otherwise undefined. `delete` receives them as `removals.shown`, and must create them first. It requires `asSettings`.
   * @internal
   */
  readonly findSuccessors?: (
    facts: F,
    run: Pick<PlanContext, "login" | "plannedClaims">,
  ) => readonly string[] | undefined;
  /**
   * Returns a check for anything that the deletion would leave behind, such as a running unit whose file is deleted.
   */
  readonly checkLeftovers?: (request: { readonly prior: Stored<S> }) => HostCheck | undefined;
  /**
   * Returns the plan lines that state which content a deletion keeps or loses, such as `keeps /srv/a, because it was
   * modified on the host`. The plan shows them as side effects. The host is read with the purpose `plan_removal`.
   */
  readonly describe?: (
    request: Pick<DeleteRequest<S, F>, "prior" | "facts" | "ownership">,
  ) => readonly string[];
  /**
   * If true, the plan calls `delete` without running the operations. A removal without operations is then shown as a
   * change of the state only, and a refusal fails the plan. The host is read with the purpose `plan_removal`. Default: false.
   */
  readonly forecast?: boolean;
  /** Declares when deleting the object loses data. Set it for objects such as databases and volumes. */
  readonly dataLoss?: DataLossHooks<S, F>;
  /**
   * Returns the ways in which deleting the object makes its host less secure, each as a sentence such as `Password
   * logins may be accepted again.` Plans group them into one warning. A sentence must not contain a setting's value.
   */
  readonly weakens?: (request: {
    readonly prior: Stored<S>;
    /** Returns the settings of the kind's other steps that stay on the host. */
    readonly listRemaining: () => readonly Planned<S>[];
  }) => readonly string[];
  /**
   * Returns whether the step grants access that its removal must end (rule G4). The removal then calls `delete` even if the
   * object was adopted or is kept by default, unless `Ownership.keepsAccess` is set. For an object that is kept by default,
   * `delete` must only end the access unless `on_remove` is `delete`. Without this hook, the core revokes the keys and rules
   * that the step's claims declare in a file.
   * @internal
   */
  readonly revokes?: (request: Pick<DeleteRequest<S, F>, "prior" | "ownership">) => boolean;
  /**
   * Like {@link weakens}, for the access that an account still gives after a removal that keeps it by default. The host is
   * read with the purpose `plan_removal`.
   */
  readonly leavesAccess?: (
    request: Pick<DeleteRequest<S, F>, "prior" | "facts" | "ownership"> & {
      readonly loginUser: string | undefined;
      readonly plannedClaims?: PlannedClaims | undefined;
    },
  ) => readonly string[];
}

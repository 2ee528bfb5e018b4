import type { Claim } from "../../model/claim.ts";
import type { CommonDefinition, ValidateRequest } from "./common-definition.ts";
import type { DisplayHooks } from "./display-hooks.ts";
import type { HostCheck } from "./host-check.ts";
import type { IsSetAccessor } from "./object-request.ts";
import type { Operation } from "./operation.ts";
import type { ModifyRequest, PlanHooks } from "./plan-hooks.ts";
import type { ServiceRestart, ServiceStart } from "./service-restart.ts";
import type { SettingName, Settings } from "./typed-settings.ts";

/** The input of {@link ActionDefinition.run}. */
export interface RunRequest<S> extends IsSetAccessor<S> {
  readonly settings: Settings<S>;
  /**
   * Set if a step has just started the service and the host has not changed since then. In that case, the handler can
   * skip the restart.
   */
  readonly started: ServiceStart | undefined;
  /** Whether a failure of the handler restores files. Its success then discards the old files, so it must not be premature. */
  readonly restoresFiles?: boolean;
  /** Selects a restart or a reload regardless of the settings. It applies only to a kind with `restarts`. */
  readonly isRestart?: boolean | undefined;
}

/**
 * Defines a handler type, such as a service restart. A handler runs when its triggers change and has no state to
 * refresh from the host (rules C9, C10).
 */
export interface ActionDefinition<S> extends CommonDefinition<S> {
  /** The settings that the computed `id` is built from, and the function that formats it. */
  readonly id: {
    readonly from: readonly SettingName<NoInfer<S>>[];
    readonly format: (request: Pick<RunRequest<NoInfer<S>>, "settings">) => string;
  };
  readonly plan: {
    /**
     * Adjusts the plan to control when the handler runs again. Most handlers use `runAgainOnTriggers`, which reruns
     * them when a trigger changes.
     */
    readonly modify: (request: ModifyRequest<NoInfer<S>>) => void;
    /**
     * Chooses the planned change, such as update or replace, for a handler that is already in the state. Replacing a
     * handler runs it again.
     */
    readonly decide?: NonNullable<PlanHooks<NoInfer<S>, never, never>["decide"]>;
    /**
     * Returns a plan-time check for the handler, such as verifying that its service exists. Returns undefined if there
     * is nothing to check yet.
     */
    readonly check?: (request: ValidateRequest<NoInfer<S>>) => HostCheck | undefined;
  };
  /** Returns the operations to run on the host when the handler is triggered. */
  readonly run: (request: RunRequest<NoInfer<S>>) => readonly Operation[];
  /**
   * Splits the operations of {@link run} into those that make the change and those that only monitor the result. The
   * next handler does not wait for the monitoring. Returns undefined if the operations cannot be split.
   * @internal
   */
  readonly runInParts?: (
    request: RunRequest<NoInfer<S>>,
  ) => Readonly<Record<"run" | "watch", readonly Operation[]>> | undefined;
  /**
   * Returns the service that the handler restarts or reloads, so that redundant restarts can be skipped. Define it only
   * if the handler has no other effect.
   * @internal
   */
  readonly restarts?: (request: Pick<RunRequest<NoInfer<S>>, "settings">) => ServiceRestart;
  /**
   * Returns the operations that check whether an action that has timed out can be repeated. If it cannot, the last one
   * gives the reason with `reportSkipped`.
   * @internal
   */
  readonly checkBusy?: (request: RunRequest<NoInfer<S>>) => readonly Operation[];
  /** Returns the conditions without which the handler is skipped and counts as done (rule C20). */
  readonly needs?: (request: ValidateRequest<NoInfer<S>>) => readonly HandlerNeed[];
  /**
   * Returns the condition under which the handler runs for a removal although it is deleted or disabled itself (rule
   * C22). It does not run if the last step with one of the claims is removed, or if the check reports a problem.
   * @internal
   */
  readonly finalRun?: (request: ValidateRequest<NoInfer<S>>) => HandlerNeed | undefined;
  /**
   * For a kind without `finalRun`, returns a key that is equal for handlers with the same effect. The plan then reports a
   * removal that the handler misses (rule C22). Messages never show the key.
   * @internal
   */
  readonly effectKey?: (request: Pick<RunRequest<NoInfer<S>>, "settings">) => string;
  readonly display?: DisplayHooks<NoInfer<S>>;
}

/** A condition for running a handler. It is unmet if a step sets another value than one of the claims needs. */
export interface HandlerNeed {
  readonly claims: readonly Claim[];
  /** Describes the unmet need in a clause that can follow "because" or "if". It must not quote a setting's value. */
  readonly reason: string;
  /**
   * Set it if the handler needs an object to exist. If only disabled or removed steps claim the keys, the apply runs this
   * check, and skips the handler if it reports a problem.
   */
  readonly check?: HostCheck;
}

/** @module The `plan` hooks of a step definition, which modify and check a planned change. */

import type { Key } from "../../model/key.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { ChangeAction, ContentChange } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import type { Problems, ReturnedValues } from "./common-definition.ts";
import type { HostCheck } from "./host-check.ts";
import type { LocalFiles } from "./local-file.ts";
import type { LocalTree } from "./local-tree.ts";
import type { FactsRequest, IsIgnoredAccessor, IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { PlanContext, PlannedClaims, PlannedRemovals, SideEffects } from "./plan-context.ts";
import type { EditedFiles } from "./text/file-diffs.ts";
import type { Planned, Settings, Stored } from "./typed-settings.ts";

/** The part of a hook's input that contains the planned settings. */
export interface PlanRequest<S> extends IsSetAccessor<S> {
  readonly planned: Planned<S>;
  /** The planned object, or undefined while a configured value is unknown. Unknown computed attributes are null. */
  readonly known: Settings<S> | undefined;
  /** Whether the step's `when` condition is unknown, which means that the step may be skipped. */
  readonly mayBeSkipped: boolean;
}

/** The input of {@link PlanHooks.check}. */
export interface CheckRequest<S, F> extends PlanRequest<S>, FactsRequest<F>, IsIgnoredAccessor<S> {
  /** The object from the state, or undefined if it is being created. */
  readonly prior: Stored<S> | undefined;
  /**
   * Information about the rest of the run, such as the SSH connection settings and the changes that other steps plan on
   * the host.
   */
  readonly context: PlanContext | undefined;
  /** True if the `preconditions` hook passed. */
  readonly meetsPreconditions: boolean;
}

/** The diff between the prior state and the planned state. Defaults are not applied to its values. */
export type SettingsDiff<S> = ResourceDiff<S>;

/** The input of {@link PlanHooks.modify}. */
export interface ModifyRequest<S> {
  readonly diff: SettingsDiff<S>;
  /** The files on the controller that are referenced by settings with the `localFile` option. */
  readonly localFiles: LocalFiles;
  /** The contents of the directory in the setting with the `localDirectory` option. */
  readonly localTree: LocalTree | undefined;
}

/** The input of {@link PlanHooks.decide}. */
export interface DecideRequest<S> extends ChangeContext {
  /** The object as it was last applied, without drift. */
  readonly lastApplied: Stored<S>;
  /** The planned object. Each unknown value is replaced by the last applied value. */
  readonly planned: Stored<S>;
  /**
   * The action that Conn3x would plan without this hook. Unlike `lastApplied` and `planned`, it takes drift into
   * account.
   */
  readonly proposed: ChangeAction;
}

/** Hooks that run during a plan. */
export interface PlanHooks<S, F, A, N extends string = never> {
  /**
   * Modifies the plan by setting computed attributes, forcing a replacement or rejecting a change. It cannot access the
   * host, and is not called for deletions.
   */
  readonly modify?: (request: ModifyRequest<S>) => void;
  /**
   * Returns the action for an existing object: `none`, `update` or `replace`. It runs after {@link modify}, unless a replacement
   * is already required. While an edited value is unknown, `none` is planned as an update. Default: the proposed action.
   */
  readonly decide?: (request: DecideRequest<S>) => ChangeAction;
  /**
   * Returns warnings, and errors that only a plan reports. If the run changes other objects on the host, an earlier
   * step may resolve an error, so the error is dropped unless it is marked with `markPersistent` or `markBlocking`. The
   * same rule applies to `preconditions`.
   *
   * A kind without checks or side effects is not read again to plan an update. Define a check, even an empty one, to
   * have the plan report a failed read or a refused operation.
   */
  readonly check?: (request: CheckRequest<S, F | A>) => Problems;
  /**
   * Returns a check that reads other objects, after the step's own object has been read. For a removal, it receives the
   * result of `removal.asSettings` and no `prior`.
   * @internal
   */
  readonly checkRelated?: (
    request: Pick<CheckRequest<S, F>, "planned" | "facts" | "prior">,
  ) => HostCheck | undefined;
  /**
   * Returns the side effects to show in the plan, such as other packages that an installation removes. Return empty
   * lists if there are none.
   */
  readonly sideEffects?: (
    request: PlanRequest<S> &
      Pick<ChangeContext, "changes"> &
      Partial<Pick<CheckRequest<S, F>, "prior">> & {
        readonly facts: F;
        readonly removals: PlannedRemovals;
        readonly localFiles?: LocalFiles | undefined;
      },
  ) => (Omit<SideEffects, "removes"> & Partial<SideEffects>) | undefined;
  /** Returns changed content that no setting stores, for the diff. `wasCopied` is true if the old one came from a local file. */
  readonly contents?: (
    request: PlanRequest<S> & { readonly facts: F; readonly localFiles: LocalFiles },
    wasCopied: boolean,
  ) => ContentChange | undefined;
  /**
   * Returns the current content of the files that the step edits, by path. The plan then calls `apply` or `delete`
   * without running the operations, and shows the lines that they would change in these files.
   */
  readonly editedFiles?: (request: ObjectRequest<S> & { readonly facts: F }) => EditedFiles;
  /**
   * Returns the computed attributes of a new object that can already be determined from the facts. It is also called
   * for an update in which a `pinned` attribute is unknown.
   *
   * @param request.facts undefined if the object is absent or unreadable
   * @param request.plannedClaims see {@link PlannedClaims}
   */
  readonly predict?: (
    request: PlanRequest<S> & {
      readonly facts: F | undefined;
      readonly plannedClaims?: PlannedClaims | undefined;
    },
  ) => ReturnedValues<S, N>;
  /**
   * Returns the keys whose content decides the `pinned` attributes, such as the sources of an upgrade. If an earlier step
   * writes at or below one of them, a stored step is planned again like one whose last apply did not finish.
   */
  readonly choosesFrom?: (request: ObjectRequest<S>) => readonly Key[];
}

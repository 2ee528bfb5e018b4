/**
 * @module Defines the types that describe the planned action for a resource instance and the reasons for it. They are
 * used for planning, for the JSON plan and for the terminal output.
 */

import type { Key } from "../model/key.ts";
import type { Reach } from "../model/transition.ts";
import type { MachineKey } from "../values/host-identifiers.ts";
import type { Path } from "../values/path.ts";
import type { Value } from "../values/value.ts";
import type { FileDiff } from "./file-diff.ts";
import type { Forecast } from "./forecast.ts";
import type { RunEvidence } from "./handlers/run-evidence.ts";
import type { OnboardingDecision } from "./onboarding-decision.ts";

/**
 * A difference in one setting. Lists are compared by position and maps by key. An added or removed element is a single
 * change in which `before` or `after` is undefined.
 */
export interface PropertyChange {
  readonly path: Path;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

/** A direct dependency that is updated or replaced in the same plan as the resource that depends on it. */
export interface DependencyChange {
  /** The address of the dependency, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly action: "update" | "replace";
}

/**
 * The result of a resource type's `changed` hook: whether to leave, update or replace an existing resource (rule X1).
 */
export type ChangeAction = "none" | "update" | "replace";

export type InstancePlanAction = "none" | "create" | "update" | "replace" | "delete";

export type ChangeReasonKind =
  /** The instance is not in the state yet. */
  | "create"
  /** The configuration was edited. */
  | "config"
  /** Only generated settings change, and only in the state (rule D8). Only `listUserReasons` returns it. */
  | "bookkeeping"
  /** The resource was changed on the host since the last apply, and the change will be reverted. */
  | "drift"
  /** The resource is in the state but no longer exists on the host. */
  | "gone"
  | "dependency_updated"
  | "dependency_replaced"
  /** A value in the resource's `triggers` has changed or will change during the apply. */
  | "triggers"
  /** The handler has not run for the current revisions of its steps: it is new, or an earlier apply left it pending. */
  | "pending"
  /** An earlier apply left the host in maintenance, so this `after` action is pending. */
  | "maintenance"
  /** A setting that identifies the resource, such as a file's `path`, has changed. */
  | "identity"
  | "cannot_update"
  /** The step edits a file that an earlier step no longer delivers. */
  | "no_longer_delivered"
  /** The step is up to date, but an earlier step of the run will change that. */
  | "invalidated"
  /** The step is up to date, but takes part in a run that another host needs. */
  | "shared_run"
  /** The `when` of a command uses a read, and is true or not known yet. */
  | "condition"
  | "last_apply_failed"
  /** The user requested the replacement with `-replace`. */
  | "requested"
  /** The object is deposed: its replacement was created, but it has not been deleted yet. */
  | "deposed"
  /** The instance is no longer in the configuration. */
  | "removed"
  | "host_removed"
  | "unknown_input"
  /** The user is running `destroy`. */
  | "destroy";

export interface Reason {
  readonly kind: ChangeReasonKind;
  /**
   * For the reason `invalidated`, the setting or aspect of the step that an earlier step changes. For `config`, the part of
   * the configuration that a generated setting stands for.
   */
  readonly aspect?: string;
  readonly paths?: readonly Path[];
  readonly dependencies?: readonly string[];
  /** True if the resource is missing (reason `gone`) because its host was rebuilt or replaced by another machine. */
  readonly rebuilt?: true;
  /**
   * True if the resource differs from its configuration because it was just imported, not because of an edit. Used only
   * with the `config` and `identity` reasons.
   */
  readonly imported?: true;
  /**
   * True if the instance is deleted because its key was removed from the step's `for_each`, while the step itself
   * remains.
   */
  readonly keyRemoved?: true;
  /** Set if the instance is deleted because a key was removed from the `for_each` of an enclosing module call. */
  readonly moduleKeyRemoved?: true;
  /** Set if the difference is the result of a restore (rule C24). Only `explainReasons` sets it. */
  readonly restored?: true;
  /** The cause of a difference that nobody made, such as a crash. Only `explainReasons` sets it. */
  readonly cause?: string;
}

/** The reason why a file, package or other object is left on the host when its resource is destroyed. */
export type KeepOnHostReason =
  /** The resource type manages nothing on the host, so there is nothing to delete. */
  | "no_object"
  /** The step sets `on_remove = "keep"`. */
  | "on_remove"
  /**
   * By default, destroying a resource of this type leaves the host unchanged, and `on_remove` does not override that.
   */
  | "default"
  /** The object existed, or may have existed, before Conn3x managed it. */
  | "there_before"
  /** A package has claimed the file since Conn3x created it. */
  | "packaged"
  /** The object has changed on the host under a hold, or in its ignored content. */
  | "modified"
  /** Another resource manages the same object on the host, such as the same package. */
  | "shared"
  /** The old and new instance of a replacement manage the same object on the host. */
  | "same_object"
  /** The resource is a directory that contains a path managed by another resource. */
  | "managed_contents"
  /** The resource is a directory with content that the plan does not delete. */
  | "not_empty"
  /** The host is unreachable and counts as gone, for example because `CONN3X_FORGET_HOSTS` names it. */
  | "host_gone"
  /** The host was removed from `hosts`, and `on_host_removed` is set to "forget". */
  | "host_removed"
  /** The step, its module or its host was removed, and the module sets `on_remove = "keep"`. */
  | "module_kept"
  /** The host's `host_id` has changed, so the object is on a machine that is no longer managed. */
  | "host_replaced"
  /** The resource or a `removed` block sets `destroy = false`. */
  | "forgotten";

/**
 * The current content of a file on the host and the content that replaces it. Either may be a placeholder that only
 * gives the size.
 */
export interface ContentChange {
  readonly before: string;
  readonly after: string;
}

export const unrestorableNote = "cannot be restored if its handler fails";

/** Returns the note for a handler that will not restore its files after a migration (rule C24). */
export const describeKeptFiles = (migration: string): string =>
  `keeps the new files if it fails, because the old ones may not suit ${migration}`;

/** The planned action for one instance, with its reasons and the details that the plan displays. */
export interface Decision {
  readonly action: InstancePlanAction;
  /** The reasons for the action, with the main reason first. The list is empty if the action is `none`. */
  readonly reasons: readonly Reason[];
  /** The edits to the resource's configuration since the last apply. */
  readonly edits: readonly PropertyChange[];
  /**
   * The changes on the host since the last apply, with the last applied value in `before` and the observed value in
   * `after`.
   */
  readonly drift: readonly PropertyChange[];
  /**
   * Set if the resource to be created already exists on the host, and indicates whether it matches the configuration.
   * Conn3x adopts such a resource, and leaves it on the host when it is later destroyed.
   */
  readonly found?: "as_wanted" | "different";
  /** Set if the object was found, but came with the host. It is then no trace of an earlier apply (rule C18). */
  readonly isStock?: true;
  /**
   * The current attributes of a resource that already exists on the host and will be adopted instead of created.
   * Attributes that cannot be read from the host have their planned values.
   */
  readonly existing?: Value;
  /**
   * The old and new content for a file's diff, if known. Used for copied or private files, whose content is not in the
   * resource's attributes.
   */
  readonly contents?: ContentChange;
  /** The lines that change in the files that the step edits. Read them with {@link listFileDiffs}. */
  readonly fileDiffs?: readonly FileDiff[];
  /**
   * A hash of the names of everything that creating this resource will delete from the host. The apply uses it to
   * verify that it deletes only the items shown in the plan. It is empty if there are none.
   */
  readonly removing?: string;
  /** The known side effects on other objects on the host, one per line, such as `removes apache2 2.4.57-2`. */
  readonly besides?: readonly string[];
  /** The reach of the create or update, if the kind has computed it from the facts. See `OccupancyHooks.reach`. */
  readonly reach?: Reach;
  /** The directories that the create or update starts to cover. See `OccupancyHooks.covers`. */
  readonly covers?: readonly Key[] | undefined;
  /** The mount point above the object that the run mounts or unmounts first, so that the plan could not read the object (rule L5). */
  readonly cover?: string;
  /** The name of a later step that forbids this update to unmount its file system. Only the review of a whole plan sets it. */
  readonly stepBelow?: string;
  /** Set for a new or newly enabled `before` action that runs although it has no instance to delete (rule C16). */
  readonly runsAhead?: true;
  /** Set for a deletion on a retired host, which waits for all other changes (rule C29). */
  readonly isRetired?: true;
  /** Set if a local user controls the object, so that a failure only stops the instances that refer to this one (rule X6). */
  readonly isIsolated?: true;
  /** Identifies the running machine at all of its addresses, if the plan has queried it and may need it (rule C26). */
  readonly machine?: MachineKey;
  /** Set for a deletion if the machine at the stored address has not reported its identity (rule C26). */
  readonly isUnidentified?: true;
  /** Identifies a machine across reboots. It is read for a creation, and comes from the state if {@link isUnidentified} is set. */
  readonly installation?: MachineKey;
  /** Set if the last change of the step was restored after its handler failed (rule C24). That explains its drift. */
  readonly isRestored?: true;
  /** The findings on whether a handler runs. Read them with `decideHandlerRun`. */
  readonly runEvidence?: RunEvidence | undefined;
  /** Set if the change may have nothing to do. Read it with the functions in `forecast.ts`. */
  readonly forecast?: Forecast | undefined;
  /** Set if removing the old object needs no operation, for example because the step kept the object absent. */
  readonly removesNothing?: true;
  /** Set if removing the old object ends access. Read it with {@link getRevocation}. */
  readonly revokes?: "account" | "adopted" | "created" | "grants";
  /** The access that the old object still gives if it is kept by default. Read it with `describeLeftAccess`. */
  readonly leavesAccess?: readonly string[];
  /** The protections that the removal ends, given the rest of the plan. Read them with `describeWeakening`. */
  readonly weakens?: readonly string[];
  /** Set if an update disables a step, and removes its object together with the deletions (rule L5). */
  readonly removesFirst?: true;
  /** Set if the old object is a directory that is only deleted if it is empty. Lists some of the paths in it. */
  readonly removalObstacles?: readonly string[];
  /**
   * Set if a live condition is false, although the planned object keeps its prior `when` (rule L3). The instance then
   * enforces nothing, but still owns its object.
   */
  readonly isSuspended?: true;
  /** Set if a held step is updated in the state only, whatever its host has (rule D1). */
  readonly isHeld?: true;
  /** The effect of `-adopt` on the instance, if it has one (rule C18). Only an engine sets it. */
  readonly onboarding?: OnboardingDecision;
  /** Set if creating or updating the object deletes data on the host. For removals, see `describeDataLoss`. */
  readonly deletesData?: true;
  /** See `SideEffects.keepsVersions`. It is not set if the plan could not read the object. */
  readonly keepsVersions?: true;
  /** Set if the change keeps the data that it would delete, because another step manages a path in that directory. */
  readonly keepsData?: true;
  /**
   * The reason why the resource is left on the host even though it is destroyed, replaced or disabled with
   * `when = false`. Undefined if it is deleted from the host.
   */
  readonly keeps?: KeepOnHostReason;
  /**
   * Whether a replacement creates the new object before it deletes the old one. By default, the old object is deleted
   * first.
   */
  readonly createFirst?: boolean;
  /** The settings that force a replacement. */
  readonly requiresReplace: readonly Path[];
  /** The dependencies that the same plan also changes, sorted by address. Only set for an update or replacement. */
  readonly dependencies?: readonly DependencyChange[];
}

/** Returns the action that determines when a change runs. An update with `removesFirst` runs as a deletion (rule L5). */
export const getScheduledAction = ({ action, removesFirst }: Decision): InstancePlanAction =>
  removesFirst ? "delete" : action;

/** Checks whether a removal leaves its object on the host in any case. Earlier removals may still empty a directory or undo an edit. */
export const isCertainlyKept = ({ keeps }: Decision): boolean =>
  keeps !== undefined && keeps !== "not_empty" && keeps !== "modified";

/** Returns `Decision.revokes`, unless the object is kept as it is or there is nothing to revoke. */
export const getRevocation = ({ revokes, keeps, removesNothing }: Decision): Decision["revokes"] =>
  keeps === undefined && !removesNothing ? revokes : undefined;

/** Checks whether a removal acts only because its object grants access. */
export const revokesExistingAccess = (decision: Decision): boolean =>
  (getRevocation(decision) ?? "created") !== "created";

/** Returns the file diffs that the apply makes. The diff of a removal is omitted if the object is kept on the host. */
export const listFileDiffs = ({ fileDiffs = [], keeps }: Decision): readonly FileDiff[] =>
  fileDiffs.filter(({ isRemoval }) => !isRemoval || keeps === undefined);

/**
 * Returns how an instance in the plan of a drift check differs from the last apply, or undefined if it does not. A `missing`
 * instance is configured but not in the state.
 */
export function getDriftType({ reasons, drift }: Decision) {
  const has = (wanted: Reason["kind"]): boolean => reasons.some(({ kind }) => kind === wanted);
  if (has("create")) return "missing";
  if (has("gone")) return "deleted";
  return drift.length > 0 ? "changed" : undefined;
}

/** The types of pending work by the reason that marks them, with their names in JSON output and their descriptions. */
const pendingWork: Partial<Record<ChangeReasonKind, { readonly name: string; readonly text: string }>> = {
  pending: { name: "waiting", text: "is waiting for the next apply" },
  last_apply_failed: { name: "unfinished", text: "its last apply did not finish" },
  maintenance: { name: "in_maintenance", text: "has not run, so the maintenance is unfinished" },
};

/** Returns the pending work of an instance in the plan of a drift check, if any. The instance may also have drifted. */
export const getPendingWork = ({ reasons }: Decision) =>
  reasons.map(({ kind }) => pendingWork[kind]).find(Boolean);

/** Checks whether `-replace` names the instance. */
export const isRequested = ({ reasons }: Decision): boolean =>
  reasons.some(({ kind }) => kind === "requested");

/** Checks whether `-replace` deletes an object and creates it again under the same identity. */
export const recreatesObject = (decision: Decision | undefined): boolean =>
  decision?.requiresReplace.length === 0 && isRequested(decision);

/**
 * @module Defines the planned action for one instance and its reasons. These plain data types are shared by all
 * engines, the JSON plan and the renderer.
 */
import type { Path } from "../values/path.ts";
import type { Value } from "../values/value.ts";

/**
 * A difference in one setting. Lists are compared by position and maps by key. An added or removed element is a single
 * change in which `before` or `after` is undefined.
 */
export interface PropertyChange {
  readonly path: Path;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

/** A direct dependency of an instance that the same plan updates or replaces. */
export interface DependencyChange {
  /** The address of the dependency, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  readonly action: "update" | "replace";
}

/** The action that a resource type's `changed` hook chooses for an existing object (rule X1). */
export type ChangeAction = "none" | "update" | "replace";

export type InstancePlanAction = "none" | "create" | "update" | "replace" | "delete";

export type ChangeReasonKind =
  /** The instance is not in the state yet. */
  | "create"
  /** The configuration was edited. */
  | "config"
  /** The host differs from the last applied object, and the difference is reverted. */
  | "drift"
  /** The object is no longer on the host. */
  | "gone"
  | "dependency_updated"
  | "dependency_replaced"
  /** A trigger changed or will change. */
  | "triggers"
  /** The handler has not run since the steps that notify it last changed. */
  | "pending"
  /** A setting that identifies the object changed. */
  | "identity"
  | "cannot_update"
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
  readonly paths?: readonly Path[];
  readonly dependencies?: readonly string[];
  /** Set on a `gone` reason if the host has been replaced by another machine. */
  readonly rebuilt?: true;
  /** Set on a `config` or `identity` reason if the difference results from an import instead of an edit. */
  readonly imported?: true;
  /** Set on a `removed` reason if the step remains, but the instance's key is no longer in its `for_each`. */
  readonly keyRemoved?: true;
  /** Set if the instance is deleted because a key was removed from the `for_each` of an enclosing module call. */
  readonly moduleKeyRemoved?: true;
}

/** The reason why an object is left on its host when its instance is removed. */
export type KeepOnHostReason =
  /** The resource type manages nothing on the host, so there is nothing to delete. */
  | "no_object"
  /** The step sets `on_remove = "keep"`. */
  | "on_remove"
  /** The resource type leaves its objects on the host by default, and `on_remove` does not override that. */
  | "default"
  /** The object existed, or may have existed, before Conn3x managed it. */
  | "there_before"
  /** Another instance also manages the object. */
  | "shared"
  /** The old and new instance of a replacement manage the same object on the host. */
  | "same_object"
  /** The object is a directory, and another instance manages a path inside it. */
  | "managed_contents"
  /** The host is unreachable, and `on_host_gone` is set to "forget". */
  | "host_gone"
  /** A `removed` block keeps the object. */
  | "forgotten";

/**
 * The current content of a file on the host and the content that replaces it. Either may be a placeholder that only
 * gives the size.
 */
export interface ContentChange {
  readonly before: string;
  readonly after: string;
}

/** The planned action for one instance, with its reasons and the details that the plan displays. */
export interface Decision {
  readonly action: InstancePlanAction;
  /** The reasons for the action, with the main reason first. The list is empty if the action is `none`. */
  readonly reasons: readonly Reason[];
  /** The differences between the last applied object and the configuration. */
  readonly edits: readonly PropertyChange[];
  /**
   * The changes on the host since the last apply, with the last applied value in `before` and the observed value in
   * `after`.
   */
  readonly drift: readonly PropertyChange[];
  /**
   * Set if planning found that a new object already exists on the host, either in the desired state or with
   * differences. Such an object is adopted, and is kept when the instance is removed.
   */
  readonly found?: "as_wanted" | "different";
  /**
   * The current values of the existing object that a create will adopt, if known. Attributes that cannot be read from
   * the host are filled in with their planned values.
   */
  readonly existing?: Value;
  /** The old and new content of a copied or private file that differs on the host, if the content is known. */
  readonly contents?: ContentChange;
  /**
   * A hash of the names of the existing items that creating this resource will remove from the host. It lets the apply
   * verify that it removes exactly the items that the plan showed.
   */
  readonly removing?: string;
  /** The known side effects on other objects on the host, one per line, such as `removes apache2 2.4.57-2`. */
  readonly besides?: readonly string[];
  /** Set if creating or updating the object deletes data on the host. For removals, see `describeDataLoss`. */
  readonly deletesData?: true;
  /**
   * Set if a handler runs as an in-place update. Handlers normally run by being replaced, but that requires a remaining
   * step to trigger the replacement.
   */
  readonly runs?: true;
  /**
   * The reason why the object stays on the host after a delete, a replacement, or an update in which `when` becomes
   * false. It is undefined if the object is removed.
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

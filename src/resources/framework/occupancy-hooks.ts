/** @module Defines the `occupies` hooks, with which a step declares the host objects that it manages. */

import type { Claim } from "../../model/claim.ts";
import type { DerivedPath } from "../../values/schema/schema.ts";
import type { ImplicitParent } from "./claim.ts";
import type { RealNames } from "./fact-query.ts";
import type { IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { TextFile } from "./text/text-file.ts";
import type { PartialValues, SettingName, SettingOrDriftBlockName, Stored } from "./typed-settings.ts";

/**
 * The hooks that compute a resource's `id` and detect when two different IDs refer to the same object. The `id` also
 * names the object in messages.
 */
export interface IdHooks<S, F> {
  /**
   * The settings that the id is built from, including every required identity setting. The id is known once all of them
   * are known.
   */
  readonly from: readonly SettingName<S>[];
  /**
   * Builds the ID from the settings in {@link from}. Unless {@link DisplayHooks.title} is defined, it is also called to
   * display the plan. A list or map may then be replaced by a placeholder string (see {@link Displayed}).
   */
  readonly format: (request: { readonly settings: Stored<S> } & IsSetAccessor<S>) => string;
  /**
   * Returns a canonical ID that is the same however the configuration names the object, such as a database that is
   * reached through different addresses. Different objects must have different canonical IDs.
   */
  readonly canonical?: (request: IdRequest<S> & { readonly facts: F }) => string;
  /**
   * Returns an alternative ID under which another step could manage the same object, if any. If another step has that
   * ID, removing this step leaves the object on the host. The two steps are not reported as a conflict.
   */
  readonly equivalent?: (request: ObjectRequest<S>) => string | undefined;
  /**
   * Returns a secondary identifier, such as a file system UUID. If another step's object has the same one, removing
   * this step keeps the object.
   */
  readonly alias?: (request: ObjectRequest<S> & { readonly facts: F }) => string | undefined;
  /**
   * Guesses the {@link canonical} ID when the host has not been read. If the guess matches another step, removing this
   * step does not delete the data.
   */
  readonly presumed?: (request: IdRequest<S>) => string;
}

/**
 * The input of the hooks that compute a resource's ID. The settings listed in {@link IdHooks.from} are never unknown
 * here.
 */
export interface IdRequest<S> extends IsSetAccessor<S> {
  readonly settings: Stored<S>;
}

/** The input of {@link OccupancyHooks.claims}. */
export interface ClaimsRequest<S> extends ObjectRequest<S>, ClaimsContext {}

/** The part of {@link ClaimsRequest} that does not come from the settings. */
export interface ClaimsContext {
  /** The canonical names, or undefined if the host has not been read. Conn3x itself resolves the keys of paths. */
  readonly realNames: RealNames | undefined;
  /** Whether the plan creates the object. It is undefined if the step has not been planned. */
  readonly isNew?: boolean | undefined;
  /** Returns the content of a file on the controller, or undefined if it cannot be read. */
  readonly readLocalFile?: (path: string) => Buffer | undefined;
}

/**
 * Declares which objects on a host a step manages, locks, creates or removes. Conn3x uses this to coordinate steps and
 * detect conflicts.
 */
export interface OccupancyHooks<S, F> {
  readonly id: IdHooks<S, F>;
  /**
   * The managed paths that are derived from settings rather than configured directly. Declaring them protects them from
   * a directory `purge`.
   */
  readonly paths?: readonly DerivedPath<SettingOrDriftBlockName<S>>[];
  /**
   * Returns everything that the step sets, needs or forbids on its host. Conn3x adds a claim on the object `KIND:ID`, with
   * a property for each observed setting. The identity settings in `id.from` are known. Return no value for another
   * setting while that setting is unknown.
   */
  readonly claims?: (request: ClaimsRequest<S>) => readonly Claim[];
  /**
   * Returns the objects that the step creates around its own object if they are missing, such as the section of an INI
   * key. See {@link DeleteRequest.isCreatedParent}.
   */
  readonly parents?: (request: ObjectRequest<S> & { readonly facts: F }) => readonly ImplicitParent[];
  /**
   * Returns the last key segments of the objects that exist below the step's recursive claim, such as `table:orders`. If
   * Conn3x created all of them for other steps, it also counts as the creator of this step's object.
   */
  readonly existingParts?: (request: { readonly facts: F }) => readonly string[];
  /**
   * Returns the paths that the step uses in addition to its path settings and {@link paths}, such as a file in a user's
   * home directory. The directories that Conn3x creates for any of these paths are removed with their last step.
   *
   * @param request.facts undefined if the object is absent or has not been read
   */
  readonly otherPaths?: (request: ObjectRequest<S> & { readonly facts: F | undefined }) => readonly string[];
  /**
   * Returns the path of the file that the step edits. Conn3x then runs `apply` and `delete` on copies of the content, to
   * find other steps that manage the same part. It can only be defined if the facts are a plain `TextFile`.
   */
  readonly editedFile?: TextFile extends F ? (request: ObjectRequest<S>) => string : never;
  /**
   * Returns a lock key, such as the path of the edited file. Steps with the same key on the same host are never applied
   * concurrently.
   */
  readonly lock?: (request: ObjectRequest<S>) => string;
  /**
   * Enables per-item tracking for a list resource, such as a list of SSH keys. Define it if items can already exist on
   * the host or can move to another step.
   */
  readonly members?: ListItemTrackingHooks<S, F>;
  /**
   * Returns the names that the step creates on the host, such as a user name, so that plan-time checks of later steps
   * do not report them as missing.
   */
  readonly provides?: (request: ObjectRequest<S>) => readonly string[];
  /**
   * Limits the part of the host that the step can change, so that the plan can tell whether the step affects a later
   * one. Default: `paths` if {@link editedFile} is defined, and otherwise no limit.
   */
  readonly reach?: Reach;
  /**
   * With the reach `software`, returns the other packages that the planned change modifies or that decide its outcome.
   * Returns undefined if they are not known. Default: none.
   */
  readonly involves?: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[] | undefined;
  /**
   * Returns the names of the objects that the step explicitly removes, such as packages with `state = "absent"`. Other
   * steps are then allowed to remove those objects as a side effect.
   */
  readonly removes?: (request: ObjectRequest<S>) => readonly string[];
  /**
   * Returns the names of existing objects that are deleted as a side effect of creating this object. The apply fails if
   * the list has changed since the plan.
   */
  readonly displaces?: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[];
  /**
   * Identifies the parent that {@link createsContainer} refers to: by its absolute path if it is a file, and otherwise by
   * any name that is unique within the kind. Steps with the same container share the record that Conn3x created it, and
   * an update that changes the container starts a new record. Defaults to {@link editedFile}, or else to the step's ID.
   */
  readonly container?: (request: ObjectRequest<S>) => string;
  /**
   * Returns whether creating the object also creates its parent, such as the file that contains a managed line. The
   * result is passed to `delete` as {@link DeleteRequest.createdContainer}.
   * @param request.facts undefined if the object is absent or unreadable
   * @param request.isAbsent whether the query reported the state `absent`
   */
  readonly createsContainer?: (request: {
    readonly facts: F | undefined;
    readonly isAbsent: boolean;
  }) => boolean;
}

/**
 * The hooks for tracking the individual items (members) of a list resource, such as SSH keys. Items that another step
 * declares are omitted from the prior object that `apply` and `delete` receive, so they are not deleted. `delete` also
 * does not see pre-existing items, unless `on_remove` is `delete`.
 *
 * Item names are stored in the state. They must be unique per resource type and host, and derived from the ID's
 * settings.
 */
export interface ListItemTrackingHooks<S, F> {
  /** Returns the list items, such as SSH keys, that the step declares. */
  readonly declared: (request: ObjectRequest<S>) => readonly string[];
  /**
   * Returns the list items, such as SSH keys, that exist on the host. The result may include items of other steps.
   */
  readonly existing: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[];
  /** Filters the step's list to the items for which `keeps` returns true, and returns the affected settings. */
  readonly filter: (request: {
    readonly prior: Stored<S>;
    readonly keeps: (member: string) => boolean;
  }) => PartialValues<S>;
  /**
   * Appends the items of `added` to the step's list, and returns the affected settings. Conn3x calls it after a failed
   * update, so that the next apply can remove the items that the update has already added.
   */
  readonly append?: (request: { readonly prior: Stored<S>; readonly added: Stored<S> }) => PartialValues<S>;
  /**
   * Adjusts the facts that `apply` and `delete` receive, to protect list items that other steps declare. Define it if
   * the items to delete are found through the facts as well as through the prior state.
   */
  readonly withDeclared?: (request: {
    readonly facts: F;
    /** Checks whether another step declares the given list item. */
    readonly isDeclared: (member: string) => boolean;
    /** The unfiltered prior state, which includes the list items that other steps also declare. */
    readonly prior: Stored<S>;
  }) => F;
}

/**
 * The part of a host that a kind can change.
 *
 * - `paths`: the paths in its settings, their contents and their missing parent directories. A kind without paths
 *   changes nothing.
 * - `accounts`: the account that its ID names, and the files of that account.
 * - `containers`: the containers, networks and volumes that it claims, and anything outside the container engine.
 * - `software`: the packages that its ID lists, those that `involves` returns, and anything that is not a package.
 * - `configuration`: anything except which packages are installed or held.
 * - `repositories`: the same as `configuration`, but it also changes which packages are available.
 */
export type Reach = "paths" | "accounts" | "containers" | "software" | "configuration" | "repositories";

/** @module Defines the `occupies` hooks, with which a step declares the host objects that it manages. */

import type { Claim } from "../../model/claim.ts";
import type { DerivedPath } from "../../values/schema/schema.ts";
import type { RealNames } from "./fact-query.ts";
import type { IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { TextFile } from "./text/text-file.ts";
import type { SettingName, SettingOrDriftBlockName, Stored } from "./typed-settings.ts";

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
   * Returns a secondary identifier, such as a file system UUID. If another step's object has the same one, removing
   * this step keeps the object.
   */
  readonly alias?: (request: ObjectRequest<S> & { readonly facts: F }) => string | undefined;
}

/**
 * The input of the hooks that compute a resource's ID. The settings listed in {@link IdHooks.from} are never unknown
 * here.
 */
export interface IdRequest<S> extends IsSetAccessor<S> {
  readonly settings: Stored<S>;
}

/** The input of {@link OccupancyHooks.claims}. */
export interface ClaimsRequest<S, F = unknown> extends ObjectRequest<S>, ClaimsContext {
  /** The data read from the host, from which claims report `exists`. It is only set just before a change. */
  readonly facts?: F | undefined;
  /** Whether Conn3x creates or has created the whole object, so that its parts need no records. Defaults to false. */
  readonly wasCreated?: boolean | undefined;
}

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
  readonly claims?: (request: ClaimsRequest<S, F>) => readonly Claim[];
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

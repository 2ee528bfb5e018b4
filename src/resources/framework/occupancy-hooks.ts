/** @module Defines the `occupies` hooks, with which a step declares the host objects that it manages. */

import type { Claim } from "../../model/claim.ts";
import type { Key } from "../../model/key.ts";
import type { Reach } from "../../model/transition.ts";
import type { CertificateRenewal } from "./certificate-renewal.ts";
import type { RealNames } from "./fact-query.ts";
import type { LocalFiles } from "./local-file.ts";
import type { IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { TextFile } from "./text/text-file.ts";
import type { SettingName, Stored } from "./typed-settings.ts";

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
  /** Whether the step has `trusted_users` or `trusted_groups`. */
  readonly hasTrustedAccounts?: boolean;
  /** The files that the settings refer to. They are only passed when the plan checks the needs of a change on its host. */
  readonly localFiles?: LocalFiles;
  /** Returns the content of a file on the controller, or undefined if it cannot be read. */
  readonly readLocalFile?: (path: string) => Buffer | undefined;
}

/**
 * Declares which objects on a host a step claims, locks or may otherwise change. Conn3x uses this to coordinate steps and
 * detect conflicts.
 */
export interface OccupancyHooks<S, F> {
  readonly id: IdHooks<S, F>;
  /**
   * The managed paths that are derived from settings rather than configured directly. Declaring them protects them from
   * a directory `purge`. A pattern has setting names in braces, as in `/etc/sudoers.d/{name}`. It does not apply if one of
   * those settings is omitted and has no default.
   */
  readonly paths?: readonly string[];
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
   * concurrently. Neither are two steps with locks if one claims a path at or above a path of the other.
   */
  readonly lock?: (request: ObjectRequest<S>) => string;
  /**
   * Returns the name of the user who can make the step fail at will, for example because the object is in that user's home
   * directory. Unless it is root or the login user, a failure of the step does not stop other steps (rule X6).
   * @internal
   */
  readonly controllingUser?: (request: ObjectRequest<S>) => string | undefined;
  /**
   * Limits what the step can change beyond its claims, so that the plan can tell whether it affects a later step. With
   * `paths`, it only changes the paths that it claims. That is the default if {@link editedFile} is defined. Otherwise, there
   * is no limit.
   *
   * @param request.facts undefined for a removal, and if the object is absent or has not been read
   */
  readonly reach?:
    | "paths"
    | ((
        request: ObjectRequest<S> & { readonly prior: Stored<S> | undefined; readonly facts: F | undefined },
      ) => Reach);
  /**
   * Returns the names of existing objects that are deleted as a side effect of creating this object. The apply fails if
   * the list has changed since the plan.
   */
  readonly displaces?: (request: ObjectRequest<S> & { readonly facts: F }) => readonly string[];
  /**
   * Returns the keys of the directories whose content the object hides behind its own, as a mount does (rule L5). If the
   * facts are given, it returns only those that the apply will start to cover.
   * @internal
   */
  readonly covers?: (request: ObjectRequest<S> & { readonly facts: F | undefined }) => readonly Key[];
  /**
   * Returns the certificate files that the stored step renews, or whose renewal it has set up.
   * @internal
   */
  readonly renewals?: (request: { readonly settings: Stored<S> }) => readonly CertificateRenewal[];
}

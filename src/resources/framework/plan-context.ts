/**
 * @module Types for the context that resource types receive during planning, and for the side effects that they report.
 */

import type { Claim, Role } from "../../model/claim.ts";
import { splitSegment } from "../../model/key.ts";
import type { SettingChange } from "../../revision/setting-change.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { Ownership } from "./ownership.ts";

/** The side effects of a change that the plan shows, such as the packages that an installation removes. */
export interface SideEffects {
  /**
   * The side effects as they are displayed in the plan, one per line. Each starts with a verb. A plan folds the lines of
   * the form `installs NAME VERSION`, and a long plan repeats those with `deletes`, `removes`, `recreates` or `restarts`.
   */
  readonly text: readonly string[];
  /**
   * An alternative to `text` without file contents, which is shown when the `-untrusted` flag is used. Set it if `text`
   * quotes a file on the host.
   */
  readonly textWithoutContents?: readonly string[];
  /** The names of the objects that the change is allowed to remove. */
  readonly removes: readonly string[];
  /** The names of the objects that a removal is allowed to install, such as another provider of a dependency. */
  readonly installs?: readonly string[];
  /** For a removal that only deletes an empty directory, some of the paths that the directory contains now. */
  readonly obstacles?: readonly string[];
  /** For an update that only changes or deletes existing paths, those paths. It has nothing to do once they are gone. */
  readonly pendingPaths?: readonly string[];
  /** Whether a kind that can install newer content installs none in this change, so that it can run unattended. */
  readonly keepsVersions?: boolean;
}

/** The objects, such as packages, that the current run plans to remove from the host. */
export interface PlannedRemovals {
  /** The names of the objects that other steps remove explicitly, such as packages with `state = "absent"`. */
  readonly named: ReadonlySet<string>;
  /**
   * The names that the plan listed as being removed as a side effect, or undefined if they were unknown during
   * planning. For a deletion with `RemovalHooks.findSuccessors`, they are the successors instead.
   */
  readonly shown?: readonly string[];
  /** The names that the plan listed as being installed by a removal, if there are any. */
  readonly shownInstalls?: readonly string[];
}

/**
 * The context that is passed to a plan-time check: the resource's prior state and information about the rest of the
 * run.
 */
export interface PlanContext {
  /**
   * The resource's prior state. Settings listed in `explicitOnly` are null unless the user set them
   * explicitly.
   */
  readonly prior?: PlainObject;
  /** The keys that Conn3x created for the prior object. The kept keys are not known yet. */
  readonly ownership?: Ownership;
  /** The edits to the configuration since the last apply. Unlike `prior`, their old values do not include drift. */
  readonly changes?: readonly SettingChange[];
  readonly removals: PlannedRemovals;
  /**
   * Whether other steps also change this host in the same run. If so, the data read during planning may be stale by the
   * time this step is applied.
   */
  readonly hasOtherChanges: boolean;
  /** The claims of the changes that have been planned on the host so far. */
  readonly plannedClaims?: PlannedClaims;
  /** The SSH user, port and credentials that this run uses for the host, or undefined if it does not use SSH. */
  readonly login?: RunLogin;
  /** Whether the host is reached through `exec_command`, which other programs cannot use. */
  readonly usesExecCommand?: boolean;
  /** Fails only for a user who is certainly untrusted. */
  readonly mayBeTrusted?: (user: string) => boolean;
  /** Checks whether the configuration sets a setting. The planned value of an update may come from the host instead. */
  readonly isConfigured?: (name: string) => boolean;
  /** Checks whether an attribute has changed on the host since the last apply. */
  readonly hasDrifted?: (name: string) => boolean;
}

/**
 * The SSH user, port and credentials that a run connects with. The plan warns about changes that would lock this user
 * out.
 */
export interface RunLogin {
  readonly user: string;
  /** The port that the controller connects to. */
  readonly port: number;
  /**
   * The public key that the host accepted, as `TYPE BASE64`. It is null after a password login, and undefined if the
   * key is unknown.
   */
  readonly key?: string | null;
  /** The sudo settings, or undefined if the run does not use sudo. `user` is the become user. */
  readonly sudo?: { readonly hasPassword: boolean; readonly user: string };
}

/**
 * Returns the claims that the changes planned so far establish on the objects of one type, such as `package`, and on their
 * parts and properties. The type `path` selects all paths.
 */
export type PlannedClaims = (type: string) => readonly Claim[];

/** Returns the names of the objects of one type that the planned changes create or update, or with `forbids`, delete. */
export const listClaimedNames = (
  plannedClaims: PlannedClaims | undefined,
  type: string,
  wanted: Role = "sets",
): ReadonlySet<string> =>
  new Set(
    plannedClaims?.(type).flatMap(({ key, role }) =>
      role === wanted && key.length === 1 ? splitSegment(key[0]!)[1] : [],
    ),
  );

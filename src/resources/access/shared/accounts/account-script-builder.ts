/**
 * @module Defines the interface for managing users and groups. One implementation calls shadow-utils programs such as
 * useradd, and the other edits files such as /etc/passwd directly.
 */

import {
  type AccountDatabase,
  type Group,
  lines,
  type Script,
  type ScriptOperation,
  script,
  type User,
} from "../../../framework/index.ts";
import type { AgeingField } from "./password-ageing.ts";

/**
 * The passwd fields to set for a user. An undefined field is left unchanged, or gets the host's default for a new user.
 */
export interface PasswdFields {
  readonly uid?: number | undefined;
  /** The ID of the user's primary group. */
  readonly gid?: number | undefined;
  readonly comment?: string | undefined;
  readonly home?: string | undefined;
  readonly shell?: string | undefined;
}

export interface NewUser extends PasswdFields {
  readonly name: string;
  readonly isSystem: boolean;
  readonly createsHome: boolean;
  /** A shell word for the path of the home directory, whether or not it is configured. */
  readonly homePath: Script;
  /** The names of the supplementary groups. */
  readonly groups: readonly string[];
}

/** Builds the shell scripts that change users and groups. All scripts are run under `set -e`. */
export interface AccountScriptBuilder {
  /** The shell helper functions that must be defined before any of the user and group scripts run. */
  readonly prologue: Script;
  /** A shell expression that expands to the base directory for new home directories, such as `/home`. */
  readonly homeBase: Script;
  /**
   * Returns a script that creates an unlocked user without a password (`*`). If `gid` is unset, it also creates a group
   * with the user's name.
   */
  addUser(user: NewUser): Script;
  changeUser(user: User, fields: PasswdFields, movesHome: boolean): Script;
  deleteUser(user: User, removesHome: boolean, database: AccountDatabase): Script;
  /** Returns a script that sets a user's password hash in /etc/shadow without exposing the hash in the process list. */
  setPassword(name: string, field: string): Script;
  setLocked(name: string, isLocked: boolean): Script;
  /**
   * Returns a script that sets the account's expiry date, in days since 1970-01-01. Null means that the account never
   * expires.
   */
  setExpiry(name: string, day: number | null): Script;
  /** Returns a script that sets a limit of the password's age, or turns it off if `days` is -1. */
  setAgeing(name: string, field: AgeingField, days: number): Script;
  /** Returns a script that forces a password change at the next login, or else records today as the last change. */
  setMustChange(name: string, mustChange: boolean): Script;
  setMember(group: string, user: string, isMember: boolean): Script;
  addGroup(name: string, gid: number | undefined, isSystem: boolean): Script;
  changeGroupId(group: Group, gid: number, database: AccountDatabase): Script;
  deleteGroup(name: string): Script;
}

/** Returns the lock key that serialises all user and group changes on a host, because they edit the same files. */
export const accountsLock = (): string => "/etc/passwd";

/**
 * Combines account commands into one operation that stops at the first failure. Returns an empty list if there are no
 * commands.
 *
 * @param mayTakeLong whether the commands process a whole home directory, which can be slow
 */
export const buildAccountOperations = (
  { prologue }: AccountScriptBuilder,
  purpose: string,
  commands: readonly Script[],
  mayTakeLong = false,
): readonly ScriptOperation[] =>
  commands.length === 0
    ? []
    : [
        {
          do: "script",
          script: lines([script`set -e`, prologue, ...commands]),
          purpose,
          dedicatedChannel: mayTakeLong,
          ...(mayTakeLong && { isContained: true }),
        },
      ];

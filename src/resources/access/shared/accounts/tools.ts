/**
 * @module What changes users and groups on a host: shadow-utils where it has them, else edits of the files.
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

/** Fields of an account; undefined ones stay as they are, or get the host's default. */
export interface UserFields {
  readonly uid?: number | undefined;
  /** Of the primary group. */
  readonly gid?: number | undefined;
  readonly comment?: string | undefined;
  readonly home?: string | undefined;
  readonly shell?: string | undefined;
}

export interface NewUser extends UserFields {
  readonly name: string;
  readonly isSystem: boolean;
  readonly createsHome: boolean;
}

/** Each returns shell text that runs under `set -e`. */
export interface AccountTools {
  /** Functions that the other scripts need. */
  readonly prologue: Script;
  /** A shell word: the directory that holds the homes of new users by default. */
  readonly homeBase: Script;
  /** Without a `gid` it gets a group of its own name. Its password is `*`: none, and not locked. */
  addUser(user: NewUser, database: AccountDatabase): Script;
  changeUser(user: User, fields: UserFields, movesHome: boolean): Script;
  deleteUser(user: User, removesHome: boolean, database: AccountDatabase): Script;
  /** @param field the second field of shadow(5); it gets into no process's arguments */
  setPassword(name: string, field: string): Script;
  setLocked(name: string, isLocked: boolean): Script;
  /** @param day since 1970-01-01; null: never */
  setExpiry(name: string, day: number | null): Script;
  setMember(group: string, user: string, isMember: boolean): Script;
  addGroup(name: string, gid: number | undefined, isSystem: boolean, database: AccountDatabase): Script;
  changeGroupId(group: Group, gid: number, database: AccountDatabase): Script;
  deleteGroup(name: string): Script;
}

/** The key under which changes of users and groups take turns on a host: they share its files and locks. */
export const accountsLock = (): string => "/etc/passwd";

/**
 * Runs the commands until one fails; no operation without commands.
 * @param mayTakeLong whether they go through a home directory
 */
export const accountOperations = (
  { prologue }: AccountTools,
  purpose: string,
  commands: readonly Script[],
  mayTakeLong = false,
): readonly ScriptOperation[] =>
  commands.length === 0
    ? []
    : [{ do: "script", script: lines([script`set -e`, prologue, ...commands]), purpose, own: mayTakeLong }];

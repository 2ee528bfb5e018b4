/**
 * @module Supports resources that manage several independent entries (members), such as the SSH keys of an
 * `authorized_key` step.
 */
import type { PlainObject } from "../plain-data.ts";

/**
 * Callbacks that let Conn3x track each entry (member) of a resource separately, such as each SSH key of an
 * `authorized_key` step.
 *
 * Entries that another instance declares are omitted from the prior object that `operate` and `remove` receive, so they
 * are not deleted. For `remove`, entries that existed before Conn3x managed them are also omitted, unless `on_remove`
 * is `delete`.
 *
 * Entry names are stored in the state. They must be unique per host and resource type, and must be derived from the
 * settings in `id.from`.
 *
 * @template F the facts about the object
 */
export interface EntryTrackingHooks<F> {
  /** Returns the names of the entries, such as SSH keys, that the resource's settings declare. */
  readonly declared: (object: PlainObject) => readonly string[];
  /**
   * Returns the names of the entries, such as SSH keys, that exist on the host. They may include entries that other
   * resources manage.
   */
  readonly existing: (facts: F, object: PlainObject) => readonly string[];
  /** Returns a copy of the resource's settings that contains only the entries for which `keeps` returns true. */
  readonly filter: (object: PlainObject, keeps: (member: string) => boolean) => PlainObject;
  /**
   * Adjusts the host facts that `operate` and `remove` receive, to protect entries that other instances declare. Define
   * it if the resource type also deletes entries that it finds in the facts rather than in the state.
   *
   * @param isDeclared returns whether another instance declares an entry
   * @param stored the stored object, including the entries that other instances declare
   */
  readonly withDeclared?: (facts: F, isDeclared: (member: string) => boolean, stored: PlainObject) => F;
}

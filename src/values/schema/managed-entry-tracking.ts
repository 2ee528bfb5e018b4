/**
 * @module Supports resources that manage several independent entries, such as the SSH keys in an `authorized_key` step.
 */
import type { PlainObject } from "../plain-data.ts";

/**
 * Callbacks that let Conn3x track a resource's entries individually, such as each SSH key in an `authorized_key` step.
 *
 * An update or destroy must not delete entries that another resource instance declares, so these are left out of the
 * prior state that the `operate` and `remove` callbacks receive. On destroy, entries that existed before Conn3x managed
 * them are also left out, unless `on_remove` is `delete`.
 *
 * Entry names are stored in the state. They must be unique per host and resource type, and must be derived from the
 * settings that identify the resource (`id.from`).
 *
 * @template F the facts that were read from the host
 */
export interface ManagedEntryTrackingHooks<F> {
  /** Returns the names of the entries, such as SSH keys, that the resource's settings declare. */
  readonly declared: (object: PlainObject) => readonly string[];
  /**
   * Returns the names of the entries, such as SSH keys, that exist on the host. They may include entries that other
   * resources manage.
   */
  readonly existing: (facts: F, object: PlainObject) => readonly string[];
  /** Returns a copy of the resource's settings that contains only the entries for which `keeps` returns true. */
  readonly filter: (object: PlainObject, keeps: (member: string) => boolean) => PlainObject;
  /** Returns a copy of `prior` that also contains the entries of `added`. */
  readonly append?: (prior: PlainObject, added: PlainObject) => PlainObject;
  /**
   * Adjusts the host facts before an update or destroy, so that entries (such as SSH keys) declared by other resource
   * instances are not deleted. Define this if the resource type deletes entries based on the facts, not just the state.
   *
   * @param isDeclared returns whether another instance declares an entry
   * @param stored the stored object, including the entries that other instances declare
   */
  readonly withDeclared?: (facts: F, isDeclared: (member: string) => boolean, stored: PlainObject) => F;
}

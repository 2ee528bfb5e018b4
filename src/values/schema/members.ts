/** @module Describes objects that consist of independent members, such as the keys of `authorized_key`. */
import type { PlainObject } from "../plain.ts";

/**
 * The callbacks that let the core track each member of an object separately. The prior object that is passed to
 * `operate` and `remove` then excludes the members that another instance declares. For `remove`, it also excludes the
 * members that existed before Conn3x managed them, unless `on_remove` is `delete`.
 *
 * A member's name is stored in the state. It must be unique for the kind on a host, and must be derived from the
 * settings in `id.from`.
 *
 * @template F the facts about the object
 */
export interface Members<F> {
  /** Returns the names of the members that the object declares. */
  readonly declared: (object: PlainObject) => readonly string[];
  /** Returns the names of the members that are on the host. It may include members of other objects. */
  readonly existing: (facts: F, object: PlainObject) => readonly string[];
  /** Returns the object with only the members whose names `keeps` accepts. */
  readonly filter: (object: PlainObject, keeps: (member: string) => boolean) => PlainObject;
  /**
   * Returns the facts to pass to `operate` and `remove`. Define it if the kind also deletes members from locations that
   * appear only in the facts.
   *
   * @param isDeclared returns whether another instance declares a member
   * @param stored the stored object, including the members that other instances declare
   */
  readonly withDeclared?: (facts: F, isDeclared: (member: string) => boolean, stored: PlainObject) => F;
}

/**
 * @module How a kind describes an object that is a list of independent members, such as the keys of `authorized_key`.
 */
import type { PlainObject } from "../plain.ts";

/**
 * Lets the core track each member separately. The prior object that `operate` and `remove` get then lacks the members that another
 * instance declares. For `remove` it also lacks those that existed before Conn3x, unless `on_remove` is `delete`.
 *
 * A member's name must be unique for the kind on a host, and must follow from the settings of `id.from`. It is stored in the state.
 *
 * @template F the facts about the object
 */
export interface Members<F> {
  /** Returns the names of the members that the object wants on the host. */
  readonly declared: (object: PlainObject) => readonly string[];
  /** Returns the names of the members that are on the host. It may include members of other objects. */
  readonly existing: (facts: F, object: PlainObject) => readonly string[];
  /** Returns the object with only the members whose names `keeps` accepts. */
  readonly filter: (object: PlainObject, keeps: (member: string) => boolean) => PlainObject;
  /**
   * For a kind that also deletes members in locations that only the facts name. Returns the facts that `operate` and `remove` get.
   *
   * @param isDeclared returns whether another instance declares a member
   * @param stored the stored object, including the members that other instances declare
   */
  readonly withDeclared?: (facts: F, isDeclared: (member: string) => boolean, stored: PlainObject) => F;
}

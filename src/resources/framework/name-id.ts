/**
 * @module The identity of objects on a host, and its common form: a `name`.
 */
import type { PlainObject } from "../../values/plain.ts";

/** How an instance identifies its object: the computed `id`, and the name in messages. */
export interface Identifier {
  /** The attributes that the id is made of: it is known as soon as they are. */
  readonly from: readonly string[];
  readonly of: (object: PlainObject) => string;
  /**
   * Returns an id that is equal for all spellings of one object on a host, and different for all other objects.
   *
   * @param facts the kind's facts about the object
   */
  readonly canonical?: (object: PlainObject, facts: unknown) => string;
  /**
   * Returns the id that the same object has when it is declared with other settings. An equal one prevents a deletion, but is not
   * reported as a conflict. Undefined if there is none, or it is unknown.
   */
  readonly equivalent?: (object: PlainObject) => string | undefined;
  /**
   * Like {@link canonical}, for a name that copies of the object have too, such as the UUID of a file system. An equal alias
   * prevents a deletion, but is not reported as a conflict. Undefined if the object has none.
   */
  readonly alias?: (facts: unknown, object: PlainObject) => string | undefined;
  /** Approximates {@link canonical} for an object that was not read. An equal result prevents the deletion of data. */
  readonly presumed?: (object: PlainObject) => string;
}

export const nameId: Identifier = { from: ["name"], of: ({ name }) => String(name) };

/** An import's identity is the name. */
export const importName = (identity: string): PlainObject => ({ name: identity.slice(1) });

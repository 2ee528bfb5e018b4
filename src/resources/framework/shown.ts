/**
 * @module How plans for people show objects of a kind, beside what its schema says.
 */
import type { PlainObject } from "../../values/plain.ts";

/** A line of a plan, with its sign. */
export type Detail = readonly [sign: "+" | "-" | "~", text: string];

export interface ShownInPlan {
  /**
   * What changes that no setting shows: the files of a tree. A sensitive or unknown attribute is a text that stands in for it.
   *
   * @param before empty for a new object
   */
  readonly details?: (before: PlainObject, after: PlainObject) => readonly Detail[];
  /** Settings that the compiler makes, and that nobody writes. */
  readonly hidden?: readonly string[];
  /**
   * Settings whose change is about several things, with the computed list of their names, which is shown instead:
   * `{ recurse: "differing" }`
   */
  readonly names?: Readonly<Record<string, string>>;
  /** Settings whose text may be JSON: a change of that is shown with a line for each member. */
  readonly json?: readonly string[];
  /** On what it depends whether it runs: `unless test -e /srv/done`. Empty: on nothing. */
  readonly condition?: (object: PlainObject) => string;
  /** Words for drift that nobody has caused: `its branch has moved`. Undefined: it was changed on the host. */
  readonly drift?: (found: PlainObject) => string | undefined;
  /** What a removal does, where it may do nothing: `is removed if it is empty`. Undefined: it is removed. */
  readonly removal?: (object: PlainObject) => string | undefined;
}

/** Whether only its owner may read a file of this mode: what it holds is not for whoever reads a plan. */
export const isPrivate = (mode: number): boolean => (mode & 0o044) === 0;

/** Bytes up to which the copy of a local file is compared line by line: a plan keeps both texts for each host. */
export const largestCompared = 64 * 1024;

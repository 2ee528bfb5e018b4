/**
 * @module Options that control how a kind's objects appear in human-readable plans, beyond the information in the
 * schema.
 */
import type { PlainObject } from "../../values/plain-data.ts";

/** One line of a plan, with the sign that marks it as an addition, a removal or a change. */
export type PlanDetail = readonly [sign: "+" | "-" | "~", text: string];

/** The untyped form of a kind's `display` hooks. */
export interface PlanDisplay {
  /**
   * Returns lines for changes that no setting shows, such as the files of a tree. Sensitive and unknown attributes are
   * replaced by placeholder strings.
   *
   * @param before the prior object, which is empty if the object is new
   */
  readonly details?: (before: PlainObject, after: PlainObject) => readonly PlanDetail[];
  /** The settings that the plan hides, such as those that the compiler generates. */
  readonly hidden?: readonly string[];
  /**
   * Maps a setting that affects several objects to the computed attribute that lists their names, as in
   * `{ recurse: "differing" }`. The plan shows that list instead of the setting.
   */
  readonly names?: Readonly<Record<string, string>>;
  /** The settings that may contain JSON. A change to such a value is shown with one line per JSON member. */
  readonly json?: readonly string[];
  /**
   * Returns the condition under which the step runs, such as `unless test -e /srv/done`, or an empty string if it is
   * unconditional.
   */
  readonly condition?: (object: PlainObject) => string;
  /**
   * Returns an explanation for drift that originates outside the host, such as `its branch has moved` for a Git
   * checkout. Returns undefined for ordinary drift.
   */
  readonly drift?: (found: PlainObject) => string | undefined;
  /**
   * Returns a phrase for a conditional removal, such as `is removed if it is empty`, or undefined if the object is
   * always removed.
   */
  readonly removal?: (object: PlainObject) => string | undefined;
}

/** Checks whether a mode denies read access to the group and others. Plans must not show the content of such a file. */
export const isPrivateMode = (mode: number): boolean => (mode & 0o044) === 0;

/**
 * The maximum size in bytes of a local file for which a plan shows a line diff. The plan stores both versions for each
 * host.
 */
export const maxDiffBytes = 64 * 1024;

/** @module Options that let a resource type customise how its changes appear in human-readable plans. */

import type { PlainObject } from "../../values/plain-data.ts";
import type { PathFacts } from "./paths/path-facts.ts";

/** One line of a plan, with the sign that marks it as an addition, a removal or a change. */
export type PlanDetail = readonly [sign: "+" | "-" | "~", text: string];

/** The hooks that customise how a resource type is displayed in a plan. This is the untyped form of `DisplayHooks`. */
export interface UntypedPlanDisplayHooks {
  /**
   * Returns extra lines of plan output for changes that are not visible in the settings, such as the files in a copied
   * directory. Sensitive and unknown attributes are passed as placeholder strings.
   *
   * @param before the prior state, which is empty for a new resource
   */
  readonly details?: (before: PlainObject, after: PlainObject) => readonly PlanDetail[];
  /** The settings to omit from plan output, such as internal settings that Conn3x generates. */
  readonly hidden?: readonly string[];
  /**
   * Maps a setting that affects several objects to the computed attribute that lists their names, as in
   * `{ recurse: "differing" }`. The plan shows that list instead of the setting.
   */
  readonly names?: Readonly<Record<string, string>>;
  /** The settings that may contain JSON. The plan shows changes to them key by key instead of as one long string. */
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

/** Checks whether a mode is not world-readable. Plans must not show the content of such a file. */
export const isPrivateMode = (mode: number): boolean => (mode & 0o004) === 0;

/** Checks whether a file is not world-readable, or is below a directory that only its owner can enter. */
export const isPrivateFile = ({ mode, enclosed }: Pick<PathFacts, "mode" | "enclosed">): boolean =>
  enclosed === true || isPrivateMode(mode);

/**
 * The maximum size in bytes of a local file for which the plan shows a line-by-line diff. The limit keeps plans small,
 * because they store the old and new content for every host.
 */
export const maxDiffBytes = 64 * 1024;

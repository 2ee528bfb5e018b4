/**
 * @module Computed attributes that list the drift inside an object, such as the changed files of an archive.
 */
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { stringList } from "../../values/schema/schema.ts";
import { knownStrings } from "./plain-settings.ts";
import type { PlanDetail } from "./plan-display.ts";

/**
 * Declares a computed attribute that lists the drifted parts of an object. Its desired value is the empty list. The
 * settings in `follows` should be declared with `inheritsHostValue`.
 */
export const driftList = <N extends string>(follows: readonly N[], description: string) =>
  stringList({ computed: true, observed: true, follows, description });

/**
 * Returns one plan line for each {@link driftList} entry that the apply will revert. If a list is sensitive, its
 * argument is a placeholder string.
 */
export const listRevertedDrift = (
  before: DisplayedDriftList,
  after: DisplayedDriftList,
): readonly PlanDetail[] =>
  knownStrings(after).length > 0 ? [] : knownStrings(before).map((text) => ["~", text]);

type DisplayedDriftList = readonly string[] | string | null | undefined;

/** The maximum number of entries in a {@link driftList} that are stored and displayed. */
const maxListedNames = 15;

/** Truncates a list of names for a {@link driftList}, and appends the number of omitted names. */
export const truncateDriftList = (names: readonly string[]): string[] =>
  names.length <= maxListedNames
    ? [...names]
    : [...names.slice(0, maxListedNames), `(and ${names.length - maxListedNames} more)`];

/**
 * Checks whether the object is being created or any of the named settings changes to a value that is not equivalent.
 */
export const hasAnyChange = <S>(
  diff: ResourceDiff<S>,
  names: readonly (keyof NoInfer<S> & string)[],
): boolean => diff.creating || names.some((name) => diff.hasEffectiveChange(name));

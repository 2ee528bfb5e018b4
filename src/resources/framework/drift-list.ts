/**
 * @module Helpers for computed attributes that list the drifted parts of a resource, such as the modified files of an
 * extracted archive.
 */
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { stringList } from "../../values/schema/schema.ts";
import { knownStrings } from "./known-setting-values.ts";
import type { PlanDetail } from "./plan-display.ts";

/**
 * Declares a computed attribute that lists the drifted parts of a resource, such as modified files. The list is empty
 * when the host is up to date.
 *
 * @param follows the settings that the list depends on. Declare them with `inheritsHostValue`.
 */
export const driftList = <N extends string>(follows: readonly N[], description: string) =>
  stringList({ computed: true, observed: true, follows, description });

/**
 * Returns one line of plan output for each drifted item, such as a modified file, that the apply will revert. A
 * sensitive list is passed as a placeholder string.
 */
export const listRevertedDrift = (
  before: DisplayedDriftList,
  after: DisplayedDriftList,
): readonly PlanDetail[] =>
  knownStrings(after).length > 0 ? [] : knownStrings(before).map((text) => ["~", text]);

type DisplayedDriftList = readonly string[] | string | null | undefined;

/** The maximum number of drifted items, such as modified files, that are stored in the state and shown in a plan. */
const maxListedNames = 15;

/** Truncates a list of names for a {@link driftList}, and appends the number of omitted names. */
export const truncateDriftList = (names: readonly string[]): string[] =>
  names.length <= maxListedNames
    ? [...names]
    : [...names.slice(0, maxListedNames), `(and ${names.length - maxListedNames} more)`];

/**
 * Returns true if the resource is being created or any of the named settings is changing. Rewriting a value in an
 * equivalent form does not count as a change.
 */
export const hasAnyChange = <S>(
  diff: ResourceDiff<S>,
  names: readonly (keyof NoInfer<S> & string)[],
): boolean => diff.creating || names.some((name) => diff.hasEffectiveChange(name));

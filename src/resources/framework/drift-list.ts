/**
 * @module Computed attributes that list the drift inside an object, such as the changed files of an archive.
 */
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { stringList } from "../../values/schema/schema.ts";
import { stringsOf } from "./plain-settings.ts";
import type { Detail } from "./shown.ts";

/**
 * A computed list of what has drifted inside an object; a plan wants it empty. The settings that it follows belong in the
 * kind's `asFound`.
 */
export const driftList = <N extends string>(follows: readonly N[], description: string) =>
  stringList({ computed: true, observed: true, follows, description });

/** Returns the lines of a plan for a {@link driftList} that the apply empties. A string is the placeholder of a hidden list. */
export const listRevertedDrift = (before: DisplayedList, after: DisplayedList): readonly Detail[] =>
  stringsOf(after).length > 0 ? [] : stringsOf(before).map((text) => ["~", text]);

type DisplayedList = readonly string[] | string | null | undefined;

/** Elements of a {@link driftList} that are stored and shown. */
const mostListed = 15;

export const shortened = (names: readonly string[]): string[] =>
  names.length <= mostListed
    ? [...names]
    : [...names.slice(0, mostListed), `(and ${names.length - mostListed} more)`];

/** Whether the object is new, or one of these settings changes its meaning. */
export const changesAny = <S>(
  diff: ResourceDiff<S>,
  names: readonly (keyof NoInfer<S> & string)[],
): boolean => diff.creating || names.some((name) => diff.hasEffectiveChange(name));

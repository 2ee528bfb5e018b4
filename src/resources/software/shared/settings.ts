/**
 * @module Settings, checks and plan logic that the kinds which install software share.
 */
import { isDeepStrictEqual } from "node:util";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import { number, stringList } from "../../../values/schema/schema.ts";
import { wholeNumber } from "../../framework/checks.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import type { Detail } from "../../framework/shown.ts";

/**
 * URLs appear in plans, states and error messages. Over HTTP a user name cannot be told from a token.
 * @param instead where credentials belong
 */
export function withoutPassword(url: string, instead: string): string | undefined {
  if (/^[a-z][a-z\d+.-]*:\/\/[^/@]*:[^/]*@/i.test(url)) return `must not contain a password: ${instead}`;
  return /^(?:[a-z]+\+)*https?:\/\/[^/?#]*@/i.test(url)
    ? `must not contain a token or user name before "@": ${instead}`
    : undefined;
}

const defaultTimeout = 3600;

export const timeout = number({
  optional: true,
  hostEffect: false,
  describe: `Seconds after which the work on the host is stopped and fails. Default ${defaultTimeout}.`,
  check: wholeNumber(1),
});

export const timeoutOf = (object: PlainObject): number => Number(object.timeout ?? defaultTimeout);

/** `state` as the host has it, in the object's spelling where that means the same. */
export function observeState(object: PlainObject, isInstalled: boolean): Plain {
  if (isInstalled === (object.state !== "absent")) return object.state ?? null;
  return isInstalled ? "present" : "absent";
}

/**
 * A computed list of what has drifted inside an object; a plan wants it empty. The settings that it follows belong in the
 * kind's `asFound`.
 */
export const driftList = (follows: readonly string[], describe: string) =>
  stringList({ computed: true, observed: true, follows, describe });

/** The lines of a plan for a {@link driftList} that the apply empties. */
export const driftDetails =
  (name: string) =>
  (before: PlainObject, after: PlainObject): readonly Detail[] =>
    stringsOf(after[name]).length > 0 ? [] : stringsOf(before[name]).map((text) => ["~", text]);

/** Elements of a {@link driftList} that are stored and shown. */
const mostListed = 15;

export const shortened = (names: readonly string[]): string[] =>
  names.length <= mostListed
    ? [...names]
    : [...names.slice(0, mostListed), `(and ${names.length - mostListed} more)`];

/** Whether the object is new, or one of these settings changes its meaning. */
export const changesAny = (diff: ResourceDiff, names: readonly string[]): boolean =>
  diff.creating || names.some((name) => diff.meansOther(name));

/** Whether one of these settings differs from the stored object's; without a stored object, whether one is set. */
export const isEdited = (
  want: PlainObject,
  prior: PlainObject | undefined,
  names: readonly string[],
): boolean => names.some((name) => !isDeepStrictEqual(want[name], prior?.[name] ?? null));

/** @module Provides the settings and helpers that the software resource types share. */

import { unescape as percentDecode } from "node:querystring";
import { isDeepStrictEqual } from "node:util";
import { type ApplyRequest, number, type SettingName, wholeNumber } from "../../framework/index.ts";

const defaultTimeout = 3600;

export const timeout = number({
  optional: true,
  hostEffect: false,
  description: `The maximum number of seconds that the operation may run on the host before it is stopped and the step fails. Defaults to ${defaultTimeout}.`,
  check: wholeNumber(1),
});

/** Returns the step's `timeout` in seconds, or the default of one hour. */
export const getTimeout = (settings: { readonly timeout: number | null }): number =>
  settings.timeout ?? defaultTimeout;

/**
 * Checks whether any of the named settings has changed since the last apply. For a new resource, it checks whether any
 * of them is set. Explicitly setting the default value counts as a change.
 */
export const isEdited = <S>(
  { desired, prior, isSet, wasSet }: Pick<ApplyRequest<S, unknown>, "desired" | "prior" | "isSet" | "wasSet">,
  names: readonly SettingName<NoInfer<S>>[],
): boolean =>
  names.some(
    (name) =>
      isSet(name) !== wasSet(name) || (isSet(name) && !isDeepStrictEqual(desired[name], prior?.[name])),
  );

/**
 * Converts an absolute path or a `file:` URL (RFC 8089) to a path on the host. Returns undefined for remote URLs and
 * relative paths. For pip URLs such as `git+file:`, the trailing `@REVISION` is removed.
 */
export function toLocalPath(location: string): string | undefined {
  if (location.startsWith("/")) return location;
  const [, vcs, path] = /^(\w+\+)?file:(?:\/\/[^/]*)?(\/[^#?]*)/i.exec(location) ?? [];
  if (path === undefined) return undefined;
  // NUL is replaced because neither a file name nor a shell word can contain it.
  return percentDecode(vcs === undefined ? path : path.replace(/@[^@]*$/, "")).replaceAll("\0", "\x01");
}

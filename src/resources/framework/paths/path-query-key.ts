/**
 * @module Defines the input of a path query, which is a path plus a follow-symlinks flag, and derives it from a step's
 * settings.
 */

import type { MaybeUnknown } from "../../../values/plain-data.ts";
import type { Ignored } from "../typed-settings.ts";

/**
 * A setting's value, which may also be unknown, ignored or null. It is undefined if the resource type has no such
 * setting.
 */
export type OptionalSetting<T extends string | boolean> = MaybeUnknown<T> | Ignored | null | undefined;

/**
 * A path to query, and whether to follow a symbolic link at that path. A file of {@link hugeFileBytes} or more is hashed
 * only with `mayBeHuge`, because its size otherwise shows that it has the wrong content.
 */
export type PathQueryKey =
  readonly [path: string, follow: boolean] | readonly [path: string, follow: boolean, mayBeHuge: true];

/** The smallest size in bytes that has nine digits, which `c3x_hash_if_useful` tests for. */
export const hugeFileBytes = 100_000_000;

/** The `path` and `follow` settings of a step. */
export type PathSettings = { readonly path: string; readonly follow?: OptionalSetting<boolean> };

export const pathSubject = (settings: PathSettings): PathQueryKey => [
  settings.path,
  shouldFollowLink(settings),
];

export const getSubjectPath = ([path]: PathQueryKey): string => path;

/** Returns whether the settings specify that a symbolic link at the path is followed. */
export const shouldFollowLink = (settings: PathSettings): boolean => settings.follow === true;

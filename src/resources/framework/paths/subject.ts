/** @module Defines the subject of a path query and derives it from a step's settings. */

import type { MaybeUnknown } from "../../../values/plain.ts";
import type { Ignored } from "../typed-settings.ts";

/** The value of a setting in any phase, or undefined if the kind does not have the setting. */
export type OptionalSetting<T extends string | boolean> = MaybeUnknown<T> | Ignored | null | undefined;

/** A path to query, and whether to follow a symbolic link at that path. */
export type PathSubject = readonly [path: string, follow: boolean];

/** The settings that locate an object. */
export type PathSettings = { readonly path: string; readonly follow?: OptionalSetting<boolean> };

export const pathSubject = (settings: PathSettings): PathSubject => [
  settings.path,
  shouldFollowLink(settings),
];

export const getSubjectPath = ([path]: PathSubject): string => path;

/** Returns whether the settings specify that a symbolic link at the path is followed. */
export const shouldFollowLink = (settings: PathSettings): boolean => settings.follow === true;

/**
 * @module What is asked about an object at a path.
 */

import type { MaybeUnknown } from "../../../values/plain.ts";
import type { Ignored } from "../typed-settings.ts";

/** A setting in any phase. It is undefined if the kind does not have it. */
export type OptionalSetting<T extends string | boolean> = MaybeUnknown<T> | Ignored | null | undefined;

/** A path, and whether a symbolic link there counts for what it leads to. */
export type PathSubject = readonly [path: string, follow: boolean];

/** The settings that locate an object. */
export type PathSettings = { readonly path: string; readonly follow?: OptionalSetting<boolean> };

export const pathSubject = (settings: PathSettings): PathSubject => [settings.path, follows(settings)];

export const pathOf = ([path]: PathSubject): string => path;

/** Whether a symbolic link at the path counts for what it leads to. */
export const follows = (settings: PathSettings): boolean => settings.follow === true;

/**
 * @module What is asked about an object at a path.
 */

import type { PlainObject } from "../../../values/plain.ts";
import type { OptionalSetting } from "./settings.ts";

/** A path, and whether a symbolic link there counts for what it leads to. */
export type PathSubject = readonly [path: string, follow: boolean];

/** The settings that locate an object. */
export type PathSettings = { readonly path: string; readonly follow?: OptionalSetting<boolean> };

export const pathSubject = (object: PathSettings | PlainObject): PathSubject => [
  String(object.path),
  follows(object),
];

export const pathOf = ([path]: PathSubject): string => path;

/** Whether a symbolic link at the path counts for what it leads to. */
export const follows = (object: PathSettings | PlainObject): boolean => object.follow === true;

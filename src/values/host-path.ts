/** @module Normalises paths on hosts so that they can be compared as strings. */

/** Removes repeated and trailing slashes from a path. `/srv//x/` becomes `/srv/x`, and `/` becomes the empty string. */
export const removeExtraSlashes = (path: string): string => path.replace(/\/(?=\/|$)/g, "");

/** Checks whether a normalised absolute path is the given directory or lies below it. */
export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(directory === "/" ? "/" : `${directory}/`);

/** @module Normalises paths on hosts so that they can be compared as strings. */

/** Removes repeated and trailing slashes from a path. `/srv//x/` becomes `/srv/x`, and `/` becomes the empty string. */
export const removeExtraSlashes = (path: string): string => path.replace(/\/(?=\/|$)/g, "");

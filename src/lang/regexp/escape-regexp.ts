/** @module Converts literal text to the source of a JavaScript regular expression. */

/** Escapes every character that has a special meaning outside a character class. */
export const escapeRegExp = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

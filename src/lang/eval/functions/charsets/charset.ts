/** @module Defines the interface of a character encoding. */

/** A character encoding for `textencodebase64` and `textdecodebase64`. */
export interface Charset {
  /** Returns undefined if the string contains a character that the encoding cannot represent. */
  readonly encode: (text: string) => Buffer | undefined;
  /** Returns undefined, or a string that contains U+FFFD, if the bytes are invalid. */
  readonly decode: (bytes: Buffer) => string | undefined;
}

/** @module Converts bytes to text. UTF-8 is the only encoding, and invalid bytes are never replaced. */

import { constants, isUtf8 } from "node:buffer";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Decodes UTF-8, and keeps a byte order mark. Returns undefined if the bytes are not valid UTF-8. */
export function tryDecodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Decodes a user's text file.
 *
 * @param keepsMark whether to keep a byte order mark, for text that is copied rather than parsed
 * @throws an error in the form of a system error, so that callers report it like any other failure to read the file
 */
export function decodeText(bytes: Uint8Array, { keepsMark = false } = {}): string {
  if (bytes.length > constants.MAX_STRING_LENGTH) throw createLengthError();
  const text = tryDecodeUtf8(bytes);
  if (text !== undefined) return keepsMark ? text : text.replace(/^\ufeff/, "");
  throw createEncodingError();
}

/** Checks a file like {@link decodeText}, but returns its bytes without the mark, because they may not fit in a string. */
export function requireUtf8(bytes: Buffer): Buffer {
  if (!isUtf8(bytes)) throw createEncodingError();
  return bytes.subarray(bytes.toString("utf8", 0, 3) === "\ufeff" ? 3 : 0);
}

const createEncodingError = (): Error =>
  Object.assign(new Error("the file is not valid UTF-8. Save it with the UTF-8 encoding"), {
    code: "EILSEQ",
    syscall: "read",
  });

/** Describes Node's error `ERR_STRING_TOO_LONG` for a file. */
export const textTooLong = "the file is too large, because Conn3x can only load text below 512 MiB";

const createLengthError = (): Error =>
  Object.assign(new Error(textTooLong), { code: "ERR_STRING_TOO_LONG", syscall: "read" });

/** Checks whether an error means that a file could not be converted to text. */
export const isEncodingError = (error: unknown): error is Error =>
  ["EILSEQ", "ERR_STRING_TOO_LONG"].includes(String((error as NodeJS.ErrnoException).code));

/**
 * Decodes a file that OpenSSH or age reads as bytes, so that its comments can have any 8-bit encoding.
 *
 * @throws the error of {@link decodeText} for UTF-16, whose byte order mark starts with 0xFE or 0xFF
 */
export const decodeLoginFile = (bytes: Buffer): string =>
  (bytes[0] ?? 0) >= 0xfe ? decodeText(bytes) : bytes.toString();

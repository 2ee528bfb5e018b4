/** @module Validates Base64 as Go's `encoding/base64` does. */

/** Checks whether a string is valid Base64. Padding is required, and line breaks are ignored. */
export function isBase64(encoded: string): boolean {
  const compact = encoded.replace(/[\r\n]/g, "");
  return compact.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(compact);
}

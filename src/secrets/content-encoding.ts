/** @module Converts decrypted bytes to a string. An HCL string cannot hold arbitrary bytes, so they need base64. */
import { tryDecodeUtf8 } from "../diagnostics/decode-text.ts";
import { DecryptionError } from "./decryption-error.ts";

/** The ways to represent decrypted bytes as a string: as the UTF-8 text that they contain, or in base64 (RFC 4648). */
export const contentEncodings = ["text", "base64"] as const;

export type ContentEncoding = (typeof contentEncodings)[number];

/**
 * Returns decrypted bytes as a string. Text keeps its byte order mark.
 *
 * @throws DecryptionError if the encoding is `text` and the data is not valid UTF-8
 */
export function encodeContent(data: Uint8Array, encoding: ContentEncoding): string {
  if (encoding === "base64") return Buffer.from(data).toString("base64");
  const text = tryDecodeUtf8(data);
  if (text !== undefined) return text;
  throw new DecryptionError(
    'the decrypted data is not UTF-8 text. To read a binary file, use the function sops_base64, age_base64 or ansible_vault_base64, or set encoding = "base64" in an ephemeral resource',
  );
}

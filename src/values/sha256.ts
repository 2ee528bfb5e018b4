/** @module Hashes content that is in memory. */
import { hash } from "node:crypto";

/** Returns the SHA-256 digest in hexadecimal. A string is encoded as UTF-8. */
export const computeSha256 = (content: Buffer | string): string => hash("sha256", content);

/** Returns the first 16 hexadecimal digits of the digest, for use as a name. */
export const computeShortHash = (text: string): string => computeSha256(text).slice(0, 16);

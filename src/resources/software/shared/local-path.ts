/**
 * @module Recognises locations that name a file on the host.
 */
import { unescape as percentDecode } from "node:querystring";

/**
 * Returns the path on the host that an absolute path or a `file:` URL (RFC 8089) names, and undefined for any other location.
 * Of pip's `git+file:` and similar URLs, the revision after the last `@` is dropped.
 */
export function localPath(location: string): string | undefined {
  if (location.startsWith("/")) return location;
  const [, vcs, path] = /^(\w+\+)?file:(?:\/\/[^/]*)?(\/[^#?]*)/i.exec(location) ?? [];
  if (path === undefined) return undefined;
  // No file name contains a NUL, and no shell word can.
  return percentDecode(vcs === undefined ? path : path.replace(/@[^@]*$/, "")).replaceAll("\0", "\x01");
}

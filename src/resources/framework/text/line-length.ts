/**
 * @module Limits the length of lines in files whose reader has a fixed buffer, and treats the rest of a longer line as another line.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { MaybeUnknown } from "../../../values/plain.ts";
import { obstacle } from "../obstacles.ts";
import { simplePath } from "../paths/settings.ts";

/** The readers split after 4094 and 1023 bytes. The limits leave room for the spacing that an edit keeps. */
const readers = [
  { name: "MySQL and MariaDB", files: /\/(?:mysql|my\.cnf\.d)\/.*\.cnf$|[/.]my\.cnf$/, maxBytes: 4000 },
  { name: "The shadow utilities", files: /\/etc\/(?:login\.defs|default\/useradd)$/, maxBytes: 900 },
  { name: "PAM sessions", files: /\/etc\/security\/limits\.(?:conf$|d\/)/, maxBytes: 900 },
];

/** Returns an error at `attribute` if the program that reads the step's file could split `line`. */
export function checkLineLength(
  { path, state }: { readonly path: MaybeUnknown<string>; readonly state: MaybeUnknown<string> },
  attribute: string,
  line: string,
): readonly Diagnostic[] {
  if (typeof path !== "string" || state === "absent") return [];
  const reader = readers.find(({ files }) => files.test(simplePath(path)));
  if (reader === undefined || Buffer.byteLength(line) <= reader.maxBytes) return [];
  const detail = `${reader.name} read the rest of a long line in this file as another setting. Shorten the line to at most ${reader.maxBytes} bytes.`;
  return [obstacle(attribute, "line-too-long", "Line is too long", detail)];
}

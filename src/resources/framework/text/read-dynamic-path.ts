/**
 * @module Reads a file whose path is computed on the host, such as `$home/.ssh/authorized_keys`. This is safe in the
 * directories of untrusted users, but starts up to four processes per file. If the path is known in advance, use
 * `read.ts` instead.
 *
 * Queries that use this module should set `hidesResponse: true` and `maxResponseBytes: maxContentsResponseBytes`.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { walkFunctions } from "../../../host/shell/walk/safe-walk.ts";
import { safetyCheckFunctions } from "../../../host/shell/walk/safety-checks.ts";
import { type ReadResult, ResponseError } from "../fact-query.ts";
import { maxContentBytes } from "../paths/file-contents.ts";
import { takePaths } from "../paths/path-facts.ts";
import { inspectPathFunction } from "../paths/path-safety-scan.ts";
import type { Sections } from "../query-output-sections.ts";
import printTextFileLibrary from "./print-text-file.sh";
import { asEditedFile, type TextFile } from "./text-file.ts";

/**
 * Defines `c3x_print_text_file PATH FOLLOW [SECTION]`, which prints a section for {@link parseTextFile}. PATH must be
 * absolute. FOLLOW is `y` to follow a symbolic link at PATH, and `n` otherwise.
 */
export const printTextFileFunction: Script = lines([
  walkFunctions,
  safetyCheckFunctions,
  inspectPathFunction,
  script`c3x_text_limit=${maxContentBytes}`,
  raw(printTextFileLibrary),
]);

/**
 * Parses the output of one call to the shell function `c3x_print_text_file` into the file's content and metadata.
 * @param path the path that was passed to the shell function
 * @param name the name of the output section
 * @throws ResponseError if the output is malformed or the file changed while it was being read
 */
export function parseTextFile(record: Sections, path: string, name = "text"): ReadResult<TextFile> {
  const section = record.bytes(name) ?? Buffer.alloc(0);
  const { found, rest: printed } = takePaths(section, [[path, false]], false);
  const one = found[0]!;
  if (one.state !== "present" || one.facts.kind !== "file" || printed.length === 0) return asEditedFile(one);
  // Skip the empty line that precedes the content.
  const content = printed.subarray(1);
  if (content.length !== one.facts.size)
    throw new ResponseError("changed while it was being read", { failureCause: "edit-conflict" });
  return asEditedFile({ ...one, facts: { ...one.facts, content } });
}

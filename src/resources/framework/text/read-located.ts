/**
 * @module Reads a file whose path a script works out on the host, such as `$home/.ssh/authorized_keys`. It is safe in the
 * directories of hostile users, and costs up to four processes a file: where the path is known, use `read.ts`.
 *
 * Facts that use it set `hidesAnswer: true` and `most: mostOfContents`.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { walk } from "../../../host/shell/walk/go.ts";
import { held } from "../../../host/shell/walk/held.ts";
import { largestContent } from "../paths/file-contents.ts";
import { takePaths } from "../paths/path-facts.ts";
import { lookAtOne } from "../paths/path-survey.ts";
import { AnswerError, type Found } from "../reading.ts";
import type { Sections } from "../sections.ts";
import printTextFileLibrary from "./print-text-file.sh";
import { asTextFile, type TextFile } from "./text-file.ts";

/**
 * Defines `c3x_print_text_file PATH FOLLOW [SECTION]`, which prints the section for {@link parseTextFile}. PATH is absolute; FOLLOW is `y` or `n`, for
 * a symbolic link at it.
 */
export const textFunction: Script = lines([
  walk,
  held,
  lookAtOne,
  script`c3x_text_limit=${largestContent}`,
  raw(printTextFileLibrary),
]);

/**
 * @param record in which `c3x_print_text_file` was called once for the section
 * @param path that it was called with
 * @throws AnswerError when it is something else, or the file changed while it was read
 */
export function parseTextFile(record: Sections, path: string, name = "text"): Found<TextFile> {
  const section = record.bytes(name) ?? Buffer.alloc(0);
  const { found, rest: printed } = takePaths(section, [[path, false]], false);
  const one = found[0]!;
  if (one.state !== "present" || one.facts.kind !== "file" || printed.length === 0) return asTextFile(one);
  // After the empty line that announces it.
  const content = printed.subarray(1);
  if (content.length !== one.facts.size) throw new AnswerError("changed while it was being read");
  return asTextFile({ ...one, facts: { ...one.facts, content } });
}

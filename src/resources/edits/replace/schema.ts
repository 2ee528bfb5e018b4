/**
 * @module Settings of `conn3x_replace`.
 */

import { absolutePath, checkRegexp, editWriteSettings, number, string } from "../../framework/index.ts";

export const editSettings = ["regexp", "replacement", "after", "before"] as const;

export type ReplaceSettings = typeof replaceSettings;

export const replaceSettings = {
  path: absolutePath({ isFile: true, amends: "content" }),
  regexp: string({
    required: true,
    inheritsHostValue: true,
    check: checkRegexp,
    description:
      "The regular expression to search for, in RE2 syntax. It is matched against the whole file. `^` and `$` match at the start and end of each line, `\\n` matches a line ending, and `(?s)` allows `.` to match line endings.",
  }),
  replacement: string({
    affectsOtherSteps: true,
    required: true,
    description:
      "The string that replaces each match. An empty string removes the match. Use `\\1` to `\\9`, `\\g<10>` or `\\g<name>` to refer to capture groups, and `\\\\` for a literal backslash.",
  }),
  after: string({
    optional: true,
    check: checkRegexp,
    description:
      "A regular expression that marks the start of the search. Only the text after its first match is searched. If it does not match, the file is left unchanged.",
  }),
  before: string({
    optional: true,
    check: checkRegexp,
    description:
      "A regular expression that marks the end of the search. The search stops at its first match that follows `after`. If it does not match, the file is left unchanged.",
  }),
  ...editWriteSettings,
  pending: number({
    computed: true,
    observed: true,
    follows: ["regexp"],
    description: "The number of matches that still need to be replaced. It is 0 after an apply.",
  }),
};

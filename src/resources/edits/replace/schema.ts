/**
 * @module Settings of `conn3x_replace`.
 */

import {
  absolutePath,
  badRegexp,
  hideValues,
  number,
  type Occupies,
  string,
  writeSettings,
} from "../../framework/index.ts";
import { knownReplacement, replaceAll } from "./edit.ts";

export const editSettings = ["regexp", "replacement", "after", "before"] as const;

const editedFile: Occupies<(typeof editSettings)[number] | "follow"> = (known) => {
  const file = { what: "file", followsLinks: known("follow") === true } as const;
  const [regexp, replacement, after, before] = editSettings.map(known);
  const edit = knownReplacement({ regexp, replacement, after, before });
  const isBad = (source: string | null) => source !== null && badRegexp(source, hideValues) !== undefined;
  if (edit === undefined || [edit.regexp, edit.after, edit.before].some(isBad)) return file;
  return { ...file, edits: (content) => replaceAll(Buffer.from(content).toString(), edit).changes > 0 };
};

export type ReplaceSettings = typeof replaceSettings;

export const replaceSettings = {
  path: absolutePath(editedFile),
  regexp: string({
    required: true,
    inheritsHostValue: true,
    check: badRegexp,
    description:
      "In RE2's syntax, matched against the whole text: `^` and `$` match at each line, `\\n` is a line end, and `(?s)` lets `.` match that too.",
  }),
  replacement: string({
    required: true,
    description:
      "What each match becomes; empty removes it. `\\1` to `\\9`, `\\g<10>` and `\\g<name>` refer to groups; `\\\\` is a backslash.",
  }),
  after: string({
    optional: true,
    check: badRegexp,
    description:
      "A regular expression: only what follows its first match is searched, and nothing without one.",
  }),
  before: string({
    optional: true,
    check: badRegexp,
    description:
      "A regular expression: the search ends at its first match after `after`. Without one nothing is searched.",
  }),
  ...writeSettings,
  pending: number({
    computed: true,
    observed: true,
    follows: ["regexp"],
    description: "How many matches are still to be replaced: 0 after an apply.",
  }),
};

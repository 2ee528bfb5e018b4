/**
 * @module Settings of `conn3x_line`.
 */

import {
  absolutePath,
  anchorSettings,
  badRegexp,
  bool,
  hideValues,
  type Occupant,
  type Occupies,
  onRemove,
  partPresence,
  type SettingReader,
  string,
  writeSettings,
} from "../../framework/index.ts";
import { changes, type Line } from "./edit.ts";

const editSettings = ["line", "regexp", "state", "backrefs"] as const;

type EditSetting = (typeof editSettings)[number];

/** A line that must not be there needs no file. */
const fileOfLine: Occupies<EditSetting | "follow"> = (known) => {
  const edits = editOf(known);
  const what = known("state") === "absent" ? "nothing" : "file";
  return { what, followsLinks: known("follow") === true, ...(edits && { edits }) };
};

/** Undefined where it is not known what the edit is. */
function editOf(known: SettingReader<EditSetting>): Occupant["edits"] {
  const [line, regexp, state, backrefs] = editSettings.map(known);
  const isKnown = line !== undefined && regexp !== undefined && state !== undefined && backrefs !== undefined;
  if (!isKnown || (typeof regexp === "string" && badRegexp(regexp, hideValues) !== undefined))
    return undefined;
  // The core reads these settings from the same step, but without their types.
  const settings = { line, regexp, state, backrefs } as Line;
  return (content) => changes(Buffer.from(content), settings);
}

export type LineSettings = typeof lineSettings;

export const lineSettings = {
  path: absolutePath(fileOfLine),
  line: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description: "The line, without its end. Needed unless `state` is `absent` and `regexp` is set.",
    check: (line) =>
      /[\r\n]/.test(line) ? "must be one line: use one step for each, or a file for all of them" : undefined,
  }),
  regexp: string({
    optional: true,
    description:
      'Which line it is: the last one that matches is replaced by `line`; with `state = "absent"` all that match are removed, and the plan shows them. It must match `line` too (a warning says where not), and must not match whatever a line has. Without a match, or unset, `line` itself is looked for, and inserted where it is missing.',
    check: badRegexp,
  }),
  backrefs: bool({
    default: false,
    optional: true,
    description:
      "Whether `line` refers to groups of `regexp`: `\\1` to `\\9`, `\\g<10>`, `\\g<name>`; `\\\\` is a backslash. Without a match nothing is inserted. Default false.",
  }),
  ...anchorSettings("line"),
  state: partPresence(),
  create: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether a missing file is created, with mode `0644`; it is removed with the line if nothing else is in it. Default false: that is an error.",
  }),
  ...writeSettings,
  on_remove: onRemove,
};

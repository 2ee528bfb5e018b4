/**
 * @module Settings of `conn3x_line`.
 */

import type { Plain } from "../../../values/plain.ts";
import {
  bool,
  hideValues,
  type Occupant,
  type Occupies,
  type ResourceSchema,
  string,
} from "../../../values/schema/schema.ts";
import { absolutePath } from "../../framework/paths/settings.ts";
import { badRegexp } from "../../framework/regexp.ts";
import { hostResource, onRemove, presence } from "../../framework/settings.ts";
import { anchorSettings, writeSettings } from "../../framework/text/edit-settings.ts";
import { changes } from "./edit.ts";
import { withDigest } from "./id.ts";

/** A line that must not be there needs no file. */
const fileOfLine: Occupies = (setting) => {
  const edits = editOf(setting);
  const what = setting("state") === "absent" ? "nothing" : "file";
  return { what, followsLinks: setting("follow") === true, ...(edits && { edits }) };
};

/** Undefined where it is not known what the edit is. */
function editOf(setting: (name: string) => Plain | undefined): Occupant["edits"] {
  const [line, regexp, state, backrefs] = ["line", "regexp", "state", "backrefs"].map(setting);
  const isKnown = line !== undefined && regexp !== undefined && state !== undefined && backrefs !== undefined;
  if (!isKnown || (typeof regexp === "string" && badRegexp(regexp, hideValues) !== undefined))
    return undefined;
  return (content) => changes(Buffer.from(content), { line, regexp, state, backrefs });
}

const settings = hostResource(
  "One line of a text file. All other lines keep their bytes. Regular expressions have RE2's syntax, as in the language's `regex`: `(?i)` at the start ignores case, there is no look-around, and no pattern takes long. They are matched against each line without its end. Imported as `PATH:REGEXP`.",
  {
    path: absolutePath(fileOfLine),
    line: string({
      optional: true,
      observed: true,
      describe: "The line, without its end. Needed unless `state` is `absent` and `regexp` is set.",
      check: (line) =>
        /[\r\n]/.test(line)
          ? "must be one line: use one step for each, or a file for all of them"
          : undefined,
    }),
    regexp: string({
      optional: true,
      describe:
        'Which line it is: the last one that matches is replaced by `line`; with `state = "absent"` all that match are removed, and the plan shows them. It must match `line` too (a warning says where not), and must not match whatever a line has. Without a match, or unset, `line` itself is looked for, and inserted where it is missing.',
      check: badRegexp,
    }),
    backrefs: bool({
      standard: false,
      optional: true,
      describe:
        "Whether `line` refers to groups of `regexp`: `\\1` to `\\9`, `\\g<10>`, `\\g<name>`; `\\\\` is a backslash. Without a match nothing is inserted. Default false.",
    }),
    ...anchorSettings("line"),
    state: presence(),
    create: bool({
      optional: true,
      hostEffect: false,
      describe:
        "Whether a missing file is created, with mode `0644`; it is removed with the line if nothing else is in it. Default false: that is an error.",
    }),
    ...writeSettings,
    on_remove: onRemove,
  },
);

export const lineSchema: ResourceSchema = { ...settings, version: 1, upgrade: withDigest };

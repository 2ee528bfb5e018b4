/**
 * @module Settings of `conn3x_ini`.
 */

import {
  absolutePath,
  badName,
  bool,
  createSettings,
  fileOfPart,
  hasLineBreak,
  onRemove,
  partPresence,
  string,
  stringList,
  writeSettings,
} from "../../framework/index.ts";
import { iniPart } from "./edit.ts";

/** Git reads the text after a header's closing bracket as further sections and keys (git-config(1), "Syntax"). */
function badSection(name: string): string | undefined {
  if (/^\[.*\]$/.test(name)) return "must be written without its brackets";
  if (/\]./.test(name.replace(/"(?:\\.|[^"\\])*"/g, '""')))
    return 'must not have text after a "]" outside double quotes, because the bracket ends the section header';
  return badName(name);
}

const badValue = (value: string): string | undefined =>
  value !== value.trim() || hasLineBreak(value)
    ? "must be one line, without white space around it"
    : undefined;

export type IniSettings = typeof iniSettings;

export const iniSettings = {
  path: absolutePath(fileOfPart(iniPart)),
  section: string({
    optional: true,
    identity: true,
    description: "Name of the section, which is added if it is missing. Unset: before the first section.",
    check: badSection,
  }),
  key: string({
    required: true,
    identity: true,
    description: "Name of the key.",
    check: (key) =>
      /^[#;[]|=/.test(key) ? 'must not contain "=", nor begin with "#", ";" or "["' : badName(key),
  }),
  value: string({
    optional: true,
    observed: true,
    oneOf: "value",
    description:
      "The value as it is written in the file, with quotes if it needs them. Further lines of the key are removed. A line that the reader would split is an error: more than 4000 bytes in the option files of MySQL, or 900 in `login.defs`.",
    check: badValue,
  }),
  values: stringList({
    optional: true,
    observed: true,
    oneOf: "value",
    description: "For a key that is repeated: all of its values, in order, one line each.",
    check: (values) =>
      values.length === 0
        ? 'must not be empty: to remove the key set state = "absent"'
        : values.map(badValue).find(Boolean),
  }),
  separator: string({
    optional: true,
    description:
      'What stands between key and value in a new line: `"="`, `" = "`, `": "`, or `" "` for files like `login.defs`. Empty, with an empty value, for a key that stands alone. Default: `=`, spaced as elsewhere in the file.',
    check: (text) =>
      /^[ \t]*[=:]?[ \t]*$/.test(text)
        ? undefined
        : 'must be "=" or ":" with optional blanks, or only blanks',
  }),
  inline_comments: bool({
    optional: true,
    default: false,
    description:
      "Whether `#` or `;` after white space begins a comment, as in `postgresql.conf`; it is then kept. Default false: it is part of the value.",
  }),
  ignore_case: bool({
    optional: true,
    default: false,
    description: "Whether section and key are found in any case, as Samba and Git do. Default false.",
  }),
  state: partPresence(),
  ...createSettings,
  ...writeSettings,
  on_remove: onRemove,
};

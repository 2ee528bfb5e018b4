/**
 * @module Settings of `conn3x_line`.
 */

import {
  absolutePath,
  anchorSettings,
  bool,
  checkRegexp,
  createdFileRole,
  editWriteSettings,
  onRemove,
  partPresence,
  secretForm,
  secretIntact,
  string,
} from "../../framework/index.ts";

const checkSingleLine = (line: string): string | undefined =>
  /[\r\n]/.test(line)
    ? "must be a single line. For multiple lines, use a block step, a file step or one step per line"
    : undefined;

export type LineSettings = typeof lineSettings;

export const lineSettings = {
  path: absolutePath({ isFile: true, amends: "content" }),
  line: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    oneOf: "line",
    description:
      "The text of the line, without a line ending. This setting or `secret_line` is required unless `state` is `absent` and `regexp` is set.",
    check: checkSingleLine,
  }),
  secret_line: string({
    ...secretForm(
      "line",
      " It requires a `regexp` that matches the line without containing the secret, such as `^DB_PASSWORD=`. Changing that pattern forces replacement.",
    ),
    check: checkSingleLine,
  }),
  regexp: string({
    optional: true,
    description:
      'A regular expression that identifies the line. The last matching line is replaced with `line`, or every matching line if the pattern does not match `line` itself. With `state = "absent"`, all matching lines are removed, and the plan lists them. Without a match, Conn3x searches for the exact text of `line`.',
    check: checkRegexp,
  }),
  backrefs: bool({
    default: false,
    optional: true,
    description:
      "Whether `line` contains backreferences to the capture groups of `regexp`, written as `\\1` to `\\9`, `\\g<10>` or `\\g<name>`. Use `\\\\` for a literal backslash. If no line matches, the file is left unchanged. Defaults to `false`.",
  }),
  ...anchorSettings("line"),
  state: partPresence(),
  create: bool({
    hostPath: createdFileRole,
    optional: true,
    hostEffect: false,
    description:
      "Whether to create the file if it does not exist, along with missing parent directories. Its mode is `0644`, or `0600` with `secret_line`. A file created this way is deleted when the line is removed, unless it has other content. Defaults to `false`, which makes a missing file an error.",
  }),
  ...editWriteSettings,
  secret_intact: secretIntact("secret_line"),
  on_remove: onRemove,
};

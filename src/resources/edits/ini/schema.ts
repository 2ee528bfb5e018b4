/**
 * @module Settings of `conn3x_ini`.
 */

import {
  absolutePath,
  bool,
  checkEntryName,
  createSettings,
  editWriteSettings,
  hasLineBreak,
  onRemove,
  partPresence,
  secretForm,
  secretIntact,
  string,
  stringList,
} from "../../framework/index.ts";

/**
 * Validates a section name. Text after a closing bracket is rejected because Git would parse it as further sections and
 * keys (git-config(1), "Syntax").
 */
function checkSectionName(name: string): string | undefined {
  if (/^\[.*\]$/.test(name)) return "must not be enclosed in brackets";
  if (/\]./.test(name.replace(/"(?:\\.|[^"\\])*"/g, '""')))
    return 'must not have text after a "]" outside double quotes, because the bracket ends the section header';
  return checkEntryName(name);
}

const checkValue = (value: string): string | undefined =>
  value !== value.trim() || hasLineBreak(value)
    ? "must be a single line without leading or trailing whitespace"
    : undefined;

export type IniSettings = typeof iniSettings;

export const iniSettings = {
  path: absolutePath({ isFile: true, amends: "content" }),
  section: string({
    optional: true,
    identity: true,
    description:
      "The name of the section, which is created if it does not exist. Without it, the key is placed before the first section. PHP ignores all section headers except `[PATH=…]` and `[HOST=…]`, so in its configuration files an existing key is found in any other section. This does not apply to `extension` and `zend_extension`, which can be repeated.",
    check: checkSectionName,
  }),
  section_with: string({
    optional: true,
    identity: true,
    outsideResourceIdentity: true,
    description:
      "Selects the section that has this entry, such as `Destination=10.1.0.0/16`, among sections with the same name. If there is none, a section with this entry is added. Removing the entry's own key removes the whole section. You need it for the repeated sections of systemd-networkd and WireGuard, such as `[Route]` and `[Peer]`.",
    check: (text) =>
      /^[^#;[=\s][^=]*=\s*\S/.test(text) ? checkValue(text) : 'must have the form "KEY=VALUE"',
  }),
  key: string({
    required: true,
    identity: true,
    description:
      "The name of the key. In the usual files of MySQL, PostgreSQL, Samba, Git, WireGuard and known Python programs, names are compared as the program does, so that `max_connections` matches `max-connections` in `my.cnf`.",
    check: (key) =>
      /^[#;[]|=/.test(key) ? 'must not contain "=" or start with "#", ";" or "["' : checkEntryName(key),
  }),
  value: string({
    optional: true,
    observed: true,
    oneOf: "value",
    description:
      "The value exactly as it should appear in the file, including any quotes. Duplicate occurrences of the key are removed. A line can have 4000 bytes in MySQL option files and 900 in `login.defs`, because their programs split longer ones.",
    check: checkValue,
  }),
  secret_value: string({ ...secretForm("value"), check: checkValue }),
  values: stringList({
    optional: true,
    observed: true,
    oneOf: "value",
    description:
      "The complete, ordered list of values for a key that can be repeated. Each value is written on its own line.",
    check: (values) =>
      values.length === 0
        ? 'must not be empty. To remove the key, set state = "absent"'
        : values.map(checkValue).find(Boolean),
  }),
  separator: string({
    optional: true,
    description:
      'The separator between the key and the value when Conn3x adds a line, such as `"="`, `" = "` or `": "`. Use `" "` for files like `login.defs`. For a key without a value, set both the separator and the value to an empty string. Defaults to `=` with the same spacing as the rest of the file.',
    check: (text) =>
      /^[ \t]*[=:]?[ \t]*$/.test(text)
        ? undefined
        : 'must be "=" or ":" with optional surrounding spaces, or consist only of spaces',
  }),
  inline_comments: bool({
    optional: true,
    default: false,
    description:
      "Whether a `#` or `;` that follows whitespace starts a comment, as in `postgresql.conf`. Such comments are preserved. Defaults to `false`, which treats these characters as part of the value.",
  }),
  ignore_case: bool({
    optional: true,
    default: false,
    description:
      "Whether to match the section and the key case-insensitively in the file of a program that Conn3x does not know. Defaults to `false`.",
  }),
  state: partPresence(),
  ...createSettings,
  ...editWriteSettings,
  secret_intact: secretIntact("secret_value"),
  on_remove: onRemove,
};

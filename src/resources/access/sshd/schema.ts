/**
 * @module Settings of `conn3x_sshd`.
 */

import {
  allOf,
  hasLineBreak,
  isSameSet,
  onRemove,
  rejectNullValues,
  type Show,
  string,
  stringMap,
} from "../../framework/index.ts";
import { splitOptionValues, validateKeyword, validateOptionValue } from "../shared/openssh/config-line.ts";

function validateSettings(settings: Readonly<Record<string, string>>, show: Show): string | undefined {
  const names = Object.keys(settings);
  if (names.length === 0) return "must not be empty";
  if (new Set(names.map((name) => name.toLowerCase())).size < names.length)
    return "must not contain the same keyword twice (keywords are case-insensitive)";
  for (const name of names) {
    const [keyword, value] = [validateKeyword(name, show), validateOptionValue(settings[name]!)];
    if (keyword !== undefined) return `has a key that ${keyword}`;
    if (value !== undefined) return `has a value${show(` for ${name}`)} that ${value}`;
  }
  return undefined;
}

const normaliseSettings = (settings: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(settings).map(([name, text]) => [name.toLowerCase(), ...splitOptionValues(text)].join("\n"));

export type SshdSettings = typeof sshdSettings;

export const sshdSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The name of the drop-in file, which is written as `00-NAME.conf`. Because sshd uses the first value of each keyword, this file takes precedence over the files from cloud-init and the distribution.",
    check: (name) =>
      /^\w[\w.-]*$/.test(name) ? undefined : 'must contain only letters, digits, "_", "." and "-"',
  }),
  settings: stringMap({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'A map of sshd_config(5) keywords to their values. To repeat a keyword, put each value on its own line, as in `Port = "22\\n2222"`. The values `true` and `false` are written as `yes` and `no`.',
    check: allOf(rejectNullValues, validateSettings),
    equivalent: (a, b) => isSameSet(normaliseSettings(a), normaliseSettings(b)),
  }),
  match: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "The criteria of a `Match` line, such as `Group sftp`. If set, the settings apply only to matching connections.",
    check: (text) =>
      /^\S(\P{Cc}*\S)?$/u.test(text) && !hasLineBreak(text) && !/^match\b/i.test(text)
        ? undefined
        : 'must be one line of criteria without the word Match, such as "User backup"',
  }),
  on_remove: onRemove,
};

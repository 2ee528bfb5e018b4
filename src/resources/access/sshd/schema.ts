/**
 * @module Settings of `conn3x_sshd`.
 */

import {
  allOf,
  hasLineBreak,
  onRemove,
  rejectNullValues,
  type Show,
  sameSet,
  string,
  stringMap,
} from "../../framework/index.ts";
import { badKeyword, badValue, valuesOf } from "../shared/openssh/config-line.ts";

function badSettings(settings: Readonly<Record<string, string>>, show: Show): string | undefined {
  const names = Object.keys(settings);
  if (names.length === 0) return "must not be empty";
  if (new Set(names.map((name) => name.toLowerCase())).size < names.length)
    return "must have each keyword once, whatever its letter case";
  for (const name of names) {
    const [keyword, value] = [badKeyword(name, show), badValue(settings[name]!)];
    if (keyword !== undefined) return `has a key that ${keyword}`;
    if (value !== undefined) return `has a value${show(`, that of ${name},`)} that ${value}`;
  }
  return undefined;
}

const meaningOf = (settings: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(settings).map(([name, text]) => [name.toLowerCase(), ...valuesOf(text)].join("\n"));

export type SshdSettings = typeof sshdSettings;

export const sshdSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "The file is `00-NAME.conf`: sshd takes the first value of a keyword, so it wins over cloud-init's and the distribution's files.",
    check: (name) =>
      /^\w[\w.-]*$/.test(name) ? undefined : 'must have only letters, digits, "_", "." and "-"',
  }),
  settings: stringMap({
    required: true,
    observed: true,
    inheritsHostValue: true,
    description:
      'Keywords of sshd_config(5) with their arguments; a line for each where a keyword is repeated: `Port = "22\\n2222"`. `true` and `false` are `yes` and `no`. A value that an earlier line of another file overrides counts as drift.',
    check: allOf(rejectNullValues, badSettings),
    equivalent: (a, b) => sameSet(meaningOf(a), meaningOf(b)),
  }),
  match: string({
    optional: true,
    observed: true,
    inheritsHostValue: true,
    description:
      "Criteria of a `Match` line, for settings that apply only to some connections: `Group sftp`.",
    check: (text) =>
      /^\S(\P{Cc}*\S)?$/u.test(text) && !hasLineBreak(text) && !/^match\b/i.test(text)
        ? undefined
        : 'must be one line of criteria without the word Match, such as "User backup"',
  }),
  on_remove: onRemove,
};

/** @module Parses lines of ssh_config(5) and sshd_config(5), and validates options with the host's OpenSSH programs. */

import { didYouMean, hasLineBreak, type Script, type Show, script } from "../../../framework/index.ts";

export interface OpensshOption {
  /** The option's keyword in lower case. OpenSSH keywords are case-insensitive. */
  readonly keyword: string;
  readonly value: string;
}

/** Parses a line of the form `Keyword value` or `Keyword=value`. Returns undefined for comments and empty lines. */
export function parseOption(line: string): OpensshOption | undefined {
  const [, keyword, value = ""] = /^(\w+)(?:\s*=|\s)(.*)$/s.exec(line.trim()) ?? [];
  return keyword === undefined ? undefined : { keyword: keyword.toLowerCase(), value: value.trim() };
}

export const startsBlock = (option: OpensshOption | undefined): boolean =>
  option?.keyword === "host" || option?.keyword === "match";

/**
 * Splits a multi-line setting into a list of OpenSSH option values, one per line. The strings `true` and `false`, which
 * come from HCL booleans, are converted to `yes` and `no`.
 */
export const splitOptionValues = (text: string): readonly string[] =>
  text
    .split("\n")
    .map((line) =>
      line
        .trim()
        .replace(/^true$/, "yes")
        .replace(/^false$/, "no"),
    )
    .filter((line) => line !== "");

export function validateKeyword(name: string, show: Show): string | undefined {
  if (/^(host|match|include)$/i.test(name))
    return "must not be Host, Match or Include, because those keywords are not options";
  return /^[A-Za-z]\w*$/.test(name)
    ? undefined
    : `must be a single keyword made of letters and digits${show(`, not ${JSON.stringify(name)}`)}`;
}

export function validateOptionValue(text: string): string | undefined {
  const values = splitOptionValues(text);
  if (values.length === 0) return "must not be empty";
  return values.some(hasLineBreak)
    ? "must not contain line breaks other than newline (LF) characters"
    : undefined;
}

/**
 * Returns a script that validates configuration text with ssh or sshd. Only the new text is checked, never the target
 * file, because a `Match exec` line in a user's file would run as root.
 *
 * @param dump a command that reads its configuration from `/dev/stdin` and prints all options
 */
export const buildConfigCheckScript = (text: string, dump: Script): Script =>
  script`{ printf '%s\n' ${text} | ${dump} >/dev/null || : | ${dump}; } 2>&1`;

/**
 * Extracts the configuration errors from the output of ssh or sshd, as sentences. Returns undefined if the program
 * accepted the text or is not installed.
 */
export function parseConfigErrors(output: string): string | undefined {
  const lines = output.split(/[\r\n]+/);
  const keywords = lines.flatMap((line) => parseOption(line)?.keyword ?? []);
  const errors = lines
    .flatMap((line) => /^\/dev\/stdin:? line \d+: (.*?)\.?$/.exec(line)?.[1] ?? [])
    .filter((error) => !/^(Deprecated|Unsupported) option/.test(error));
  const explain = (error: string): string =>
    `${error}.${didYouMean(/^Bad configuration option: (\w+)/.exec(error)?.[1] ?? "", keywords)}`;
  return errors.length === 0 ? undefined : errors.map(explain).join(" ");
}

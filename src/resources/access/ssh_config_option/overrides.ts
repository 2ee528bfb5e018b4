/**
 * @module Finds an earlier line that keeps an option from taking effect, because ssh uses the first value that it finds.
 * `ssh -G` cannot be used for this, because it would run the `Match exec` commands of the file's owner.
 */
import { posix } from "node:path";
import {
  lines,
  raw,
  type Script,
  script,
  splitWords,
  type TextLine,
  wildcardRegExp,
} from "../../framework/index.ts";
import {
  type OpensshOption,
  parseOption,
  splitOptionValues,
  startsBlock,
} from "../shared/openssh/config-line.ts";
import { listLinesBefore } from "./edit.ts";
import includesLibrary from "./includes.sh";
import { systemFile } from "./schema.ts";

/** An option, and the path and lines of the file that contains it. */
export interface OptionInFile {
  readonly path: string;
  readonly lines: readonly TextLine[];
  readonly host: string;
  readonly name: string;
  readonly value: string;
}

/** Matches the keywords whose values accumulate when they are repeated. */
const repeatableKeywords = /^(certificatefile|identityfile|sendenv|(local|remote|dynamic)forward)$/i;

const isDropIn = (path: string): boolean => posix.dirname(path) === `${systemFile}.d`;

const listEarlierOptions = ({ lines, host, name }: OptionInFile): readonly OpensshOption[] =>
  listLinesBefore(lines, host, name).flatMap(({ text }) => parseOption(text) ?? []);

/**
 * Returns a script that prints the other files that ssh reads before the option, or undefined if there are none. The
 * output has one part for each `Include` line. For a drop-in file, a last part holds the system-wide configuration.
 */
export function buildIncludesScript(option: OptionInFile): Script | undefined {
  const { path, name } = option;
  const patterns = [
    ...listEarlierOptions(option).flatMap(({ keyword, value }) => (keyword === "include" ? [value] : [])),
    ...(isDropIn(path) ? [systemFile] : []),
  ].filter((pattern) => !pattern.includes("\0"));
  if (patterns.length === 0 || repeatableKeywords.test(name)) return undefined;
  return lines([
    script`keyword=${name} base=${posix.dirname(isDropIn(path) ? systemFile : path)}`,
    raw(includesLibrary),
    script`for patterns in ${patterns}; do
  echo c3x-include
  c3x_print_includes "$patterns" 0
done 2>/dev/null | head -c 262144`,
  ]);
}

/**
 * Checks whether a `Host` or `Match` line covers one of the step's patterns. A block for fewer hosts, or with another
 * condition, is an intended exception.
 */
function coversHost({ keyword, value }: OpensshOption, host: string): boolean {
  const text = value.split("#", 1)[0]!.replaceAll('"', "").trim();
  if (keyword === "match" && /^(?:all|host\s+\*)$/i.test(text)) return true;
  const patterns =
    keyword === "host" ? splitWords(text) : (/^originalhost\s+(\S+)$/i.exec(text)?.[1]?.split(",") ?? []);
  return splitWords(host).some((name) => {
    const matching = patterns.filter((one) => wildcardRegExp(one.replace(/^!/, "")).test(name));
    return matching.length > 0 && ![name, ...matching].some((one) => one.startsWith("!"));
  });
}

/**
 * Returns the path of the file whose earlier line gives the option another value, if there is one.
 * @param includes the output of {@link buildIncludesScript}
 */
export function findOverridingFile(option: OptionInFile, includes = ""): string | undefined {
  const { path, host, name, value } = option;
  if (repeatableKeywords.test(name)) return undefined;
  const parts = includes.split(/^c3x-include\n/m).slice(1);
  const system = isDropIn(path) ? (parts.pop() ?? "") : "";
  const records = [
    ...system.slice(0, Math.max(0, system.indexOf(`c3x-file ${path}\n`))).split("\n"),
    `c3x-file ${path}`,
    ...listEarlierOptions(option).flatMap(({ keyword, value }) =>
      keyword === "include" ? (parts.shift() ?? "").split("\n") : [`c3x-line ${keyword} ${value}`],
    ),
  ];
  // An included file is only in effect if its Include line is, and its last block ends with the file.
  const files: { readonly path: string; readonly isIncluded: boolean; applies: boolean }[] = [];
  for (const record of records) {
    const [, type, text = ""] = /^c3x-(\w+) ?(.*)$/s.exec(record) ?? [];
    const file = files.at(-1);
    const isIncluded = file?.applies ?? true;
    if (type === "file") files.push({ path: text, isIncluded, applies: isIncluded });
    if (type === "end") files.pop();
    const line = type === "line" ? parseOption(text) : undefined;
    if (file === undefined || line === undefined) continue;
    if (startsBlock(line)) file.applies = file.isIncluded && coversHost(line, host);
    else if (file.applies && line.keyword === name.toLowerCase())
      return splitOptionValues(line.value)[0] === value ? undefined : file.path;
  }
  return undefined;
}

/**
 * @module The hosts that an `ssh_config` file names.
 */
import { resolve } from "node:path";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { readLoginFileSync } from "../../../platform/files/read-regular.ts";
import {
  checkConfigPath,
  includeBaseDirectory,
  isOperatorConfig,
  parseConfigFile,
  permittedIncludes,
  SshConfigError,
} from "./config-lookup.ts";
import { matchesPatterns } from "./patterns.ts";

/**
 * The names in `Host` lines that are no patterns themselves, in the file and in all that it includes.
 *
 * @param file an absolute path
 * @param patterns that a name must match, as under PATTERNS in ssh_config(5)
 * @throws SshConfigError when a file cannot be read or parsed
 */
export function listConfiguredHosts(
  file: string,
  patterns: readonly string[],
  home: string,
): readonly string[] {
  const names = new Set<string>();
  const files = new Set([file]);
  const isTrusted = isOperatorConfig(file);
  if (!isTrusted) checkConfigPath(file);
  const included = (word: string) =>
    permittedIncludes(
      resolve(includeBaseDirectory(file, { home }), word.replace(/^~(?=\/|$)/, home)),
      isTrusted,
    );
  for (const current of files) {
    for (const { keyword, words } of parseConfigFile(readConfigFile(current), current)) {
      if (keyword === "host") for (const word of words) names.add(word);
      if (keyword === "include") for (const next of words.flatMap(included)) files.add(next);
    }
  }
  return [...names].filter((name) => !/[*?!]/.test(name) && matchesPatterns(patterns, name));
}

function readConfigFile(file: string): string {
  try {
    return readLoginFileSync(file).toString();
  } catch (error) {
    throw new SshConfigError(`${file} cannot be read: ${systemReason(error)}`);
  }
}

/** @module Lists the hosts that an `ssh_config` file defines. */

import { resolve } from "node:path";
import { decodeLoginFile } from "../../../diagnostics/decode-text.ts";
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
 * Returns the literal names in the `Host` lines of an `ssh_config` file and of the files that it includes.
 * @param file an absolute path
 * @param patterns the patterns that a name must match (ssh_config(5), PATTERNS)
 * @throws SshConfigError if a file cannot be read or parsed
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
    return decodeLoginFile(readLoginFileSync(file));
  } catch (error) {
    throw new SshConfigError(`${file} cannot be read: ${systemReason(error)}`);
  }
}

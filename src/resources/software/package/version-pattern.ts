/**
 * @module Versions with `*`, for package managers that take exact ones only.
 */
import { quote, raw, type Script, script } from "../../../host/shell/script.ts";

/**
 * One shell word: `NAME` or `NAME=VERSION`. A pattern is replaced on the host by the first version that fits; where none does
 * it stays, for the manager to report.
 *
 * @param versions prints those that can be installed, the newest first
 */
export function withVersion(name: string, version: string | undefined, versions: Script): Script {
  if (version === undefined) return script`${name}`;
  if (!version.includes("*")) return script`${`${name}=${version}`}`;
  const pattern = raw(version.split("*").map(quote).join("*"));
  return script`${name}="$(for v in $(${versions}); do case $v in (${pattern}) echo "$v"; exit ;; esac; done; echo ${version})"`;
}

export const joinWords = (words: readonly Script[]): Script => raw(words.map(({ text }) => text).join(" "));

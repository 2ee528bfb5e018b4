/** @module Builds scripts that branch on a property of the host, such as its package manager. */
import { lines, raw, type Script, script } from "../../host/shell/script.ts";

/**
 * Returns a shell `case` statement with one branch for each variant.
 *
 * @param word shell code that expands to the host's variant. It is placed inside double quotes.
 * @param bodies the script for each variant
 * @param otherwise the script for all other variants. By default, nothing runs for them.
 */
export function buildCaseStatement(
  word: Script,
  bodies: Iterable<readonly [sort: string, body: Script]>,
  otherwise?: Script,
): Script {
  const branches = [...bodies, ...(otherwise === undefined ? [] : [["*", otherwise] as const])];
  return script`case "${word}" in
${lines(branches.map(([sort, body]) => raw(`${sort})\n${body.text}\n;;`)))}
esac`;
}

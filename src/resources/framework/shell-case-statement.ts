/** @module Builds scripts that branch on a property of the host, such as its package manager. */
import { lines, raw, type Script, script } from "../../host/shell/script.ts";

/**
 * Builds a shell `case` statement that branches on a property of the host, such as its package manager.
 *
 * @param word the shell expression to branch on. It is placed inside double quotes.
 * @param bodies the script for each value
 * @param otherwise the script for the default branch. If omitted, other values are ignored.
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

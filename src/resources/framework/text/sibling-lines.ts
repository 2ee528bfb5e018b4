/** @module Reads a file of a directory such as `/etc/sudoers.d`, together with the other files that may override it. */
import { raw, script, tidy } from "../../../host/shell/script.ts";
import type { FactQuery } from "../fact-query.ts";
import { defineTextQuery } from "./read.ts";
import type { TextFile } from "./text-file.ts";

/** One line of a configuration file, without leading and trailing white space. */
export interface SiblingLine {
  readonly path: string;
  readonly text: string;
}

/** A file, and the lines of all files that its program reads. */
export interface FileWithSiblings extends TextFile {
  /** The lines of each file are in order. Unreadable files are omitted. */
  readonly siblings?: readonly SiblingLine[];
}

/**
 * Returns a query that reads one file for each resource, and the lines of related files. It starts no further process.
 *
 * @param patterns shell patterns that match the related files, which must be in directories that only root can modify
 */
export const defineSiblingsQuery = <O>(
  getPath: (settings: O) => string,
  patterns: string,
): FactQuery<FileWithSiblings, string, O> =>
  defineTextQuery<FileWithSiblings, string, readonly SiblingLine[], O>({
    subject: getPath,
    files: (path) => [[path, true]],
    extraQuery: {
      buildScript: () =>
        tidy(script`for f in ${raw(patterns)}; do
  if [ -f "$f" ] && [ -r "$f" ]; then while read -r l || [ -n "$l" ]; do printf '%s\t%s\n' "$f" "$l"; done <"$f"; fi
done`),
      parse(stdout, paths) {
        const rows = [...stdout.toString("utf8").matchAll(/^(\/[^\t\n]*)\t(.*)$/gm)];
        const siblings = rows.map(([, path = "", text = ""]) => ({ path, text }));
        return paths.map(() => siblings);
      },
    },
    combine: ([file], siblings) => ({ state: "present", facts: { ...file!, siblings } }),
  });

/**
 * @module Reads the facts about links: the type of file at each path, the targets of symbolic links, and whether a hard
 * link shares its target's inode.
 */

import {
  definiteValue,
  type FactQuery,
  lines,
  type Planned,
  parseFailureCause,
  quoted,
  type ReadResult,
  ResponseError,
  raw,
  removeExtraSlashes,
  script,
  sweepParentDirectories,
  tidy,
  toRealNames,
  unreadable,
  walkFunctions,
  withRealNames,
} from "../../framework/index.ts";
import linksLibrary from "./facts.sh";
import type { LinkSettings } from "./schema.ts";

export type LinkFacts =
  | { readonly kind: "link"; readonly target: string }
  /**
   * A path that is not a usable symbolic link. `same` means a hard link to the target, and `empty` means an empty
   * directory.
   */
  | { readonly kind: "same" | "file" | "directory" | "empty" | "other" };

/** Describes the type of file found at a path for use in messages, such as "an empty directory". */
export function describeEntry(facts: LinkFacts): string {
  switch (facts.kind) {
    case "link":
      return `a symbolic link to ${quoted(facts.target)}`;
    case "same":
      return "a hard link to the target";
    case "file":
      return "a file";
    case "empty":
      return "an empty directory";
    case "directory":
      return "a directory that is not empty";
    case "other":
      return "neither a file nor a directory";
  }
}

/** The path of a link and, for a hard link, its target. The target is an empty string for a symbolic link. */
export type LinkQueryKey = readonly [path: string, target: string];

/** Groups links by parent directory. Returns each directory with the positions of its links in the input array. */
const groupByDirectory = (
  links: readonly LinkQueryKey[],
): readonly (readonly [directory: string, at: readonly number[]])[] =>
  [...Map.groupBy(links.keys(), (i) => splitPath(links[i]![0])[0])].map(([directory, at]) => [
    directory,
    [...at],
  ]);

function splitPath(path: string): readonly [directory: string, name: string] {
  const plain = removeExtraSlashes(path);
  const slash = plain.lastIndexOf("/");
  return [plain.slice(0, slash), plain.slice(slash + 1)];
}

export const linkQuery: FactQuery<
  LinkFacts,
  LinkQueryKey,
  Pick<Planned<LinkSettings>, "path" | "kind" | "target">
> = {
  subject: ({ path, kind, target }) => [path, kind === "hard" ? (definiteValue(target) ?? "") : ""],
  buildScript: (links, acts) =>
    tidy(
      lines([
        ...(acts ? [sweepParentDirectories(links.map(([path]) => path))] : []),
        walkFunctions,
        raw(linksLibrary),
        ...groupByDirectory(links).map(
          ([directory, at]) =>
            script`c3x_print_links ${directory} ${at.flatMap((i) => [splitPath(links[i]![0])[1], links[i]![1]])}`,
        ),
      ]),
    ),
  parse(stdout, links) {
    const outputLines = stdout.toString("utf8").split("\n");
    const found: ReadResult<LinkFacts>[] = [];
    for (const [directory, at] of groupByDirectory(links)) {
      const real = outputLines[0]?.startsWith("@") ? outputLines.shift()!.slice(1) : directory;
      const [marker, cause] = (outputLines[0] ?? "").split(" ");
      if (marker === "hidden") {
        const [, why = ""] = outputLines.splice(0, 2);
        for (const i of at) found[i] = unreadable(why, parseFailureCause(cause));
        continue;
      }
      const words = outputLines.splice(0, at.length);
      const targets = outputLines.splice(0, words.filter((word) => word === "link").length);
      for (const [n, i] of at.entries())
        found[i] = withRealNames(
          parseEntryType(words[n], words[n] === "link" ? targets.shift() : ""),
          toRealNames(links[i]![0], `${real}/${splitPath(links[i]![0])[1]}`),
        );
    }
    if (outputLines.length !== 1 || outputLines[0] !== "")
      throw new ResponseError("could not be inspected: the response has an unexpected number of lines");
    return found;
  },
};

function parseEntryType(word: string | undefined, target: string | undefined): ReadResult<LinkFacts> {
  if (target === undefined)
    throw new ResponseError("could not be inspected: the response has an unexpected number of lines");
  switch (word) {
    case "link":
      return { state: "present", facts: { kind: "link", target } };
    case "same":
    case "file":
    case "directory":
    case "empty":
    case "other":
      return { state: "present", facts: { kind: word } };
    case "absent":
      return { state: "absent" };
    default:
      throw new ResponseError(`could not be inspected: the response contains the unexpected value "${word}"`);
  }
}

/** @module Finds the paths and the words in the text of a command, as evidence of the objects that it uses. */

import { posix } from "node:path";
import { isWithin, normalizePath, withAncestors } from "../../../values/host-path.ts";

/** The objects that a text refers to. */
export interface Mentions {
  /** The absolute paths, apart from devices and top-level directories, which reveal nothing about a command. */
  readonly paths: readonly string[];
  /** The other words, and the last component of each path. */
  readonly words: readonly string[];
}

/** Splits a text at white space and at the shell's special characters. A path ends at its first wildcard or variable. */
export function parseMentions(text: string): Mentions {
  const tokens = [...new Set(text.split(/[\s"'`=<>|&;(){}[\]$*?,\\]+/))];
  const paths = tokens.filter((token) => token.startsWith("/")).map(normalizePath);
  return {
    paths: paths.filter((path) => withAncestors(path).length > 1 && !isWithin(path, "/dev")),
    words: tokens.map((token) => posix.basename(token)),
  };
}

/** Matches the directory of a program that starts a simple command, or of a script that a shell runs. */
const programDirectory = /(?<=(?:^|[\n;|&(`])[ \t]{0,64}(?:(?:exec|\w{0,2}sh) )?["']?)\/[\w./@+-]*\//g;

/** Returns the files that a command reads. Its programs only count as words, because they may read any other file. */
export const parseCommandInputs = (command: string): Mentions =>
  parseMentions(command.replace(programDirectory, ""));

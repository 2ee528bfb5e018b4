/** @module Splits a long list of file names into the argument lists of several commands. */
import { adjacentGroups } from "../../values/adjacent-groups.ts";

const maxArguments = 1000;
/** Half of the smallest limit that Linux applies to the arguments and the environment together (execve(2)). */
const maxBytes = 64 * 1024;

/** Splits names, in order, into lists that are short enough for one command on any host. */
export function splitArguments(names: readonly string[]): readonly (readonly string[])[] {
  let bytes = 0;
  return adjacentGroups(names, (group, next) => {
    if (group.length === 1) bytes = Buffer.byteLength(group[0]);
    bytes += Buffer.byteLength(next);
    return group.length < maxArguments && bytes <= maxBytes;
  });
}

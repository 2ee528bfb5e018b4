/** @module Manages the `-log` directory, which contains one file per host. Only the owner can read the files. */
import { constants } from "node:fs";
import { join } from "node:path";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { appendFileSync, chmodSync } from "../../platform/files/write.ts";

export interface LogDirectory {
  /** Appends text to a host's log file. Throws a system error if the file cannot be written. */
  append(host: string, text: string): void;
}

/**
 * Opens the log directory and creates it if necessary.
 * @param heading the text that precedes this run's first entry in each file
 * @throws Error if the directory cannot be created
 */
export function openLogDirectory(directory: string, heading: string): LogDirectory {
  makeDirectory(directory, 0o700);
  const paths = new Map<string, string>();
  const taken = new Set<string>();
  const getLogPath = (host: string): string => {
    const known = paths.get(host);
    if (known !== undefined) return known;
    const path = join(directory, claimName(host, taken));
    paths.set(host, path);
    append(path, heading);
    // The file may have existed with permissions that allow other users to read it.
    chmodSync(path, 0o600);
    return path;
  };
  return { append: (host, text) => append(getLogPath(host), text) };
}

/**
 * Appends text to a file without following symbolic links. The file is reopened for each write, because the number of
 * hosts can exceed the open file limit.
 */
const append = (path: string, text: string): void =>
  appendFileSync(path, text, {
    mode: 0o600,
    flag: (constants.O_WRONLY |
      constants.O_APPEND |
      constants.O_CREAT |
      constants.O_NOFOLLOW) as unknown as string,
  });

/**
 * Reserves a safe, unique log file name for a host. The name must be sanitized because it may be a user-supplied
 * address, which can contain any character.
 */
function claimName(host: string, taken: Set<string>): string {
  const safe = host
    .replace(/[^A-Za-z0-9._-]/g, "_")
    .replace(/^\.*$|^\./, "_")
    .slice(0, 200);
  let name = `${safe}.log`;
  for (let n = 2; taken.has(name); n++) name = `${safe}-${n}.log`;
  taken.add(name);
  return name;
}

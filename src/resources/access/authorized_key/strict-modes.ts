/**
 * @module Finds the owners and modes that make sshd ignore a user's `authorized_keys` file. See StrictModes in
 * sshd_config(5).
 */

import { type Problems, quoted, type Sections, warningAt } from "../../framework/index.ts";

/** A key file, or one of its directories, that another user can modify. */
export interface UnsafeKeyPath {
  /** A clause that names the path and its fault. */
  readonly problem: string;
  /** A sentence that says how to repair the path, without the final full stop. */
  readonly advice: string;
}

/**
 * Returns the unsafe paths among the key file, `~/.ssh` and the home directory. Write access for the user's primary
 * group is accepted, because Debian's sshd allows it.
 */
export function parseUnsafePaths(record: Sections): readonly UnsafeKeyPath[] {
  const [userId, groupId] = record.get("located")?.split(":") ?? [];
  return record.lines("modes").flatMap((line, i) => {
    const [, uid, gid, mode, path] = /^(\d+) (\d+) ([0-7]+) (.*)$/.exec(line) ?? [];
    if (mode === undefined || path === undefined) return [];
    const isFile = i === 0;
    if (uid !== "0" && uid !== userId) {
      const advice = `Check its content, and run chown ${userId} on it`;
      return [{ problem: `${quoted(path)} belongs to another user (UID ${uid})`, advice }];
    }
    if ((Number.parseInt(mode, 8) & (gid === groupId ? 0o002 : 0o022)) === 0) return [];
    const advice = isFile
      ? "Check its content, and run chmod 0600 on it"
      : `Run chmod go-w on it, or add an earlier directory step with path = ${quoted(path)} and mode = "0700"`;
    return [{ problem: `other users can write to ${quoted(path)} (mode ${mode.padStart(4, "0")})`, advice }];
  });
}

/** Returns a warning for each path that makes sshd ignore the keys. */
export const warnAboutUnsafePaths = (paths: readonly UnsafeKeyPath[]): Problems =>
  paths.map(({ problem, advice }) =>
    warningAt(
      "user",
      "key-file-unsafe",
      "Key file is ignored by sshd",
      `The key cannot be used to log in, because ${problem} and the StrictModes option of sshd is on. ${advice}.`,
    ),
  );

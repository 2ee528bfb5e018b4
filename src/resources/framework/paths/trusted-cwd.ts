/**
 * @module Prevents commands and timers from running in a working directory that another user may have pre-created, such
 * as one under `/tmp`.
 */
import { posix } from "node:path";
import { quote } from "../../../host/shell/script.ts";

/**
 * Returns shell code that exits with status 126 if the working directory is under a path that another user owns in a
 * world-writable directory such as `/tmp`. Like `cd`, it removes `..` lexically and then follows links. It starts a
 * process only if the path contains a link or a sticky directory. It reads the mode and the UID (the second number) from `ls`,
 * because minimal hosts lack `find`.
 *
 * @param user the user who is trusted in addition to root. Defaults to the effective user.
 * @param onFailure the shell command to run instead of `exit 126`
 */
export const requireTrustedCwd = (
  cwd: string,
  user?: string,
  onFailure = "exit 126",
): string => `(entry="" rest=${quote(`${posix.resolve(cwd).slice(1)}/`)}
while [ -n "$rest" ]; do
  parent=$entry/ entry=$entry/\${rest%%/*} rest=\${rest#*/}
  listing=
  [ ! -k "$parent" ] || listing=$(ls -ld "$parent") || exit
  case $listing in ????????w*)
    listing=$(ls -ldn "$entry") || exit
    listing=\${listing#*[0-9] }
    listing=\${listing#"\${listing%%[0-9]*}"}
    uid=\${listing%% *}
    [ "$uid" = 0 ] || [ "$uid" = ${formatUid(user)} ] ||
      { printf '%s %s\\n' "$entry" ${quote(untrustedCwdReason)} >&2; exit 1; }
  esac
  [ -L "$entry" ] || continue
  [ -e "$entry" ] || { printf '%s %s\\n' "$entry" 'is a broken symbolic link' >&2; exit 1; }
  target=$(readlink "$entry") || exit
  case $target in /*) entry= ;; *) entry=\${parent%/} ;; esac
  rest=\${target#/}/$rest
done) || ${onFailure}`;

/** Returns a shell word for the UID of a user, or of the effective user. */
function formatUid(user: string | undefined): string {
  if (user === undefined) return '"$(id -u)"';
  return /^\d+$/.test(user) ? user : `"$(id -u -- ${quote(user)})"`;
}

const untrustedCwdReason =
  "is in a directory that every user can write to, and its owner may have created it in advance. Remove it, choose another cwd, or run the command as its owner. If tar set the owner when extracting an archive, remove the directory and run tar with --no-same-owner.";

/**
 * @module Refuses a database socket that any user could have created. Its owner would receive the password and could forge results.
 */
import { posix } from "node:path";
import { type Script, script } from "../../script/script.ts";

/**
 * Returns a script that exits if the socket's directory is world-writable, unless the socket exists and belongs to the effective
 * user or to a system account (an ID below 1000: login.defs(5)). Servers that are built from source listen in `/tmp`.
 *
 * @param socket an absolute path
 */
export const requireServerSocket = (
  socket: string,
): Script => script`if [ -n "$(find ${`${posix.dirname(socket)}/.`} -prune -perm -002 2>/dev/null)" ]; then
  c3x_uid=$(stat -c %u -- ${socket} 2>/dev/null) && { [ "$c3x_uid" -lt 1000 ] || [ "$c3x_uid" = "$(id -u)" ]; } || {
    printf '%s\n' ${`the socket ${socket} is missing or belongs to an ordinary user, and any user could have created it. Start the server, or move its socket to a directory that only the server can write to`} >&2
    exit 1
  }
fi`;

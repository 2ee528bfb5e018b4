/**
 * @module Refuses a database socket that any user could have created. Its owner would receive the password and could forge results.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { checkServerSocket } from "../../framework/paths/owned-inputs.ts";

/**
 * Returns a script that exits if the path of the socket leads through a world-writable directory, unless the entry there exists and
 * belongs to the effective user or to a system account. Servers that are built from source listen in `/tmp`.
 *
 * @param socket an absolute path
 */
export const requireServerSocket = (
  socket: string,
): Script => script`${checkServerSocket(socket)} 2>/dev/null || {
  printf '%s\n' ${`the socket ${socket} is missing or an ordinary user controls its path, and any user could have created it. Start the server, or move its socket to a directory that only the server can write to`} >&2
  exit 1
}`;

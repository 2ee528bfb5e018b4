/** @module Identifies the user who runs Conn3x, for state locks, the history and the system logs of hosts. */
import { userInfo } from "node:os";

/** Returns the name of the current user, or the numeric user ID if the user has no passwd entry. */
export function getUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "unknown");
  }
}

/** @module Builds the operation that tests the run's logins after an account has changed. */
import type { Operation } from "../../../framework/index.ts";

const accountFiles = ["/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow"];

/**
 * Returns the operation that logs in again, and restores the account files if that fails.
 *
 * @param user the changed user, or undefined if the change can affect every user
 */
export const renewAccountLogins = (user?: string): Operation => ({
  do: "renew_logins",
  files: accountFiles,
  ...(user !== undefined && { user }),
});

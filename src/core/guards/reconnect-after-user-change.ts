/** @module Reconnects to a host after a step has changed the SSH user's groups, shell, keys or sudo rules. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession, SshReloginControl } from "../../host/ssh/index.ts";
import type { ReconnectSshOperation } from "../../resources/framework/operation.ts";
import { isLoginRefusal } from "./login-failure.ts";

/** The callback that receives warnings, or undefined to discard them. */
export type WarningReporter = DiagnosticCallback | undefined;

/**
 * Reconnects the host's SSH sessions so that a change such as a new group membership takes effect. If the operation
 * names a user, only that user's sessions are reconnected.
 */
export const renewLogins = (
  session: ReadOnlySession,
  { user }: ReconnectSshOperation,
  reportWarning: WarningReporter,
): Promise<void> =>
  renewMatchingLogins(session, (access) => user === undefined || access.actsAs(user), reportWarning);

/**
 * Reconnects each of the host's SSH sessions for which `isAffected` returns true.
 * If reconnecting fails, a warning is reported and the existing connection stays in use. The step may have revoked the
 * old credentials on purpose, for example by replacing a key or removing a bootstrap user.
 */
export async function renewMatchingLogins(
  { login, access }: ReadOnlySession,
  isAffected: (access: SshReloginControl) => boolean,
  reportWarning: WarningReporter,
): Promise<void> {
  const renew = async (one: SshReloginControl): Promise<void> => {
    try {
      await one.logInAgain();
    } catch (error) {
      if (!isLoginRefusal(error)) throw error;
      const detail = `After this step, Conn3x can no longer log in to ${login.host}: ${error.message}\nThis run continues over its existing connection, but steps that need to run sudo again may fail. Unless a later step restores access, update the ssh settings before the next run.`;
      reportWarning?.(warningDiagnostic("login-renewal-failed", "Current login no longer works", detail));
    }
  };
  await Promise.all(access.all().filter(isAffected).map(renew));
}

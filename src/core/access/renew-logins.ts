/**
 * @module Logs in anew after a step has changed what a login gets: groups, shell, keys, sudo rules.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { HostError, type Session, type SessionAccess } from "../../host/ssh/index.ts";
import type { RenewLoginsOperation } from "../../resources/framework/operation.ts";

export type Note = Report | undefined;

export const renewLogins = (session: Session, { user }: RenewLoginsOperation, note: Note): Promise<void> =>
  renewWhere(session, (access) => user === undefined || access.actsAs(user), note);

/**
 * Renews those of the run's sessions with the host that are affected. A refusal is no error: whoever replaces a key or retires
 * a bootstrap user means to take the old login away, and the rest of the run still needs its connection.
 */
export async function renewWhere(
  { login, access }: Session,
  isAffected: (access: SessionAccess) => boolean,
  note: Note,
): Promise<void> {
  const renew = async (one: SessionAccess): Promise<void> => {
    try {
      await one.logInAgain();
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "closed") throw error;
      const detail = `A new login to ${login.host} fails after this step: ${error.message}\nThis run continues over its existing connection, but steps that need to run sudo again may fail. Unless a later step restores access, update the ssh block before the next run.`;
      note?.(warningDiagnostic("login-renewal-failed", "Current login no longer works", detail));
    }
  };
  await Promise.all(access.all().filter(isAffected).map(renew));
}

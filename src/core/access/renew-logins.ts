/**
 * @module Logs in anew after a step has changed what a login gets: groups, shell, keys, sudo rules.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { type Access, HostError, type Session } from "../../host/ssh/index.ts";
import type { RenewLogins } from "../../resources/framework/operation.ts";

export type Note = Report | undefined;

export const renewLogins = (session: Session, { user }: RenewLogins, note: Note): Promise<void> =>
  renewWhere(session, (access) => user === undefined || access.actsAs(user), note);

/**
 * Renews those of the run's sessions with the host that are affected. A refusal is no error: whoever replaces a key or retires
 * a bootstrap user means to take the old login away, and the rest of the run still needs its connection.
 */
export async function renewWhere(
  { login, access }: Session,
  isAffected: (access: Access) => boolean,
  note: Note,
): Promise<void> {
  const renew = async (one: Access): Promise<void> => {
    try {
      await one.logInAgain();
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "closed") throw error;
      const detail = `After this step a new login on ${login.host} fails: ${error.message}\nThis run continues over its open connection, but a step that needs sudo again can fail. Unless a later step restores the login, the next run needs other ssh settings.`;
      note?.(warningDiagnostic("login-renewal-failed", "The login of this run no longer works", detail));
    }
  };
  await Promise.all(access.all().filter(isAffected).map(renew));
}

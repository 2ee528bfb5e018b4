/** @module Handles the unconfirmed change that a killed run has left on a host. */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Session } from "../../host/ssh/index.ts";
import {
  buildUnconfirmedChangeScript,
  hasUnconfirmedChange,
} from "../../resources/framework/accounts/ssh-connection.ts";
import { buildSectionsScript } from "../../resources/framework/query-output-sections.ts";
import { querySections } from "./query-sections.ts";

/**
 * Returns a warning if the host has an unconfirmed change. Call it if a plan finds a guarded object up to date, because
 * that content may never have passed the test of a new login.
 *
 * @throws HostError if the host cannot be queried
 */
export async function warnAboutUnconfirmedChange(session: Session): Promise<readonly Diagnostic[]> {
  const query = buildSectionsScript(buildUnconfirmedChangeScript());
  if (!hasUnconfirmedChange(await querySections(session, query, "check for an unconfirmed change")))
    return [];
  const detail =
    "Another run has changed a protected file and has not confirmed the change, so the plan cannot determine the result of this step. The apply first rolls that change back. If it then has to change the file, it tests the result and fails if the login no longer works. For an exact plan, run plan again in a minute.";
  return [warningDiagnostic("unconfirmed-change", "Host has an unconfirmed change", detail)];
}

/** @module Handles the unconfirmed change that a killed run has left on a host. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { rollBackAbandonedChange } from "../../host/shell/unconfirmed-change.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import {
  buildUnconfirmedChangeScript,
  hasUnconfirmedChange,
} from "../../resources/framework/accounts/ssh-connection.ts";
import { buildSectionsScript } from "../../resources/framework/query-output-sections.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { findDeclaredChange } from "./change-to-protect.ts";
import type { GuardedChange, GuardedStep } from "./find-guarded-change.ts";
import { mayChangeOwnLogin } from "./kind-safeguards.ts";
import { withRollbackLock } from "./protect-change.ts";
import { querySections } from "./query-sections.ts";

/**
 * Checks whether a host has an unconfirmed change.
 *
 * @throws HostError if the host cannot be queried
 */
export async function hasPendingRollback(session: ReadOnlySession): Promise<boolean> {
  const query = buildSectionsScript(buildUnconfirmedChangeScript());
  return hasUnconfirmedChange(await querySections(session, query, "check for an unconfirmed change"));
}

/**
 * Returns a warning if the host has an unconfirmed change. Call it if a plan finds a guarded object up to date, because
 * that content may never have passed the test of a new login.
 *
 * @throws HostError if the host cannot be queried
 */
export async function warnAboutUnconfirmedChange(session: ReadOnlySession): Promise<readonly Diagnostic[]> {
  if (!(await hasPendingRollback(session))) return [];
  const detail =
    "Another run has changed a protected file and has not confirmed the change, so the plan cannot determine the result of this step. The apply first rolls that change back. If it then has to change the file, it tests the result and fails if the login no longer works. For an exact plan, run plan again in a minute.";
  return [warningDiagnostic("unconfirmed-change", "Host has an unconfirmed change", detail)];
}

/**
 * Checks whether an apply of the step can be an unconfirmed change, which a killed run would leave pending.
 *
 * @param declared the result of `findDeclaredChange`
 */
export const mayBeUnconfirmed = (
  { kind, session }: GuardedStep,
  object: PlainObject,
  declared: GuardedChange | undefined,
): boolean => declared !== undefined || mayChangeOwnLogin(kind, object, session);

/**
 * Like {@link mayBeUnconfirmed}, but finds the declared change itself.
 *
 * @throws HostError if the host cannot be queried
 */
export const isGuardedObject = async (step: GuardedStep, object: PlainObject): Promise<boolean> =>
  mayBeUnconfirmed(step, object, await findDeclaredChange(step, object));

/**
 * Checks whether the host's timer may revert the current state of an object, because a killed run has changed it.
 *
 * @throws HostError if the host cannot be queried
 */
export const mayBeRolledBack = async (step: GuardedStep, object: PlainObject): Promise<boolean> =>
  (await isGuardedObject(step, object)) && (await hasPendingRollback(step.session));

/**
 * Rolls back the unconfirmed change of a killed run, and returns whether there was one. Call it before a guarded object
 * is read, because the step would otherwise accept content that no login has tested and that the host's timer is about
 * to revert.
 *
 * @throws HostError if the host cannot be reached
 */
export const rollBackAbandoned = (step: Pick<GuardedStep, "context" | "session">): Promise<boolean> =>
  withRollbackLock(step, async () => {
    if (!(await hasPendingRollback(step.session))) return false;
    await getHousekeepingWriter(step.session).mutate(rollBackAbandonedChange, {
      purpose: "roll back an unconfirmed change",
    });
    return true;
  });

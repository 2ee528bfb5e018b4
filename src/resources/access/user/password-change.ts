/** @module Decides whether a change to a user sets the password, and when that password expires. */

import {
  type Config,
  type Diagnostic,
  definiteValue,
  errorAt,
  getRootName,
  isDesiredAbsent,
  type PlanContext,
  type Planned,
} from "../../framework/index.ts";
import type { ShadowEntry, UserFacts } from "./facts.ts";
import { formatExpiryDay, hasPassed, today, type UserSettings } from "./schema.ts";

/** The previous apply of a step, and the edits since then. It is empty for a new instance. */
export interface UserHistory {
  readonly prior?:
    | {
        readonly force_password_change?: unknown;
        readonly password_intact?: unknown;
        readonly create_home?: unknown;
      }
    | undefined;
  readonly changes?: PlanContext["changes"];
  readonly isUnfinished?: boolean | undefined;
}

export interface PasswordChange {
  readonly setsHash: boolean;
  /** Whether to force a password change or to cancel a pending one. It is undefined if neither is needed. */
  readonly mustChange: boolean | undefined;
}

/** Without a password that the user knows, the forced change is impossible and would also block logins with a key. */
export function checkForcedChange(config: Config<UserSettings>): readonly Diagnostic[] {
  if (config.force_password_change !== true || isDesiredAbsent(config)) return [];
  if (config.password_hash !== null && config.password_hash !== "*") return [];
  const detail =
    'A user must enter the current password to change it, and could not log in without one. Set "password_hash" to the hash of a temporary password.';
  return [errorAt("force_password_change", "missing-argument", "Missing temporary password", detail)];
}

/** Returns whether the account accepts a login without a password, as it does after `passwd -d`. */
export const hasEmptyPassword = (shadow: ShadowEntry | undefined): boolean =>
  shadow?.hash === "" && !shadow.isLocked;

/**
 * Decides how the password changes. A temporary password replaces a non-empty one only after `password_hash` was edited,
 * so neither an unrelated update nor a lost state resets the password that the user has chosen.
 *
 * @param shadow undefined for a new account
 */
export function diffPassword(
  { password_hash: hash, force_password_change: isTemporary }: Planned<UserSettings>,
  shadow: ShadowEntry | undefined,
  { prior, changes = [], isUnfinished = false }: UserHistory,
): PasswordChange {
  const current = shadow?.hash ?? "*";
  const differs = hash !== null && hash !== current;
  const [wasTemporary, isPending] = [prior?.force_password_change === true, shadow?.lastChange === 0];
  if (isTemporary !== true)
    return { setsHash: differs, mustChange: wasTemporary && isPending ? false : undefined };
  const isFirst = shadow === undefined || !wasTemporary || isUnfinished;
  const isEdited =
    typeof prior?.password_intact === "boolean" &&
    changes.some(({ path }) => getRootName(path) === "password_hash");
  const setsHash =
    differs && (isEdited || hasEmptyPassword(shadow) || (isFirst && ["", "*"].includes(current)));
  const isUnchanged = (isFirst || isEdited) && hash === current && !isPending;
  return { setsHash, mustChange: setsHash || isUnchanged || undefined };
}

/** The `password_max_days` that login.defs(5) uses for a password that never expires. */
const unlimitedDays = 99_999;

/** Returns the day on which the password expires if the step changes `password_max_days` to a limit, and otherwise null. */
export function findNewPasswordExpiry(
  planned: Planned<UserSettings>,
  shadow: ShadowEntry | undefined,
  { setsHash }: PasswordChange,
): number | null {
  const days = definiteValue(planned.password_max_days) ?? -1;
  if (days < 0 || days === unlimitedDays || days === shadow?.ageing.max || !shadow?.lastChange) return null;
  return (setsHash ? today() : shadow.lastChange) + days;
}

/** Describes the effects on the password of an existing account that the changed settings do not show. */
export function describePasswordEffects(
  planned: Planned<UserSettings>,
  { shadow }: UserFacts,
  history: UserHistory,
): readonly string[] {
  const change = diffPassword(planned, shadow, history);
  const expiry = findNewPasswordExpiry(planned, shadow, change);
  const isReset = change.setsHash && history.prior?.force_password_change === true;
  return [
    ...(isReset ? ["replaces the user's current password"] : []),
    ...(change.mustChange ? ["forces a password change at the next login"] : []),
    ...(hasPassed(expiry)
      ? [`expires the password, which reached this age on ${formatExpiryDay(expiry)}`]
      : []),
  ];
}

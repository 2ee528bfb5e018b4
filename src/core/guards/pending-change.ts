/** @module Confirms or rolls back a change that the host would otherwise roll back when its timer expires. */
import { randomBytes } from "node:crypto";
import {
  confirmChange,
  type PendingChange,
  rollBackChange,
  rollbackDirectory,
  userRollbackPrefix,
} from "../../host/shell/unconfirmed-change.ts";
import { HostError, type ReadOnlySession, type Session } from "../../host/ssh/index.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import { InstanceFailure } from "../provider-context.ts";
import { isLoginRefusal, lockoutError } from "./login-failure.ts";

/**
 * Returns the identifier, directory and rollback delay of a new change.
 *
 * @param otherPortCount the number of further ports on which a login may be tried
 * @param isRoot whether the session runs scripts as root. Other users cannot write to `/run`.
 */
export function createPendingChange(
  { login }: ReadOnlySession,
  otherPortCount: number,
  isRoot = true,
): PendingChange {
  const id = randomBytes(8).toString("hex");
  // The timer allows one connect timeout for each connection attempt, plus one more for starting the shell.
  const seconds = Math.ceil(login.connectTimeout * (otherPortCount + 2));
  return { id, seconds, directory: isRoot ? rollbackDirectory : userRollbackPrefix + id };
}

/** Checks whether a session runs scripts as root. A local session has no authenticated user, so it needs `become`. */
export const isPrivileged = ({ login, access }: ReadOnlySession): boolean =>
  getEffectiveUser({ ...login, user: access.current()?.user }) === "root";

/** Checks whether a session can change the network that it depends on. */
export const canLoseHost = (session: ReadOnlySession): boolean =>
  session.access.current() !== undefined && !session.login.isImage && isPrivileged(session);

/** Returns the port that the session currently connects to. */
export const getCurrentPort = ({ login, access }: ReadOnlySession): number =>
  access.current()?.port ?? login.port;

/** Returns the address that the session currently connects to. */
export function getCurrentAddress({ login, access }: ReadOnlySession): string {
  const { address, movedAddress = address } = access.describeLogin?.().login ?? login;
  return movedAddress;
}

/**
 * Opens a new SSH connection and uses it to cancel the pending rollback.
 *
 * @returns undefined on success, or the reason for the failure
 */
export async function confirmOverNewLogin(
  { access }: ReadOnlySession,
  change: PendingChange,
  otherPorts: readonly number[],
): Promise<Error | undefined> {
  let refusal: Error | undefined;
  // Try the current port first. With port forwarding, it may differ from the port that sshd listens on.
  for (const port of [undefined, ...otherPorts]) {
    try {
      const { status } = await access.logInAgain(confirmChange(change), port ? { port } : undefined);
      return status === 0
        ? undefined
        : new Error("the login succeeded only after the host's rollback timer had expired");
    } catch (error) {
      if (!isLoginRefusal(error)) throw error;
      refusal = error;
    }
  }
  return refusal;
}

/** The result of an attempt to roll back a change. */
export interface RollbackOutcome {
  readonly isRestored: boolean;
  /** A sentence for the error message. */
  readonly text: string;
}

/** Rolls back a change over the session's existing connection. */
export async function rollBack(session: Session, change: PendingChange): Promise<RollbackOutcome> {
  try {
    const { status, stderr } = await session.mutate(rollBackChange(change), {
      purpose: "roll back the change",
    });
    return status === 0
      ? { isRestored: true, text: "The change was rolled back." }
      : { isRestored: false, text: `The rollback failed: ${stderr.toString("utf8").trim()}` };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    const text = `The original connection was also lost. A timer on the host automatically rolls back the change ${change.seconds} s after the change was made.`;
    return { isRestored: false, text };
  }
}

/**
 * Returns the error for a change after which a new login failed.
 *
 * @param purpose a verb phrase that describes the change
 */
export function lockoutFailure({ login }: ReadOnlySession, purpose: string, refusal: Error): InstanceFailure {
  const advice = refusal instanceof HostError && refusal.code === "algorithms" ? `\n${refusal.advice}` : "";
  const detail = `${login.host}: could not ${purpose}, because a new login failed afterwards: ${refusal.message}${advice}`;
  return new InstanceFailure(lockoutError(detail));
}

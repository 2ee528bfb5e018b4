/**
 * @module Drives every change that the host rolls back unless a new login confirms it: one to a guarded object, the
 * operation of a kind such as `sshd`, and an action that loads the network or the firewall.
 */
import { appendDetail, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { InstanceFailure } from "../provider-context.ts";
import { getCurrentAddress, getCurrentPort } from "./pending-change.ts";
import { renewMatchingLogins, type WarningReporter } from "./reconnect-after-user-change.ts";

/** The stages of an unconfirmed change, in the order in which they run. */
export interface ChangeStages<T> {
  /** Starts the timer on the host. Its script rolls back its own failure. */
  readonly begin: () => Promise<unknown>;
  /** Makes the change, or waits for it, and checks its result. */
  readonly modify: () => Promise<T>;
  /** Cancels the timer, and returns whether that took a new login. It throws if the login fails. */
  readonly confirm: () => Promise<boolean>;
  /** Undoes the change after a failure of `modify` or `confirm`, and returns the sentences to add to the error. */
  readonly rollBack: (error: unknown) => Promise<string | undefined>;
}

/**
 * Begins a change, tests a login, and confirms the change or rolls it back. Returns the result of `modify`.
 *
 * @throws the error of a stage. An InstanceFailure then also describes the outcome of the rollback.
 */
export async function runUnconfirmedChange<T>(
  session: ReadOnlySession,
  reportWarning: WarningReporter,
  { begin, modify, confirm, rollBack }: ChangeStages<T>,
): Promise<T> {
  await begin();
  const before = getEndpoint(session);
  let result: T;
  let hasLoggedIn: boolean;
  try {
    result = await modify();
    hasLoggedIn = await confirm();
  } catch (error) {
    const outcome = await rollBack(error);
    if (outcome === undefined || !(error instanceof InstanceFailure)) throw error;
    throw new InstanceFailure(appendDetail(error.diagnostic, outcome));
  }
  if (hasLoggedIn) await continueOnNewLogin(session, before, reportWarning);
  return result;
}

/** The address and port at which a session reaches its host. */
interface Endpoint {
  readonly address: string;
  readonly port: number;
}

export const getEndpoint = (session: ReadOnlySession): Endpoint => ({
  address: getCurrentAddress(session),
  port: getCurrentPort(session),
});

/** Reconnects the run's other sessions after a confirmed change, and warns if the host has left the endpoint `before`. */
export async function continueOnNewLogin(
  session: ReadOnlySession,
  before: Endpoint,
  reportWarning: WarningReporter,
): Promise<void> {
  const { host } = session.login;
  const { address, port } = getEndpoint(session);
  if (port !== before.port) {
    const detail = `${host} now accepts SSH connections on port ${port}, and this run continues on that port. Set port = ${port} in the host's ssh settings before the next run.`;
    reportWarning?.(warningDiagnostic("ssh-port-changed", "SSH port has changed", detail));
  }
  if (address !== before.address) {
    const detail = `${host} now accepts SSH connections at ${address}, and this run continues there. Before the next run, set that address in "hosts", or make the host's name resolve to it.`;
    reportWarning?.(warningDiagnostic("ssh-address-changed", "SSH address has changed", detail));
  }
  await renewMatchingLogins(session, (other) => other !== session.access, reportWarning);
}

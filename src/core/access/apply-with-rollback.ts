/**
 * @module Applies a change that could lock Conn3x out of a host, such as a firewall rule. The change is rolled back
 * automatically unless a new SSH connection succeeds afterwards.
 */
import { randomBytes } from "node:crypto";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import {
  beginUnconfirmedChange,
  confirmChange,
  rollBackChange,
} from "../../host/shell/unconfirmed-change.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { ScriptOperation, UnconfirmedChangeOperation } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import { renewMatchingLogins, type WarningReporter } from "./reconnect-after-user-change.ts";

/**
 * Applies a change that could break SSH access, then opens a new SSH connection to test it. The change is rolled back
 * if that connection fails.
 * @param run runs a script in the session, and throws if the script fails
 * @throws InstanceFailure if the change fails or cannot be confirmed
 */
export async function applyWithRollback(
  session: Session,
  { change, undo, purpose, ports = [] }: UnconfirmedChangeOperation,
  reportWarning: WarningReporter,
  run: (operation: ScriptOperation) => Promise<unknown>,
): Promise<void> {
  const { login, access } = session;
  const id = randomBytes(8).toString("hex");
  const ownPort = access.current()?.port ?? login.port;
  const otherPorts = ports.includes(ownPort) ? [] : ports;
  // The rollback timer allows one connect timeout for each SSH connection attempt, plus one more for starting the
  // shell.
  const seconds = Math.ceil(login.connectTimeout * (otherPorts.length + 2));
  // Use the remote shell that is already open, because the change may prevent new SSH channels from opening.
  await run({
    do: "script",
    script: beginUnconfirmedChange({ id, change, undo, seconds }),
    purpose,
    dedicatedChannel: false,
  });
  const refusal = await confirmOverNewLogin(session, id, otherPorts);
  if (refusal !== undefined) {
    const outcome = await rollBack(session, id, seconds);
    const detail = `${login.host}: could not ${purpose}, because a new login failed afterwards: ${refusal}\n${outcome}`;
    throw new InstanceFailure(
      errorDiagnostic("login-lockout", "Change would lock Conn3x out of the host", detail),
    );
  }
  const port = access.current()?.port ?? ownPort;
  if (port !== ownPort) {
    const detail = `${login.host} now accepts SSH connections on port ${port}, and this run continues on that port. Set port = ${port} in the host's ssh block before the next run.`;
    reportWarning?.(warningDiagnostic("ssh-port-changed", "SSH port has changed", detail));
  }
  await renewMatchingLogins(session, (other) => other !== access, reportWarning);
}

/**
 * Opens a new SSH connection and uses it to cancel the pending rollback. Returns undefined on success, or the reason
 * for the failure.
 */
async function confirmOverNewLogin(
  { access }: Session,
  id: string,
  otherPorts: readonly number[],
): Promise<string | undefined> {
  let refusal: string | undefined;
  // Try the current port first. With port forwarding, it may differ from the port that sshd listens on.
  for (const port of [undefined, ...otherPorts]) {
    try {
      const { status } = await access.logInAgain(confirmChange(id), port);
      return status === 0
        ? undefined
        : "the login succeeded only after the host's rollback timer had expired";
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "closed") throw error;
      refusal = error.message;
    }
  }
  return refusal;
}

/**
 * Rolls back a change after which a new SSH connection failed. Returns a sentence for the error message that describes
 * the outcome.
 */
async function rollBack(session: Session, id: string, seconds: number): Promise<string> {
  try {
    const { status, stderr } = await session.mutate(rollBackChange(id), { purpose: "roll back the change" });
    return status === 0
      ? "The change was rolled back."
      : `The rollback failed: ${stderr.toString("utf8").trim()}`;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return `The original connection was also lost. A timer on the host automatically rolls back the change ${seconds} s after the change was made.`;
  }
}

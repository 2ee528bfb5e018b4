/**
 * @module Carries out a change that may lock the run out: make it, confirm it over a second login, or undo it.
 */
import { randomBytes } from "node:crypto";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { abortTrial, beginTrial, confirmTrial } from "../../host/shell/trial.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { ScriptOperation, UnconfirmedChangeOperation } from "../../resources/framework/operation.ts";
import { Failure } from "../context.ts";
import { type Note, renewWhere } from "./renew-logins.ts";

/**
 * @param run runs a script over the session, and throws when it fails
 * @throws Failure when the change fails or is not confirmed
 */
export async function runTrial(
  session: Session,
  { change, undo, purpose, ports = [] }: UnconfirmedChangeOperation,
  note: Note,
  run: (operation: ScriptOperation) => Promise<unknown>,
): Promise<void> {
  const { login, access } = session;
  const id = randomBytes(8).toString("hex");
  const ownPort = access.current()?.port ?? login.port;
  const otherPorts = ports.includes(ownPort) ? [] : ports;
  // Each attempt may take the time limit to connect; the last one takes it once more to get its shell.
  const seconds = Math.ceil(login.connectTimeout * (otherPorts.length + 2));
  // In the shell that is open already: a new channel may be what the change forbids.
  await run({ do: "script", script: beginTrial({ id, change, undo, seconds }), purpose, own: false });
  const refusal = await confirm(session, id, otherPorts);
  if (refusal !== undefined) {
    const outcome = await abort(session, id, seconds);
    const detail = `${login.host}: could not ${purpose}, because a new login failed afterwards: ${refusal}\n${outcome}`;
    throw new Failure(errorDiagnostic("login-lockout", "Change would lock Conn3x out of the host", detail));
  }
  const port = access.current()?.port ?? ownPort;
  if (port !== ownPort) {
    const detail = `${login.host} now accepts SSH connections on port ${port}, and this run continues on that port. Set port = ${port} in the host's ssh block before the next run.`;
    note?.(warningDiagnostic("ssh-port-changed", "SSH port has changed", detail));
  }
  await renewWhere(session, (other) => other !== access, note);
}

/** @returns why the change is not confirmed; undefined when it is */
async function confirm(
  { access }: Session,
  id: string,
  otherPorts: readonly number[],
): Promise<string | undefined> {
  let refusal: string | undefined;
  // The run's own port first: behind a forwarded port it need not be the one that sshd listens on.
  for (const port of [undefined, ...otherPorts]) {
    try {
      const { status } = await access.logInAgain(confirmTrial(id), port);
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

/** @returns what became of the change, as a sentence */
async function abort(session: Session, id: string, seconds: number): Promise<string> {
  try {
    const { status, stderr } = await session.act(abortTrial(id), { purpose: "roll back the change" });
    return status === 0
      ? "The change was rolled back."
      : `The rollback failed: ${stderr.toString("utf8").trim()}`;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return `The original connection was also lost. The host rolls the change back automatically ${seconds} s after it was made.`;
  }
}

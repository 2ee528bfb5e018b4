/**
 * @module Follows an unconfirmed change to the network through new logins. A request on an existing connection could hang,
 * and would prove nothing, because firewalls let such connections continue.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { awaitAction, getSettleSeconds, type NetworkAction } from "../../host/shell/network-change.ts";
import { type Script, script } from "../../host/shell/script.ts";
import { confirmChange, expireChange, type PendingChange } from "../../host/shell/unconfirmed-change.ts";
import type { HostError, ReadOnlySession } from "../../host/ssh/index.ts";
import { isLoginRefusal, lockoutError } from "../guards/login-failure.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { NetworkLoad } from "./network-load.ts";

/** The time that a rollback may take on the host. */
export const rollbackMs = 90_000;
const pauseMs = 1500;

type LogInAgain = ReadOnlySession["access"]["logInAgain"];

/**
 * Runs a script over one new login after another, and yields its result, the host's refusal, or undefined after a timeout.
 * If the script succeeds, the session continues on that connection.
 */
export async function* pollLogins(
  { login, access }: ReadOnlySession,
  buildScript: () => Script,
  target?: Parameters<LogInAgain>[1],
  isOver = (): boolean => false,
): AsyncGenerator<Awaited<ReturnType<LogInAgain>> | HostError | undefined> {
  while (!isOver()) {
    const attempt = access.logInAgain(buildScript(), target).catch((error: unknown) => {
      if (!isLoginRefusal(error)) throw error;
      return error;
    });
    // The change can cut the connection after the login.
    yield await Promise.race([attempt, sleep(login.connectTimeout * 1500, undefined, { ref: false })]);
    await sleep(pauseMs);
  }
}

/** Returns the next steps after a change that no login has confirmed. */
export function adviseAfterLockout(types: NetworkAction["types"], newAddress: string | undefined): string {
  if (!types.includes("network"))
    return "Check that the rules accept new SSH connections from this machine or its jump host.";
  const move = newAddress
    ? `Check that the host gets the address ${newAddress}.`
    : 'If the change moves the host on purpose, set "new_address". If the new address is not known, set rollback_timeout = 0.';
  return `${move} For a slow network, raise "rollback_timeout".`;
}

/** Describes the result of a rollback by the host's timer, which has restored the files at `paths`. */
export function describeRollback(hasAnswered: boolean, wasLost: boolean, paths: readonly string[]): string {
  if (!hasAnswered)
    return "The host has not answered since its timer should have rolled the change back. Check it on its console.";
  const subject = wasLost ? "The host is back, and" : "The host";
  const files =
    paths.length > 0
      ? `It has restored these files:\n  ${paths.join("\n  ")}`
      : "It had no file to restore, so check its stored configuration before the next boot.";
  return `${subject} has rolled the change back. ${files}\nFix or revert the change, then apply again.`;
}

/** Returns the stages of a change whose timer is about to start. */
export function watchChange(
  session: ReadOnlySession,
  pending: PendingChange,
  types: NetworkAction["types"],
  { newAddress, mayStay = false }: Pick<NetworkLoad, "newAddress" | "mayStay">,
) {
  const { login, access } = session;
  const oldAddress = access.describeLogin?.().login.movedAddress;
  let targetAddress = newAddress ?? oldAddress;
  let expiry = 0;
  let refusal = "the host did not answer";

  /** Repeats a script over new logins until it succeeds. */
  async function poll(
    body: Script,
    movedAddress: string | undefined,
    isOver: () => boolean,
  ): Promise<boolean> {
    const attempts = pollLogins(session, () => body, { movedAddress }, isOver);
    for await (const attempt of attempts) {
      if (attempt instanceof Error) {
        if (movedAddress === targetAddress) refusal = attempt.message;
      } else if (attempt?.status === 0) return true;
      else if (attempt?.stdout.includes("running")) expiry = Date.now() + pending.seconds * 1000;
    }
    return false;
  }

  function lockout(): InstanceFailure {
    const detail = `${login.host}: no new login succeeded within ${pending.seconds} s of the change to its ${types.join(" and ")}: ${refusal}\n${adviseAfterLockout(types, newAddress)}`;
    return new InstanceFailure(lockoutError(detail));
  }

  return {
    /** Returns once the action has ended. An action that should move the host may fail at the old address. */
    async waitForAction(limitSeconds: number): Promise<void> {
      expiry = Date.now() + pending.seconds * 1000;
      const limit = Date.now() + (limitSeconds + getSettleSeconds(types)) * 1000 + 2 * pauseMs;
      let hasEnded = false;
      const isOver = () => hasEnded || Date.now() > Math.min(expiry, limit);
      await sleep(getSettleSeconds(types) * 1000 + 400);
      const polls = [poll(awaitAction(pending, false), targetAddress, isOver)];
      const pollOldAddress = async () => {
        const isFound = await poll(awaitAction(pending, !mayStay), oldAddress, isOver);
        if (isFound && mayStay && !hasEnded) targetAddress = oldAddress;
        return isFound;
      };
      if (newAddress !== undefined) polls.push(pollOldAddress());
      const isFound = await Promise.race(polls).finally(() => {
        hasEnded = true;
      });
      if (isFound) return;
      if (Date.now() > expiry) throw lockout();
      const detail = `${login.host}: the action did not end within ${limitSeconds} s, or no new login succeeded. To allow more time, set "timeout" in the action.`;
      throw new InstanceFailure(errorDiagnostic("command-timeout", "Command timed out", detail));
    },
    /** Checks whether the action has moved the host. */
    hasMoved: (): boolean => targetAddress !== oldAddress,
    async confirm(): Promise<void> {
      expiry = Date.now() + pending.seconds * 1000;
      const isConfirmed = await poll(confirmChange(pending), targetAddress, () => Date.now() > expiry);
      if (!isConfirmed) throw lockout();
    },
    /** Ends the countdown if the host is reachable, and returns whether the host has come back at its old address. */
    async rollBack(): Promise<boolean> {
      const end = Date.now() + pending.seconds * 1000 + rollbackMs;
      const expire = script`${expireChange(pending)}; false`;
      let isBack = false;
      if (newAddress !== undefined)
        poll(expire, newAddress, () => isBack || Date.now() > expiry).catch(() => false);
      isBack = await poll(
        script`[ ! -d ${pending.directory} ] || { ${expire}; }`,
        oldAddress,
        () => Date.now() > end,
      );
      return isBack;
    },
  };
}

/**
 * @module Follows an unconfirmed change to the network through new logins. A request on an existing connection could hang,
 * and would prove nothing, because firewalls let such connections continue.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { awaitAction, getSettleSeconds, type NetworkAction } from "../../host/shell/network-change.ts";
import { type Script, script } from "../../host/shell/script.ts";
import { confirmChange, expireChange, type PendingChange } from "../../host/shell/unconfirmed-change.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isLoginRefusal, lockoutError } from "../guards/login-failure.ts";
import { InstanceFailure } from "../provider-context.ts";

/** The time that a rollback may take on the host. */
const rollbackMs = 90_000;
const pauseMs = 1500;

/** Returns the stages of a change whose timer has just started. */
export function watchChange(
  { login, access }: ReadOnlySession,
  pending: PendingChange,
  types: NetworkAction["types"],
  newAddress: string | undefined,
) {
  const oldAddress = access.describeLogin?.().login.movedAddress;
  let expiry = Date.now() + pending.seconds * 1000;
  let refusal = "the host did not answer";

  /** Repeats a script over new logins until it succeeds. The session then continues on that connection. */
  async function poll(
    body: Script,
    movedAddress: string | undefined,
    isOver: () => boolean,
  ): Promise<boolean> {
    const isTarget = movedAddress === (newAddress ?? oldAddress);
    for (; !isOver(); await sleep(pauseMs)) {
      const attempt = access.logInAgain(body, { movedAddress }).catch((error: unknown) => {
        if (!isLoginRefusal(error)) throw error;
        if (isTarget) refusal = error.message;
      });
      // The change can cut the connection after the login.
      const result = await Promise.race([
        attempt,
        sleep(login.connectTimeout * 1500, undefined, { ref: false }),
      ]);
      if (result?.status === 0) return true;
      if (result?.stdout.includes("running")) expiry = Date.now() + pending.seconds * 1000;
    }
    return false;
  }

  function lockout(): InstanceFailure {
    const move = newAddress
      ? `Check that the host gets the address ${newAddress}.`
      : 'If the change moves the host on purpose, set "new_address". If the new address is not known, set rollback_timeout = 0.';
    const advice = types.includes("network")
      ? `${move} For a slow network, raise "rollback_timeout".`
      : "Check that the rules accept new SSH connections from this machine or its jump host.";
    const detail = `${login.host}: no new login succeeded within ${pending.seconds} s of the change to its ${types.join(" and ")}: ${refusal}\n${advice}`;
    return new InstanceFailure(lockoutError(detail));
  }

  return {
    /** Returns once the action has ended. An action that should move the host may fail at the old address. */
    async waitForAction(limitSeconds: number): Promise<void> {
      const limit = Date.now() + (limitSeconds + getSettleSeconds(types)) * 1000 + 2 * pauseMs;
      let hasEnded = false;
      const isOver = () => hasEnded || Date.now() > Math.min(expiry, limit);
      await sleep(getSettleSeconds(types) * 1000 + 400);
      const polls = [poll(awaitAction(pending, false), newAddress ?? oldAddress, isOver)];
      if (newAddress !== undefined) polls.push(poll(awaitAction(pending, true), oldAddress, isOver));
      const isFound = await Promise.race(polls).finally(() => {
        hasEnded = true;
      });
      if (isFound) return;
      if (Date.now() > expiry) throw lockout();
      const detail = `${login.host}: the action did not end within ${limitSeconds} s, or no new login succeeded. To allow more time, set "timeout" in the action.`;
      throw new InstanceFailure(errorDiagnostic("command-timeout", "Command timed out", detail));
    },
    async confirm(): Promise<void> {
      expiry = Date.now() + pending.seconds * 1000;
      const isConfirmed = await poll(
        confirmChange(pending),
        newAddress ?? oldAddress,
        () => Date.now() > expiry,
      );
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

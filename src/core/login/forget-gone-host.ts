/** @module Removes the instances of a host that no longer exists from the state, without destroying their objects. */

import { appendDetail, type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Value } from "../../values/value.ts";
import type { ApplyResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";

/**
 * Checks whether strict refresh must tolerate a failed read, because the host is certain to be forgotten.
 * @param failure the diagnostic of the failed connection
 */
export function willBeForgotten(
  { configured }: ProviderContext,
  ssh: Value | undefined,
  failure: Diagnostic,
): boolean {
  const { goneHosts } = configured.now;
  return (
    goneHosts.isNamed(ssh) || (failure.code === "host-unreachable" && goneHosts.isRemoved(ssh) === "yes")
  );
}

/**
 * Checks whether the host of an instance that is being destroyed is gone. `on_host_gone` only covers a host that does
 * not respond, because a refused login or a changed host key does not prove that the machine is gone.
 *
 * @returns the warning for the plan, or undefined if the instance must be destroyed on its host
 */
export async function findGoneHost(
  context: ProviderContext,
  ssh: Value | undefined,
): Promise<Diagnostic | undefined> {
  const { goneHosts } = context.configured.now;
  const isNamed = goneHosts.isNamed(ssh);
  // When Conn3x runs the engine, it applies `on_host_gone` itself, because it can tell why an instance is destroyed.
  const isRemoved = context.engine === "standalone" && goneHosts.isRemoved(ssh) !== "no";
  const session = isNamed || isRemoved ? findSession(context, ssh) : undefined;
  if (session === undefined) return undefined;
  const failure = await context.machines.findConnectionFailure(session);
  if (failure === undefined || (!isNamed && failure.code !== "unreachable")) return undefined;
  const cause = isNamed ? "forget_hosts or CONN3X_FORGET_HOSTS names it" : 'on_host_gone = "forget" is set';
  return warningDiagnostic(
    "host-forgotten",
    "Unreachable host will be removed from the state",
    `Conn3x cannot connect to ${session.login.host}. Because ${cause}, the objects that this plan destroys will be removed from the state and left on the host.`,
  );
}

/** Adds the ways to forget a host to the error of a destroy that could not connect to it. */
export function withGoneHostAdvice(response: ApplyResponse): ApplyResponse {
  const advise = (one: Diagnostic): Diagnostic =>
    one.severity === "error" && connectionCodes.has(one.code) ? appendDetail(one, goneHostAdvice) : one;
  return { ...response, diagnostics: response.diagnostics.map(advise) };
}

const connectionCodes: ReadonlySet<string> = new Set([
  "host-unreachable",
  "login-refused",
  "host-key-changed",
  "host-key-unknown",
  "invalid-login-settings",
]);

const goneHostAdvice =
  'A destroy logs in with the SSH settings of the last apply. If they no longer work, restore the step or host, apply the new settings, and then remove it again. If the host no longer exists, set the environment variable CONN3X_FORGET_HOSTS to its address and create a new plan. To forget removed hosts that do not respond in future, set on_host_gone = "forget" in the circuit.';

/** @module Recognises the instances that `on_host_removed = "forget"` removes from the state without a connection. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint } from "../../host/login/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import type { Value } from "../../values/value.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import type { ProviderContext } from "../provider-context.ts";

/** Checks whether a stored object belongs to a step or handler with `run_on`. */
export const isDelegated = (stored: Value): boolean => getFields(stored)?.get("delegated")?.data === true;

/**
 * Checks whether plain OpenTofu or Terraform must forget a stored object. When Conn3x runs the engine, it applies the
 * setting itself, because it has the address of each instance.
 */
export const isOnForgottenHost = (context: ProviderContext, stored: Value): boolean =>
  checkHost(context, stored) === "yes";

/** Checks whether the circuit of a stored object forgets removed hosts, but the provider cannot tell which they are. */
export const mayBeOnForgottenHost = (context: ProviderContext, stored: Value): boolean =>
  checkHost(context, stored) === "possibly";

const checkHost = ({ engine, configured }: ProviderContext, stored: Value) =>
  engine === "standalone" && !isDelegated(stored)
    ? configured.now.isHostForgotten(getSshBlock(stored))
    : "no";

/** Returns the warning for the first forgotten instance of a host, because the engine shows each one as destroyed. */
export function warnAboutForgottenHost({ walk }: ProviderContext, stored: Value): readonly Diagnostic[] {
  const host = formatEndpoint(getEndpoint(getSshBlock(stored)) ?? "");
  const key = `removed-host-forgotten ${host}`;
  if (walk.isRepeatedWarning(key)) return [];
  return [
    warningDiagnostic(
      "removed-host-forgotten",
      `Removed host will be forgotten: ${host}`,
      'Because on_host_removed = "forget" is set, the instances on this host are only removed from the state, although the plan lists them as destroyed. Conn3x does not connect to the host. Steps with run_on are still removed from the hosts that they ran on.',
    ),
  ];
}

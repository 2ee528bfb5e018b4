/** @module Recognises the instances that `on_host_removed = "forget"` removes from the state without a connection. */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, getSshBlock } from "../../host/login/index.ts";
import type { Value } from "../../values/value.ts";
import type { ProviderContext } from "../provider-context.ts";
import { isDelegated } from "./removal-evidence.ts";

/**
 * Checks whether plain OpenTofu or Terraform must forget a stored object. When Conn3x runs the engine, it applies the
 * setting itself, because it has the address of each instance.
 */
export const isOnForgottenHost = (context: ProviderContext, stored: Value): boolean =>
  checkHost(context, stored) === "yes";

/** Returns an error if a stored object may be on a forgotten host, so that neither deleting nor keeping it is safe. */
export function checkRemovalIsUnambiguous(context: ProviderContext, stored: Value): Diagnostic | undefined {
  const result = checkHost(context, stored);
  if (result === "yes" || result === "no") return undefined;
  const host = formatEndpoint(getEndpoint(getSshBlock(stored)) ?? "");
  return errorDiagnostic(
    "host-removal-ambiguous",
    "Cannot determine whether the host was removed",
    `With on_host_removed = "forget", this object must be kept if ${host} was removed from its circuit, and destroyed otherwise. ${ambiguityAdvice[result]}`,
  );
}

const ambiguityAdvice = {
  unlisted:
    'The provider cannot list the hosts, because the circuit is in a module or their names come from resource attributes, module outputs or conn3x_inventory. Run this command through Conn3x, as in "conn3x apply -engine=tofu" or "conn3x apply -engine=terraform".',
  unnamed:
    "The state does not have the name of the host yet, because the instance was last applied without the setting. Undo the removal, apply the setting, and then repeat the removal.",
};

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

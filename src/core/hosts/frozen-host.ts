/** @module Reports frozen hosts, and refuses to change them under plain OpenTofu or Terraform (rule P8). */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { describeFreeze, type Freeze, freezePath } from "../../host/shell/freeze-file.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Value } from "../../values/value.ts";
import { isDelegated } from "../host-lifecycle/removal-evidence.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";

/** Creates the warning about a frozen host. */
export const frozenHostWarning = (host: string, freeze: Freeze): Diagnostic => ({
  ...warningDiagnostic(
    "host-frozen",
    "Host is frozen",
    `${host} is ${describeFreeze(freeze).replace(/\.?$/, ".")}\nApplies leave it unchanged. To lift the freeze, run "conn3x unfreeze -limit=HOST", or delete ${freezePath} on the host.`,
  ),
  shortReason: `${host} is ${describeFreeze(freeze)}`,
  ...(freeze.until && { until: freeze.until }),
});

/**
 * Adds a warning to the response about an instance if its host is known to be frozen. No request is sent.
 * @param login the `ssh` block with which the instance was read. The default is the block in `object`.
 */
export function withFreezeWarning<Response extends { readonly diagnostics: readonly Diagnostic[] }>(
  context: ProviderContext,
  response: Response,
  object: Value,
  login?: Value,
): Response {
  const { machines, engine, walk } = context;
  if (machines.freezes.size === 0) return response;
  const session = findSession(context, login ?? getSshBlock(object));
  if (session === undefined) return response;
  const freeze = machines.freezes.get(session);
  if (freeze === undefined) return response;
  const name = `${isDelegated(object) ? "The run_on target " : ""}${session.login.host}`;
  // The other engines remove duplicates themselves.
  if (engine === "standalone" && walk.isRepeatedWarning(`frozen ${name}`)) return response;
  return { ...response, diagnostics: [...response.diagnostics, frozenHostWarning(name, freeze)] };
}

/**
 * Refuses the first change to a frozen machine if no engine of Conn3x can leave out the whole host.
 * @throws InstanceFailure if the machine is frozen
 */
export async function assertNotFrozen(
  { engine, machines, writes }: ProviderContext,
  session: ReadOnlySession,
): Promise<void> {
  if (engine !== "standalone" || writes.hasBegun(getRoute(session))) return;
  await machines.getId(session);
  const freeze = machines.freezes.get(session);
  if (freeze !== undefined)
    throw new InstanceFailure({ ...frozenHostWarning(session.login.host, freeze), severity: "error" });
}

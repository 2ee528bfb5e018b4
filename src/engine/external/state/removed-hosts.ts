/**
 * @module Implements `on_host_gone` for OpenTofu and Terraform. This setting controls how Conn3x handles the remaining
 * resources of a host that was removed from the configuration and is no longer reachable.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import { forgetsGoneHosts, goneHostWarning, isChangeOnGoneHost } from "../../plan/stored/plan-deletions.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";

/**
 * Adds a warning for each host that was removed from the configuration and is unreachable. If `on_host_gone` is set to
 * forget such hosts, their resources are removed from the state without being destroyed.
 *
 * @param isListed checks whether the host of a change is still in the configuration, so that it is only down
 */
export function handleGoneHosts(
  plan: Plan,
  loaded: Pick<LoadedConfiguration, "circuits">,
  log: ProviderSideChannel,
  isListed: (change: PlannedChange) => boolean,
): Plan {
  if (plan.mode !== "normal") return plan;
  const reported = new Map<string, Diagnostic>();
  const changes = plan.changes.map((change): PlannedChange => {
    const { host, unread, decision } = change;
    if (!isChangeOnGoneHost({ host, unread, decision })) return change;
    if (isListed(change)) return change;
    const stored = unmarkDeep(change.before).value;
    const isUnreachable = log.wasUnreachable(change.type, stored);
    const forgets = isUnreachable && forgetsGoneHosts(loaded, change);
    reported.set(`${change.circuit} ${host}`, goneHostWarning(change, isUnreachable, forgets));
    if (!forgets) return change;
    log.keep(change.type, stored, "host_gone");
    return { ...change, decision: { ...decision, keeps: "host_gone" } };
  });
  return { ...plan, changes, diagnostics: [...plan.diagnostics, ...reported.values()] };
}

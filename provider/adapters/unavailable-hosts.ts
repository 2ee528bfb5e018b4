/**
 * @module Refuses a plan with changes on both an available host and one that is down or frozen. After the failure on the
 * latter, OpenTofu and Terraform would skip the later steps and handlers on all hosts.
 */

import {
  isConnectionFailure,
  isDelegated,
  type Provider,
  unavailableHostError,
} from "../../src/core/index.ts";
import { formatEndpoint, getDeclaredRoute, getSshBlock } from "../../src/host/login/index.ts";
import type { DeclaredRoute } from "../../src/values/host-identifiers.ts";
import { isNull } from "../../src/values/value.ts";
import { isApplyingFile } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

const commands = '"conn3x apply -engine=tofu" or "conn3x apply -engine=terraform"';

const targetAdvice = `It is a target of run_on, which a direct run never skips. To go on without it, list several targets with on_unreachable = "skip", and run ${commands}.`;

const adviseExclusion = (host: DeclaredRoute): string =>
  `To change only the other hosts, add "${formatEndpoint(host.split(" ")[0]!)}" to exclude_hosts in the provider "conn3x" block, or run ${commands}.`;

export function withUnavailableHostCheck(provider: Provider): Provider {
  // The plan of a deletion does not connect, so only its refresh shows that the host is down.
  const unread = new Set<DeclaredRoute | undefined>();
  const readResource: Provider["readResource"] = async (request) => {
    const response = await provider.readResource(request);
    if (response.diagnostics.some(isConnectionFailure))
      unread.add(getDeclaredRoute(getSshBlock(request.current)));
    return response;
  };
  return withPlanCheck({ ...provider, readResource }, isApplyingFile, () => {
    const unavailable = new Map<DeclaredRoute, "frozen" | "down">();
    const available = new Set<DeclaredRoute | undefined>();
    /** The machines with changes on behalf of other hosts, which `exclude_hosts` does not postpone. */
    const targets = new Set<DeclaredRoute | undefined>();
    return async ({ object, ssh, planned, unseen, changesHost }) => {
      if (!changesHost) return undefined;
      const host = getDeclaredRoute(ssh);
      if (isDelegated(object)) targets.add(host);
      const isDown = unseen || (isNull(planned) && unread.has(host));
      if (host === undefined) {
        available.add(host);
      } else if (isDown) {
        unavailable.set(host, "down");
      } else if (!available.has(host)) {
        const freeze = await provider.readFreeze?.(ssh!, true);
        if (freeze === undefined) available.add(host);
        else unavailable.set(host, "frozen");
      }
      const [first] = unavailable;
      if (first === undefined) return undefined;
      const [firstHost, state] = first;
      const changesOtherHosts = available.values().some((other) => other !== firstHost);
      if (!changesOtherHosts) return undefined;
      const skipsTarget = state === "down" && targets.has(firstHost);
      return unavailableHostError(firstHost, state, skipsTarget ? targetAdvice : adviseExclusion(firstHost));
    };
  });
}

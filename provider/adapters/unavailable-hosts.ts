/**
 * @module Refuses a plan with changes on both an available host and one that is down or frozen. After the failure on the
 * latter, OpenTofu and Terraform would skip the later steps and handlers on all hosts.
 */

import { isConnectionFailure, type Provider, unavailableHostError } from "../../src/core/index.ts";
import { formatEndpoint, getDeclaredRoute, getSshBlock } from "../../src/host/login/index.ts";
import type { DeclaredRoute } from "../../src/values/host-identifiers.ts";
import { isNull } from "../../src/values/value.ts";
import { isApplyingFile } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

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
    return async ({ ssh, planned, unseen, changesHost }) => {
      if (!changesHost) return undefined;
      const host = getDeclaredRoute(ssh);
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
      return unavailableHostError(
        firstHost,
        state,
        `To change only the other hosts, add "${formatEndpoint(firstHost.split(" ")[0]!)}" to exclude_hosts in the provider "conn3x" block, or run "conn3x apply -engine=tofu" or "conn3x apply -engine=terraform".`,
      );
    };
  });
}

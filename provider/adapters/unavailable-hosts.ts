/**
 * @module Refuses a plan with changes on both an available host and one that is down or frozen. After the failure on the
 * latter, OpenTofu and Terraform would skip the later steps and handlers on all hosts.
 */
import { isConnectionFailure, type Provider, unavailableHostError } from "../../src/core/index.ts";
import { getHostIdentity, getSshBlock } from "../../src/host/login/index.ts";
import { isNull } from "../../src/values/value.ts";
import { isApplyCommand } from "./engine-command.ts";
import { withPlanCheck } from "./plan-check.ts";

export function withUnavailableHostCheck(provider: Provider): Provider {
  // The plan of a deletion does not connect, so only its refresh shows that the host is down.
  const unread = new Set<string | undefined>();
  const readResource: Provider["readResource"] = async (request) => {
    const response = await provider.readResource(request);
    if (response.diagnostics.some(isConnectionFailure))
      unread.add(getHostIdentity(getSshBlock(request.current)));
    return response;
  };
  return withPlanCheck({ ...provider, readResource }, isApplyCommand, () => {
    const unavailable = new Map<string, "frozen" | "down">();
    const available = new Set<string | undefined>();
    return async ({ ssh, planned, unseen, changesHost }) => {
      if (!changesHost) return undefined;
      const host = getHostIdentity(ssh);
      if (host === undefined) available.add(host);
      else if (unseen || (isNull(planned) && unread.has(host))) unavailable.set(host, "down");
      else if (!available.has(host) && (await provider.readFreeze?.(ssh!, true)))
        unavailable.set(host, "frozen");
      else available.add(host);
      const [first] = unavailable;
      if (first === undefined || available.size === Number(available.has(first[0]))) return undefined;
      return unavailableHostError(
        ...first,
        'To change only the other hosts, run "conn3x apply -engine=tofu" or "conn3x apply -engine=terraform".',
      );
    };
  });
}

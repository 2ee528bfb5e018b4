/** @module Finds the ports of a Compose project that are open although the host's firewall blocks them. */

import { type Diagnostic, excerpt, findCoveringRule, isBlocking, warningAt } from "../../framework/index.ts";
import type { ComposeFacts, Model } from "./facts.ts";

/** The engine forwards a published port to its container, so the packets never reach the firewall's input chain. */
export function warnOfExposedPorts(
  model: Model | string | undefined,
  { firewallRules }: ComposeFacts,
): readonly Diagnostic[] {
  if (typeof model !== "object" || firewallRules === undefined) return [];
  return Object.entries(model.services).flatMap(([service, { ports = [] }]) =>
    ports.flatMap(({ host_ip = "::", published, protocol = "tcp" }) => {
      if (!["::", "0.0.0.0"].includes(host_ip)) return [];
      const port = published === undefined ? undefined : String(published);
      if (
        !isBlocking(findCoveringRule(firewallRules, { action: "allow", port, protocol, source: undefined }))
      )
        return [];
      const detail = `The service ${excerpt(service)} publishes ${port === undefined ? "a random port" : `port ${excerpt(port)}`} on all addresses, so any client can connect although the firewall blocks the port. Publish it on 127.0.0.1 or on a private address, or allow it from anywhere in the firewall.`;
      return [warningAt("content", "port-bypasses-firewall", "Published port bypasses the firewall", detail)];
    }),
  );
}

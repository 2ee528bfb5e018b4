/**
 * @module Settings of `conn3x_firewall_rule`.
 */
import {
  bool,
  firewallSelection,
  normaliseNetwork,
  oneOf,
  onRemove,
  parseIpNetwork,
  portlessProtocols,
  portProtocols,
  presence,
  type Show,
  string,
} from "../../framework/index.ts";

export function validatePort(text: string, show: Show): string | undefined {
  const [first = 0, last] = text.split("-").map(Number);
  const isValid =
    /^[1-9]\d*(-[1-9]\d*)?$/.test(text) && (last ?? first) <= 65535 && (last === undefined || first < last);
  return isValid
    ? undefined
    : `must be a port from 1 to 65535, or a range such as "8000-8100"${show(`, not ${JSON.stringify(text)}`)}`;
}

export function validateSource(text: string, show: Show): string | undefined {
  const network = parseIpNetwork(text);
  if (network === undefined)
    return `must be an IP address or a network such as "10.0.0.0/8"${show(`, not ${JSON.stringify(text)}`)}`;
  if (network.prefix === 0)
    return "must not cover all addresses. To match connections from any address, omit the setting";
  return network.hasHostPart
    ? `must be either an address without a prefix length, or a network address${show(` such as "${normaliseNetwork(text)}"`)}`
    : undefined;
}

export type FirewallRuleSettings = typeof firewallRuleSettings;

export const firewallRuleSettings = {
  port: string({
    optional: true,
    description:
      "The destination port on the host, or a port range such as `8000-8100`. If it and `protocol` are omitted, the rule matches all traffic.",
    check: validatePort,
  }),
  protocol: oneOf([...portProtocols, ...portlessProtocols], {
    optional: true,
    default: "tcp",
    description:
      "The protocol: `tcp` (default) or `udp` with a `port`, or `ah`, `esp`, `gre` or `vrrp` without one.",
  }),
  source: string({
    optional: true,
    description:
      "The source IP address or network to match. If omitted, the rule matches connections from any address.",
    check: validateSource,
    equivalent: (a, b) => normaliseNetwork(a) === normaliseNetwork(b),
  }),
  action: oneOf(["allow", "limit", "deny", "reject"], {
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "allow",
    description:
      "The action for matching connections. `allow` (default) accepts them, `deny` silently drops the packets, and `reject` refuses them with an error response. `limit` requires ufw, and accepts them unless their address has opened six or more connections within 30 seconds.",
  }),
  state: {
    ...presence("the rule for this port and source is removed, even if Conn3x did not create it."),
    inheritsHostValue: true,
  } as const,
  ...firewallSelection,
  in_sync: bool({
    computed: true,
    observed: true,
    description: "Whether the rule is both in the live ruleset and saved for the next boot.",
  }),
  on_remove: onRemove,
};

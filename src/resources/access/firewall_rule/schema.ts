/**
 * @module Settings of `conn3x_firewall_rule`.
 */
import { bool, oneOf, onRemove, presence, type Show, string } from "../../framework/index.ts";
import { networkText, parseNetwork } from "./rule.ts";

function badPort(text: string, show: Show): string | undefined {
  const [first = 0, last] = text.split("-").map(Number);
  const isValid =
    /^[1-9]\d*(-[1-9]\d*)?$/.test(text) && (last ?? first) <= 65535 && (last === undefined || first < last);
  return isValid
    ? undefined
    : `must be a port from 1 to 65535, or a range such as "8000-8100"${show(`, not ${JSON.stringify(text)}`)}`;
}

function badSource(text: string, show: Show): string | undefined {
  const network = parseNetwork(text);
  if (network === undefined)
    return `must be an IP address or a network such as "10.0.0.0/8"${show(`, not ${JSON.stringify(text)}`)}`;
  if (network.prefix === 0) return "must be left out for connections from anywhere";
  return network.hasHostPart
    ? `must be either an address without a length, or a network${show(`: "${networkText(text)}"`)}`
    : undefined;
}

export type FirewallRuleSettings = typeof firewallRuleSettings;

export const firewallRuleSettings = {
  port: string({
    optional: true,
    description: "A port of the host, or a range: `8000-8100`. Unset: all ports and protocols.",
    check: badPort,
  }),
  protocol: oneOf(["tcp", "udp"], {
    optional: true,
    default: "tcp",
    description: "Of the port: `tcp` (default) or `udp`.",
  }),
  source: string({
    optional: true,
    description: "The address or network that connections come from. Unset: anywhere.",
    check: badSource,
    equivalent: (a, b) => networkText(a) === networkText(b),
  }),
  action: oneOf(["allow", "deny", "reject"], {
    optional: true,
    observed: true,
    inheritsHostValue: true,
    default: "allow",
    description: "`allow` (default); `deny` drops packets; `reject` answers that the port is closed.",
  }),
  state: {
    ...presence("the rule for this port and source is removed, whoever made it."),
    inheritsHostValue: true,
  } as const,
  backend: oneOf(["firewalld", "ufw", "nftables"], {
    optional: true,
    identity: true,
    description:
      "Unset: the first of `firewalld`, `ufw` and `nftables` that is in use, else ufw if it is installed, else nftables. There the rules have a table of their own, `inet conn3x`.",
  }),
  zone: string({
    identity: true,
    optional: true,
    description: "firewalld's zone. Unset: its default zone.",
    check: (zone) => (/^\w[\w/-]*$/.test(zone) ? undefined : "must be the name of a zone"),
  }),
  in_sync: bool({
    computed: true,
    observed: true,
    description: "Whether the rule is both running and stored for the next boot.",
  }),
  on_remove: onRemove,
};

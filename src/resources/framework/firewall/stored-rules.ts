/** @module Inspects the rules that a firewall service loads from a file when it starts. */

/** Maps each file with stored rules to the services that load it. */
export const storedRulesFiles: ReadonlyMap<string, readonly string[]> = new Map([
  ["/etc/nftables.conf", ["nftables"]],
  ["/etc/sysconfig/nftables.conf", ["nftables"]],
  ["/etc/nftables.nft", ["nftables"]],
  ["/etc/iptables/rules-save", ["iptables"]],
  ["/etc/iptables/rules.v4", ["netfilter-persistent", "iptables"]],
  ["/etc/iptables/rules.v6", ["netfilter-persistent", "ip6tables"]],
  ["/etc/sysconfig/iptables", ["iptables"]],
  ["/etc/sysconfig/ip6tables", ["ip6tables"]],
]);

/** Matches a rule that is limited to invalid packets, to another protocol, or to a list of single ports. */
const limitedRule =
  /state invalid |(?<!! )(?:-p |^\s*)(?:udp|icmp)|(?<!! --)dports? (?:\d+(?:,\d+)*|\{[\d, ]+\}) /i;

/** Checks whether firewall rules drop packets without accepting the SSH port first. The check is approximate. */
export function mayBlockPort(rules: readonly string[], port: number): boolean {
  const names = new RegExp(`dports?\\b.*\\b(?:${port}${port === 22 ? "|ssh" : ""})\\b`);
  const denies = (line: string) =>
    !/hook forward|FORWARD/.test(line) &&
    line.split(";").some((rule) => /\b(?:drop|reject)\b/i.test(rule) && !limitedRule.test(rule));
  const decisive = rules.find((rule) => names.test(rule));
  if (decisive === undefined) return rules.some(denies);
  return !/\baccept\b/i.test(decisive) || /\bsaddr\b|\biif|\s-[si]\s/.test(decisive);
}

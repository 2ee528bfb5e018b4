/** @module Settings of `conn3x_firewall_rules`. */
import {
  bool,
  formatMatch,
  isCatchAll,
  isSameList,
  maxListLength,
  onRemove,
  parseRule,
  parseRuleSettings,
  portProtocols,
  type Show,
  stringList,
} from "../../framework/index.ts";
import { firewallRuleSettings, validatePort, validateSource } from "../firewall_rule/schema.ts";

function validateRule(text: string, show: Show): string | undefined {
  const { action, port, protocol = "tcp", source } = parseRuleSettings(text);
  const isValidProtocol = port === undefined || portProtocols.some((name) => name === protocol);
  if (action === undefined || !isValidProtocol)
    return `must have the form "allow|limit|deny|reject PORT/tcp|PORT/udp|ah|esp|gre|vrrp|all [from SOURCE]"${show(`, not ${JSON.stringify(text)}`)}`;
  if (isCatchAll(parseRule(text)))
    return 'must have a port or a source. To block all other traffic, add a firewall_rule step that sets only action = "deny"';
  const [portProblem, sourceProblem] = [
    port && validatePort(port, show),
    source && validateSource(source, show),
  ];
  if (portProblem) return `has a port that ${portProblem}`;
  return sourceProblem ? `has a source that ${sourceProblem}` : undefined;
}

function validateRules(rules: readonly string[], show: Show): string | undefined {
  if (rules.length > maxListLength) return `must not have more than ${maxListLength} rules`;
  const matches = new Set<string>();
  for (const [index, text] of rules.entries()) {
    const match = formatMatch(parseRule(text));
    const problem =
      validateRule(text, show) ??
      (matches.has(match)
        ? "repeats the port and source of an earlier rule, so it would never match"
        : undefined);
    if (problem !== undefined) return `is invalid, because rule ${index + 1} ${problem}`;
    matches.add(match);
  }
  return undefined;
}

export type FirewallRulesSettings = typeof firewallRulesSettings;

export const firewallRulesSettings = {
  rules: stringList({
    required: true,
    observed: true,
    description:
      "The rules, in the order in which the firewall evaluates them. Each consists of `allow`, `limit` (only with ufw), `deny` or `reject`, the traffic such as `22/tcp`, `60000-61000/udp`, `vrrp` or `all`, and an optional source such as `from 10.0.0.0/8`.",
    check: validateRules,
    equivalent: (a, b) => isSameList(a.map(parseRule), b.map(parseRule)),
  }),
  backend: firewallRuleSettings.backend,
  zone: firewallRuleSettings.zone,
  in_sync: bool({
    computed: true,
    observed: true,
    description:
      "Whether the live ruleset and the ruleset that is saved for the next boot have the same list.",
  }),
  on_remove: onRemove,
};

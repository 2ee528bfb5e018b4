/** @module Explains why connections do not follow a declared firewall rule, from the kernel's ruleset. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { excerpt } from "../drift-descriptions.ts";
import { errorAt, warningAt } from "../setting-diagnostics.ts";
import type { FirewallFacts } from "./facts.ts";
import {
  actionByVerdict,
  coversRule,
  type FirewallRule,
  findCoveringRule,
  formatMatch,
  formatRule,
  getPortlessProtocol,
  getPrecedence,
  hasRule,
  isBlocking,
  isIPv6,
  matchesAllProtocols,
  rulesOverlap,
} from "./rule.ts";
import type { Statement, Table } from "./ruleset.ts";

export const ineffectiveRuleWarning = (detail: string): Diagnostic =>
  warningAt("backend", "firewall-rule-ineffective", "Firewall rule may have no effect", detail);

/** Returns an error if a rule without a zone would go to a zone that no traffic passes. */
export function checkDefaultZone(facts: FirewallFacts | null): readonly Diagnostic[] {
  const zones = (facts?.firewall.zonesInUse ?? []).map((zone) => `zone = "${excerpt(zone)}"`);
  const detail = `No interface of the host is in firewalld's default zone, so a rule without a zone has no effect. Set ${zones.join(" or ")}.`;
  return zones.length === 0
    ? []
    : [errorAt("zone", "firewall-zone-unused", "No interface in the default zone", detail)];
}

/**
 * Returns the warnings about the effect of a rule.
 *
 * @param isLoaded whether the rule is live and applies to all interfaces. If not, its own table is not checked.
 */
export function checkEffect(
  rule: FirewallRule,
  facts: FirewallFacts,
  isLoaded: boolean,
): readonly Diagnostic[] {
  const { backend, firewall, ruleset } = facts;
  const [unusedZone] = checkDefaultZone(facts);
  if (unusedZone !== undefined) return [{ ...unusedZone, severity: "warning" }];
  // The ordered list is meant to take precedence.
  if (isBlocking(findCoveringRule(firewall.list.stored, rule) ?? rule) !== isBlocking(rule)) return [];
  if (isBlocking(rule) && isLoaded && !firewall.isActive) return [ineffectiveRuleWarning(firewall.caveat!)];
  // Any change to Conn3x's own table is drift.
  const decisions = ruleset
    .filter((table) => findBackend(table) !== backend || (isLoaded && backend !== "nftables"))
    .flatMap((table) => findDecisions(table, rule, facts).map((one) => ({ ...one, table })));
  // A connection must pass every table.
  const blocking = decisions.find(({ verdict }) => verdict !== "accept");
  const own = blocking ? undefined : decisions.find(({ table }) => findBackend(table) === backend);
  const [cause, warnings] = isBlocking(rule) ? [own, warnOfForwardedPorts(rule, facts)] : [blocking, []];
  if (cause === undefined) return warnings;
  const owner = findBackend(cause.table);
  const otherAdvice = owner
    ? `${owner} is active on the host. Set backend = "${owner}", or turn it off.`
    : 'Allow the traffic in that table too. To retire the ruleset of the nftables service, add a service step with name = "nftables", running = false and enabled = false after the default-deny step.';
  const detail = `The rule "${formatRule(rule)}" is overridden by \`${excerpt(cause.text)}\` in the ${excerpt(cause.table.name)}. ${owner === backend ? "Delete the overriding rule on the host." : otherAdvice}`;
  return [ineffectiveRuleWarning(detail), ...warnings];
}

/** Returns the name of the backend that maintains a table, if any. */
function findBackend({ name, chains }: Table): string | undefined {
  if (chains.has("ufw-before-input") || chains.has("ufw6-before-input")) return "ufw";
  return name.endsWith(" inet conn3x") ? "nftables" : / inet (firewalld)$/.exec(name)?.[1];
}

/**
 * Returns the statement or policy that decides on the traffic of a rule in each input chain of a table. A conditional
 * statement only counts if it names a port and agrees with the rule, so that a doubt causes no warning. Accepting
 * the traffic of an uplink defeats a blocking rule for certain.
 */
function findDecisions(
  { name, chains, inputs }: Table,
  rule: FirewallRule,
  facts: FirewallFacts,
): readonly Statement[] {
  if (!(isIPv6(rule) ? /^ip6|table (?:ip6|inet) / : /^ipt|table (?:ip|inet) /).test(name)) return [];
  // TCP stands for all protocols, because accepting all of it defeats a rule for all of them.
  const traffic = matchesAllProtocols(rule) ? { ...rule, port: "1-65535", protocol: "tcp" } : rule;
  // A rule that should come later defeats a blocking rule even if it accepts only a part of the traffic.
  const isMisplaced = (other: FirewallRule) =>
    rulesOverlap(other, rule) &&
    getPrecedence(other) < getPrecedence(rule) &&
    !hasRule(facts.firewall.list.stored, other);
  const visited = new Set<string>();
  const walk = (chain: string, isCertain: boolean, hasPort: boolean): Statement | undefined => {
    const visit = `${chain} ${isCertain} ${hasPort}`;
    if (visited.has(visit)) return undefined;
    visited.add(visit);
    for (const one of chains.get(chain) ?? []) {
      const opens = one.verdict === "accept" && isBlocking(rule);
      if (!one.rules.some((other) => coversRule(other, traffic) || (opens && isMisplaced(other)))) continue;
      const mayOpenUplink = one.matchesUplink === true && isBlocking(rule) && !isBlocking(one.rules[0]);
      const certain = isCertain && (!one.isConditional || mayOpenUplink);
      const named = hasPort || one.text.includes("dport") || one.rules.some(getPortlessProtocol);
      const decision = one.targets.map((target) => walk(target, certain, named)).find(Boolean);
      // The user's `ufw limit` rule is the jump, and its target is a fixed part of ufw.
      if (decision && /^ufw6?-user-limit-accept$/.test(one.targets[0]!))
        return { ...decision, text: one.text };
      if (decision || (!one.isConditional && ["return", "goto"].includes(one.verdict))) return decision;
      const agrees = named && isBlocking(one.rules[0]) === isBlocking(rule);
      if (one.verdict in actionByVerdict && (certain || agrees)) return one;
    }
    return undefined;
  };
  return [...inputs].map(([chain, policy]) => walk(chain, true, false) ?? policy);
}

/** Matches a loopback or private destination. Publishing a port there is the way to keep it from other networks. */
const privateDestination =
  /(?:-d|daddr) (?:127\.|::1\b|10\.|192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|f[cd]\w\w:)/;

/** Warns of the blocked ports that destination NAT forwards, because their packets never reach an input chain. */
function warnOfForwardedPorts(
  rule: FirewallRule,
  { firewall, ruleset }: FirewallFacts,
): readonly Diagnostic[] {
  const rules = [rule, ...firewall.stored, ...firewall.implied];
  const matches = ruleset
    .flatMap(({ chains }) => [...chains.values()].flat())
    .filter(
      ({ verdict, text }) => verdict === "dnat" && text.includes("dport") && !privateDestination.test(text),
    )
    .flatMap((one) => one.rules.map((other) => ({ ...other, source: other.source ?? rule.source })))
    .filter((one) => coversRule(rule, one) && hasRule([findCoveringRule(rules, one)!], rule));
  return [...new Set(matches.map(formatMatch))].map((match) => {
    const detail = `The host forwards port ${excerpt(match)}, for example to a container, and the rule "${formatRule(rule)}" does not apply to forwarded connections. Publish the port on 127.0.0.1 or on a private address, or allow it in the firewall if it is meant to be open.`;
    const warning = warningAt(
      "action",
      "port-bypasses-firewall",
      "Published port bypasses the firewall",
      detail,
    );
    return { ...warning, key: [`firewall rule:allow ${match}`] };
  });
}

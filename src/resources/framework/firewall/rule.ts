/**
 * @module Models rules for incoming connections independently of the firewall backend. The most specific matching rule
 * wins, so the result does not depend on the order in which the steps were added.
 */

import { containsIpNetwork, formatIpAddress, parseIpNetwork } from "../../../platform/network/ip-address.ts";
import { memoize } from "../../../values/memoize.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import { definiteValue } from "../typed-settings.ts";
import { findPortlessProtocol, type PortlessProtocol, portlessProtocols } from "./protocols.ts";

export type FirewallRuleAction = "allow" | "limit" | "deny" | "reject";

/** Checks whether a rule refuses the connections that it matches. Without a rule, a connection is accepted. */
export const isBlocking = (rule: FirewallRule | undefined): boolean =>
  rule?.action === "deny" || rule?.action === "reject";

export interface FirewallRule {
  readonly action: FirewallRuleAction;
  /** The destination port or port range, such as `22` or `8000-8100`. */
  readonly port: string | undefined;
  /** The protocol of `port`, or one that has no ports. With any other value and no port, the rule matches all protocols. */
  readonly protocol: string | undefined;
  /** The normalised source address or network. If undefined, the rule matches any source. */
  readonly source: string | undefined;
  /** The index in the host's ordered list, which precedes all other rules. It is undefined for other rules. */
  readonly position?: number;
  /** Whether the rule also has a match that this type cannot express, such as an interface. */
  readonly isConditional?: boolean;
}

type OptionalStringSetting<T extends string> = MaybeUnknown<T> | null | undefined;

/** The settings that determine which connections a rule matches. Unknown values are treated as unset. */
export interface RuleMatchSettings {
  readonly port?: OptionalStringSetting<string>;
  readonly protocol?: OptionalStringSetting<string>;
  readonly source?: OptionalStringSetting<string>;
}

/** Extracts the port, protocol and source address from a firewall rule's settings. The protocol defaults to TCP. */
export function matchFromSettings(settings: RuleMatchSettings): Omit<FirewallRule, "action"> {
  const source = definiteValue(settings.source);
  return {
    port: definiteValue(settings.port),
    protocol: definiteValue(settings.protocol) ?? "tcp",
    source: source && normaliseNetwork(source),
  };
}

/** Converts a step's settings to a firewall rule. The action defaults to `allow`. */
export const ruleFromSettings = (
  settings: RuleMatchSettings & { readonly action?: OptionalStringSetting<FirewallRuleAction> },
): FirewallRule => ({
  action: definiteValue(settings.action) ?? "allow",
  ...matchFromSettings(settings),
});

type Traffic = Pick<FirewallRule, "port" | "protocol">;

/** Returns the protocol of a rule that matches a whole protocol without ports, such as VRRP. */
export const getPortlessProtocol = ({ port, protocol }: Traffic): PortlessProtocol | undefined =>
  port === undefined ? findPortlessProtocol(protocol) : undefined;

export const matchesAllProtocols = (rule: Traffic): boolean =>
  rule.port === undefined && getPortlessProtocol(rule) === undefined;

const formatTraffic = (rule: Traffic): string =>
  rule.port === undefined ? (getPortlessProtocol(rule) ?? "all") : `${rule.port}/${rule.protocol}`;

/**
 * Formats the traffic that a rule matches, such as `22/tcp from 10.0.0.0/8`, `vrrp` or `all`. The result identifies the
 * rule.
 */
export const formatMatch = (rule: Omit<FirewallRule, "action">): string =>
  `${formatTraffic(rule)}${rule.source === undefined ? "" : ` from ${rule.source}`}`;

export const formatRule = (rule: FirewallRule): string => `${rule.action} ${formatMatch(rule)}`;

/**
 * Parses a firewall rule such as `allow 22/tcp from 10.0.0.0/8` into settings. The action is optional. Unrecognised
 * text is returned as the `port` setting, so that validation rejects it later.
 */
export function parseRuleSettings(text: string): Partial<FirewallRule> {
  const groups = /^(?:(?<action>allow|limit|deny|reject) )?(?<traffic>\S+)(?: from (?<source>\S+))?$/.exec(
    text,
  )?.groups;
  const { traffic = "", ...others } = groups ?? {};
  if (traffic === "all") return others;
  if (portlessProtocols.some((name) => name === traffic)) return { ...others, protocol: traffic };
  const ports = /^(?<port>[\d-]+)(?:\/tcp|\/(?<protocol>\w+))?$/.exec(traffic)?.groups;
  return ports === undefined ? { port: text } : { ...others, ...ports };
}

/** Parses a valid rule such as `allow 22/tcp from 10.0.0.0/8`. */
export const parseRule = (text: string): FirewallRule => ruleFromSettings(parseRuleSettings(text));

export const isCatchAll = (rule: FirewallRule): boolean =>
  matchesAllProtocols(rule) && rule.source === undefined;

export const isIPv6 = ({ source }: FirewallRule): boolean => source?.includes(":") === true;

export const hasRule = (rules: readonly FirewallRule[], rule: FirewallRule): boolean =>
  rules.some((one) => formatRule(one) === formatRule(rule));

/**
 * Normalises a CIDR to match firewall output. For example, `10.1.2.3/8` becomes `10.0.0.0/8`, and `10.1.2.3/32` becomes
 * `10.1.2.3`. Invalid input is returned unchanged.
 */
export function normaliseNetwork(text: string): string {
  const network = parseIpNetwork(text);
  if (network === undefined) return text;
  return `${formatIpAddress(network)}${network.prefix === network.bits ? "" : `/${network.prefix}`}`;
}

/** The precedence of the first rule in the ordered list. Its negation must be a valid firewalld priority. */
export const listPrecedence = 30_000;

/** The maximum number of rules in the ordered list. */
export const maxListLength = 1000;

/** The comment that marks the rules of the ordered list in nftables and ufw. */
export const listComment = "conn3x ordered";

export const withPositions = (rules: readonly FirewallRule[]): readonly FirewallRule[] =>
  rules.map((rule, position) => ({ ...rule, position }));

/** Checks whether two lists have the same rules in the same order. */
export const isSameList = (a: readonly FirewallRule[], b: readonly FirewallRule[]): boolean =>
  a.map(formatRule).join() === b.map(formatRule).join();

/**
 * Returns a number that is higher for rules that are evaluated first. Longer source prefixes rank highest. Ties are
 * broken by port (a single port, then a range or protocol, then all traffic), and then by action (blocking, limiting, allowing). The
 * rules of the ordered list rank above all of these.
 */
export function getPrecedence(rule: FirewallRule): number {
  const { action, port, source, position } = rule;
  if (position !== undefined) return listPrecedence - position;
  const isSinglePort = port !== undefined && !port.includes("-");
  const byPort = matchesAllProtocols(rule) ? 0 : isSinglePort ? 2 : 1;
  // The result is also a firewalld priority, which must be an integer, but only ufw has limit rules.
  const byAction = { allow: 0, limit: 0.5, deny: 1, reject: 1 }[action];
  return ((parseIpNetwork(source ?? "")?.prefix ?? 0) * 3 + byPort) * 2 + byAction;
}

export const sortByPrecedence = (rules: readonly FirewallRule[]): readonly FirewallRule[] =>
  rules.toSorted((a, b) => getPrecedence(b) - getPrecedence(a) || (formatRule(a) < formatRule(b) ? -1 : 1));

function parsePortRange(port: string): readonly [first: number, last: number] {
  const [first = 0, last = first] = port.split("-").map(Number);
  return [first, last];
}

function coversPorts(outer: FirewallRule, inner: FirewallRule): boolean {
  if (matchesAllProtocols(outer)) return true;
  if (outer.port === undefined) return getPortlessProtocol(outer) === getPortlessProtocol(inner);
  if (inner.port === undefined || inner.protocol !== outer.protocol) return false;
  const [first, last] = parsePortRange(outer.port);
  return parsePortRange(inner.port).every((port) => first <= port && port <= last);
}

const parseSource = memoize(({ source = "" }: FirewallRule) => parseIpNetwork(source));

function coversSource(outer: FirewallRule, inner: FirewallRule): boolean {
  if (outer.source === undefined) return true;
  const [wide, narrow] = [parseSource(outer), parseSource(inner)];
  return wide !== undefined && narrow !== undefined && containsIpNetwork(wide, narrow);
}

/** Checks whether `outer` matches all the traffic that `inner` matches. */
export const coversRule = (outer: FirewallRule, inner: FirewallRule): boolean =>
  coversPorts(outer, inner) && coversSource(outer, inner);

/** Checks whether some connection matches both rules. */
export function rulesOverlap(a: FirewallRule, b: FirewallRule): boolean {
  if (!coversSource(a, b) && !coversSource(b, a)) return false;
  if (a.port === undefined || b.port === undefined) return coversPorts(a, b) || coversPorts(b, a);
  const [[firstA, lastA], [firstB, lastB]] = [parsePortRange(a.port), parsePortRange(b.port)];
  return a.protocol === b.protocol && firstA <= lastB && firstB <= lastA;
}

/** Returns the rule with the highest precedence among those that match all the traffic that `inner` matches. */
export const findCoveringRule = (
  rules: readonly FirewallRule[],
  inner: FirewallRule,
): FirewallRule | undefined =>
  sortByPrecedence(rules.filter((outer) => !outer.isConditional && coversRule(outer, inner)))[0];

/**
 * Returns the rule that determines whether a TCP connection is accepted, or undefined if no rule matches.
 *
 * @param client the client's IP address. If it is unknown, the source of an allow rule may contain it.
 */
export function findEffectiveRule(
  rules: readonly FirewallRule[],
  port: number,
  client: string | undefined,
): FirewallRule | undefined {
  const connection = { action: "allow", port: String(port), protocol: "tcp", source: client } as const;
  const matches = (rule: FirewallRule) =>
    client === undefined && !isBlocking(rule) ? coversPorts(rule, connection) : coversRule(rule, connection);
  return sortByPrecedence(rules.filter(matches))[0];
}

/** Maps netfilter verdicts, such as `drop`, to values of the `action` setting, such as `deny`. */
export const actionByVerdict: Readonly<Record<string, FirewallRuleAction>> = {
  accept: "allow",
  drop: "deny",
  reject: "reject",
};

/** Maps actions to netfilter verdicts. `limit` has none, because ufw implements it with several rules. */
export const verdictByAction: Readonly<Partial<Record<FirewallRuleAction, string>>> = {
  allow: "accept",
  deny: "drop",
  reject: "reject",
};

/** Describes how deleting a rule weakens its host. Deleting a rule that opens a port never does. */
export function describeLostRule(rule: FirewallRule): readonly string[] {
  if (!isBlocking(rule)) return [];
  return isCatchAll(rule)
    ? ["The firewall no longer denies connections by default, which opens every port."]
    : ["A firewall rule no longer blocks a port or an address."];
}

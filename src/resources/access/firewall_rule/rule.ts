/**
 * @module Rules for incoming connections, whatever firewall has them. The most specific rule that matches decides, so the result
 * does not depend on the order in which steps were added over the years.
 */

import { addressText, definiteValue, type MaybeUnknown, parseAddress } from "../../framework/index.ts";

export type Action = "allow" | "deny" | "reject";

export interface Rule {
  readonly action: Action;
  /** `22` or `8000-8100`. Undefined: all ports of all protocols. */
  readonly port: string | undefined;
  /** Counts only with a port. */
  readonly protocol: string | undefined;
  /** As {@link networkText} writes it. Undefined: anywhere. */
  readonly source: string | undefined;
}

type Optional<T extends string> = MaybeUnknown<T> | null | undefined;

/** The settings that select connections. An unknown one counts as unset. */
export interface MatchSettings {
  readonly port?: Optional<string>;
  readonly protocol?: Optional<string>;
  readonly source?: Optional<string>;
}

/** Returns the connections that the settings select. */
export function matchOf(settings: MatchSettings): Omit<Rule, "action"> {
  const source = definiteValue(settings.source);
  return {
    port: definiteValue(settings.port),
    protocol: definiteValue(settings.protocol) ?? "tcp",
    source: source && networkText(source),
  };
}

/** Returns the rule that the settings describe. */
export const ruleOf = (settings: MatchSettings & { readonly action?: Optional<Action> }): Rule => ({
  action: definiteValue(settings.action) ?? "allow",
  ...matchOf(settings),
});

/** What the rule matches, which identifies it: `22/tcp from 10.0.0.0/8`, `all`. */
export const matchText = ({ port, protocol, source }: Omit<Rule, "action">): string =>
  `${port === undefined ? "all" : `${port}/${protocol}`}${source === undefined ? "" : ` from ${source}`}`;

export const ruleText = (rule: Rule): string => `${rule.action} ${matchText(rule)}`;

/** The settings that a {@link ruleText} or a {@link matchText} stands for; any other text becomes an invalid port. */
export function settingsOfText(text: string): Partial<Rule> {
  const groups =
    /^(?:(?<action>allow|deny|reject) )?(?:all|(?<port>[\d-]+)(?:\/tcp|\/(?<protocol>\w+))?)(?: from (?<source>\S+))?$/.exec(
      text,
    )?.groups;
  return groups === undefined ? { port: text } : { ...groups };
}

export const isCatchAll = ({ port, source }: Rule): boolean => port === undefined && source === undefined;

export const isIPv6 = ({ source }: Rule): boolean => source?.includes(":") === true;

export const hasRule = (rules: readonly Rule[], rule: Rule): boolean =>
  rules.some((one) => ruleText(one) === ruleText(rule));

export function parseNetwork(text: string) {
  const [, written = "", length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const address = parseAddress(written);
  const prefix = Number(length ?? address?.bits);
  if (address === undefined || prefix > address.bits) return undefined;
  const hostBits = BigInt(address.bits - prefix);
  const value = (address.value >> hostBits) << hostBits;
  return { bits: address.bits, value, prefix, hostBits, hasHostPart: value !== address.value };
}

/** As firewalls list it: without a host part, and a single address without its length. Any other text stays as it is. */
export function networkText(text: string): string {
  const network = parseNetwork(text);
  if (network === undefined) return text;
  return `${addressText(network)}${network.prefix === network.bits ? "" : `/${network.prefix}`}`;
}

/** Greater for a rule that comes first: the longer prefix; then a port, a range, no port; then refusing before allowing. */
export function precedence({ action, port, source }: Rule): number {
  const byPort = port === undefined ? 0 : port.includes("-") ? 1 : 2;
  return ((parseNetwork(source ?? "")?.prefix ?? 0) * 3 + byPort) * 2 + (action === "allow" ? 0 : 1);
}

export const inOrder = (rules: readonly Rule[]): readonly Rule[] =>
  rules.toSorted((a, b) => precedence(b) - precedence(a) || (ruleText(a) < ruleText(b) ? -1 : 1));

function contains(source: string, client: string): boolean {
  const [network, address] = [parseNetwork(source), parseAddress(client)];
  return (
    network !== undefined &&
    network.bits === address?.bits &&
    network.value >> network.hostBits === address.value >> network.hostBits
  );
}

/**
 * The rule that decides about a TCP connection.
 * @param client undefined where its address is not known: rules with a source then do not match
 */
export function decidingRule(
  rules: readonly Rule[],
  port: number,
  client: string | undefined,
): Rule | undefined {
  return inOrder(rules).find((rule) => {
    const [first = 0, last = first] = rule.port?.split("-").map(Number) ?? [];
    const matchesPort = rule.port === undefined || (rule.protocol === "tcp" && first <= port && port <= last);
    return (
      matchesPort && (rule.source === undefined || (client !== undefined && contains(rule.source, client)))
    );
  });
}

/** By the names that netfilter has for them, in lower case. */
export const actionOf: Readonly<Record<string, Action>> = { accept: "allow", drop: "deny", reject: "reject" };

export const verdictOf: Readonly<Record<Action, string>> = {
  allow: "accept",
  deny: "drop",
  reject: "reject",
};

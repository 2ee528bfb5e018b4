/** @module Parses the kernel's ruleset, whichever program has loaded it, into sources, ports, verdicts and jumps. */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import type { Sections } from "../query-output-sections.ts";
import { findPortlessProtocol } from "./protocols.ts";
import { actionByVerdict, coversRule, type FirewallRule } from "./rule.ts";
import uplinksQuery from "./uplinks.sh";

/** A script fragment that prints the ruleset. Without counters and the elements of named sets, nft's part stays small. */
export const rulesetScript: Script = script`c3x_section iptables "$(iptables-save 2>/dev/null)"
c3x_section ip6tables "$(ip6tables-save 2>/dev/null)"
c3x_section nftables "$(nft -s -t list ruleset 2>/dev/null)"
c3x_section uplinks "$(${raw(uplinksQuery)})"
c3x_section addresses "$(ip -o address show scope global 2>/dev/null)"`;

export interface Statement {
  readonly text: string;
  /** One rule for each combination of a source and a port. */
  readonly rules: readonly FirewallRule[];
  readonly verdict: string;
  /** The chains to which the statement jumps. */
  readonly targets: readonly string[];
  /** Whether the statement has any other match, such as an interface or a named set. */
  readonly isConditional: boolean;
  /** Whether that other match is only an interface on which connections from any address arrive, or its address. */
  readonly matchesUplink?: boolean;
}

export interface Table {
  /** The name, such as `nftables table inet filter`. */
  readonly name: string;
  readonly chains: Map<string, Statement[]>;
  /** The policy of each chain that receives incoming connections. */
  readonly inputs: Map<string, Statement>;
}

/** An interface on which connections from any address arrive. */
interface Uplink {
  readonly name: string;
  readonly addresses: readonly string[];
}

function parseUplinks(sections: Sections): readonly Uplink[] {
  const names = sections.lines("uplinks").filter((name) => name !== "");
  const addresses = new Map<string, string[]>(names.map((name) => [name, []]));
  for (const line of sections.lines("addresses")) {
    const [, name = "", address = ""] = /^\d+: (\S+) +inet6? ([^\s/]+)/.exec(line) ?? [];
    addresses.get(name)?.push(address);
  }
  return [...addresses].map(([name, addresses]) => ({ name, addresses }));
}

/** Parses the output of {@link rulesetScript}. */
export function parseRuleset(sections: Sections): readonly Table[] {
  const tables: Table[] = [];
  const uplinks = parseUplinks(sections);
  let chain = "";
  for (const program of ["iptables", "ip6tables", "nftables"])
    for (const line of sections.lines(program)) {
      const name = /^(?:\*|table )(\S+(?: \S+)?)/.exec(line)?.[1];
      if (name) tables.push({ name: `${program} table ${name}`, chains: new Map(), inputs: new Map() });
      chain = /^(?::|-A |\t\w+ )(\S+)/.exec(line)?.[1] ?? chain;
      const policy = /^(?::INPUT|\t\ttype filter hook input .*policy) (\w+)/.exec(line)?.[1];
      const table = tables.at(-1);
      if (policy) table?.inputs.set(chain, parseStatement(`policy ${policy.toLowerCase()}`));
      else if (table && /^(?:-A |\t\t)/.test(line))
        table.chains.getOrInsert(chain, []).push(parseChainStatement(line.trim(), uplinks));
    }
  // nft also lists the tables of iptables, but cannot print all of their matches.
  const hasIptables = tables[0]?.name.startsWith("ip");
  return tables.filter(
    ({ name, inputs }) => !(hasIptables && /table ip6? /.test(name) && inputs.has("INPUT")),
  );
}

/** Matches the test of the incoming interface, in the syntax of iptables or nft. It may be negated. */
const interfaceMatch = /(?<!\S)(?:(?<not>! )?-i|iif(?:name)?(?<unequal> !=)?) (?<names>\{[^}]*\}|\S+)/;

/** Checks whether an interface has a name, or the prefix before a final `+` (iptables) or `*` (nft). */
const isNamedBy = (name: string, pattern: string): boolean =>
  /[+*]$/.test(pattern) ? name.startsWith(pattern.slice(0, -1)) : name === pattern;

/** Matches the test of the destination address, in the syntax of iptables or nft, unless it is negated. */
const destinationMatch = /(?<!\S)(?<!! )(?:-d|ip6? daddr) (?<networks>\{[^}]*\}|[\da-f.:/]+(?!\S))/;

const listElements = (set: string): readonly string[] => set.match(/[^\s{},"]+/g) ?? [];

/** Checks whether a statement's test of the interface, if it has one, certainly matches an uplink. */
function matchesInterface(text: string, { name }: Uplink): boolean {
  const { not, unequal, names } = interfaceMatch.exec(text)?.groups ?? {};
  if (names === undefined) return true;
  if (names.startsWith("@") || names === "vmap") return false;
  const isNegated = (not ?? unequal) !== undefined;
  return listElements(names).some((pattern) => isNamedBy(name, pattern)) !== isNegated;
}

/** Checks whether a statement's test of the destination, if it has one, matches an address of an uplink. */
function matchesDestination(text: string, { addresses }: Uplink): boolean {
  const networks = destinationMatch.exec(text)?.groups?.networks;
  if (networks === undefined) return true;
  const toRule = (source: string): FirewallRule => ({
    action: "allow",
    source,
    port: undefined,
    protocol: undefined,
  });
  const contains = (network: string, address: string) => coversRule(toRule(network), toRule(address));
  return listElements(networks).some((network) => addresses.some((address) => contains(network, address)));
}

function parseChainStatement(text: string, uplinks: readonly Uplink[]): Statement {
  const statement = parseStatement(text);
  const rest = text.replace(interfaceMatch, "").replace(destinationMatch, "");
  if (rest === text) return statement;
  const isMatched = (uplink: Uplink) => matchesInterface(text, uplink) && matchesDestination(text, uplink);
  if (!uplinks.some(isMatched)) return statement;
  return { ...statement, matchesUplink: !parseStatement(rest).isConditional };
}

const toNftSyntax = (rule: string): string =>
  rule
    .replace(/^-A \S+|--comment \S+|-m (?:comment|tcp|udp|multiport|conntrack|state) /g, "")
    .replace(" -s ", " ip saddr ")
    .replace(" -p ", " ip protocol ")
    .replace(/--dports? (\S+)/, (_, ports: string) => `th dport {${ports.replaceAll(":", "-")}}`)
    .replace(/--(?:ct)?state /, "ct state ")
    .replace("-m addrtype --dst-type LOCAL", "fib daddr type local")
    .replace(/-j (ACCEPT|DROP|REJECT|RETURN|DNAT)(?!\S)/, (_, target: string) => target.toLowerCase())
    .replace(" -j ", " jump ")
    .replace(" -g ", " goto ");

/** Matches the parts of a statement that every new connection passes. */
const alwaysTrue =
  /\bcounter|\blog(?: (?:prefix|level|flags) \S+)*|fib daddr type local|(?<!! )ct state (?:\{[^}]*new.*?\}|\S*new\S*)/gi;

function parseStatement(text: string): Statement {
  // A verdict map with any `accept` may accept.
  let rest = toNftSyntax(text.replace(/"(?:\\.|[^"\\])*"/g, '""')).replace(
    /vmap (?=.*: accept)/,
    "vmap accept ",
  );
  /** Removes a match from the statement, and returns its values. A negated match stays. */
  const take = (name: string, value: string): readonly (string | undefined)[] => {
    const found = new RegExp(`(?<!! )\\b${name} (?:\\{([^}]*)\\}|(${value})(?!\\S))`).exec(rest);
    rest = rest.replace(found?.[0] ?? "", "");
    return found ? (found[1] ?? found[2]!).split(",").map((one) => one.trim()) : [undefined];
  };
  const named = take("(?:meta l4proto|ip protocol|ip6 nexthdr)", "[\\w-]+");
  const protocols = /\b(?:tcp|udp)(?= dport )/.exec(rest) ?? named;
  const [sources, ports] = [take("ip6? saddr", "[\\da-f.:/]+"), take("(?:tcp|udp|th) dport", "[\\d-]+")];
  const [, matches = "", verdict = ""] =
    /^(.*?)(?<!\S)(accept|drop|reject|return|jump|goto|dnat)\b/.exec(rest) ?? [];
  const action = actionByVerdict[verdict] ?? "allow";
  const rules = protocols.flatMap((protocol) =>
    sources.flatMap((source) => ports.map((port) => ({ action, source, ...toTraffic(protocol, port) }))),
  );
  const targets = rest.match(/(?<=\b(?:jump|goto) )[^\s,]+/g) ?? [];
  return { text, rules, verdict, targets, isConditional: matches.replace(alwaysTrue, "").trim() !== "" };
}

/** Converts the protocol and port of a statement. Any protocol that rules cannot name counts as a range of ports. */
function toTraffic(
  protocol: string | undefined,
  port: string | undefined,
): Pick<FirewallRule, "protocol" | "port"> {
  const portless = findPortlessProtocol(protocol);
  if (portless !== undefined) return { protocol: portless, port };
  return { protocol, port: port ?? (protocol && "1-65535") };
}

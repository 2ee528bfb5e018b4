/** @module Inspects the rules that a firewall service loads from a file when it starts. */
import { type Script, script } from "../../../host/shell/script.ts";
import { connectionScript, type SshConnection } from "../accounts/ssh-connection.ts";

/** Returns a script that prints the connection, and a section with the rules of each file. */
export const printStoredRules = (paths: readonly string[]): Script => script`${connectionScript}
for c3x_path in ${paths}; do c3x_section "$c3x_path"; grep -Ev '^[[:space:]]*#' "$c3x_path" 2>/dev/null || :; done`;

/** Matches a rule that is limited to invalid packets, to another protocol, or to a list of single ports. */
const limitedRule =
  /state invalid |(?<!! )(?:-p |^\s*)(?:udp|icmp)|(?<!! --)dports? (?:\d+(?:,\d+)*|\{[\d, ]+\}) /i;

const matchPort = (port: number): RegExp =>
  new RegExp(`dports?\\b.*\\b(?:${port}${port === 22 ? "|ssh" : ""})\\b`);

/** Checks whether firewall rules drop packets without accepting the SSH port first. The check is approximate. */
export function mayBlockPort(rules: readonly string[], port: number): boolean {
  const denies = (line: string) =>
    !/hook forward|FORWARD/.test(line) &&
    line.split(";").some((rule) => /\b(?:drop|reject)\b/i.test(rule) && !limitedRule.test(rule));
  const decisive = rules.find((rule) => matchPort(port).test(rule));
  if (decisive === undefined) return rules.some(denies);
  return !/\baccept\b/i.test(decisive) || /\bsaddr\b|\biif|\s-[si]\s/.test(decisive);
}

/** Matches a rule for the loopback interface, for ICMP or for existing connections. */
const unrelatedRule =
  /(?:iif(?:name)?|-i) "?lo\b|(?:protocol|l4proto|nexthdr) (?:\{ *)?(?:ipv6-)?icmp(?!.*tcp)|^(?!.*\bnew\b).*established/i;

/** Checks whether rules certainly drop a new IPv4 login: they drop input by default, and accept only other traffic. */
export function closesLogin(
  path: string,
  rules: readonly string[],
  connection: SshConnection | undefined,
): boolean {
  if (connection === undefined || path.includes("6") || /^127\.|:/.test(connection.clientAddress))
    return false;
  const text = rules.join("\n").replace(/#.*/g, "");
  const isDropped = /hook input\b[^;]*;\s*policy drop|^:INPUT DROP/m.test(text);
  if (!isDropped || /\b(?:include|dormant|redirect|dnat|table (?:ip6|arp|bridge))\b/i.test(text))
    return false;
  return text
    .split(/[;\n]/)
    .filter((rule) =>
      /(?<!policy )\baccept\b|vmap|queue|\s(?:-j|-g|--jump|--goto) (?!DROP|REJECT|LOG)/.test(rule),
    )
    .every(
      (rule) =>
        /^-A (?:OUTPUT|FORWARD) /.test(rule) ||
        (!rule.includes("!") &&
          !matchPort(connection.serverPort).test(rule) &&
          (limitedRule.test(rule) || unrelatedRule.test(rule))),
    );
}

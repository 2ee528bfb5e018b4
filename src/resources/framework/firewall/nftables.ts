/**
 * @module The nftables backend (nft(8)). It keeps all rules in the dedicated table `inet conn3x`, and replaces that
 * table in a single transaction. The tables of Docker, fail2ban and the administrator are never modified.
 */
import { foreignContentMarker } from "../../../host/shell/copies/keep-copy.ts";
import { hashOriginal } from "../../../host/shell/edit/edit-guard.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import { usesSystemd } from "../image.ts";
import type { Operation } from "../operation.ts";
import { removeFileAt } from "../paths/remove-file.ts";
import { putContent } from "../text/write.ts";
import type { FirewallBackend, FirewallChange } from "./firewall.ts";
import { findPortlessProtocol, protocolNumbers } from "./protocols.ts";
import {
  actionByVerdict,
  type FirewallRule,
  getPortlessProtocol,
  hasRule,
  isCatchAll,
  isIPv6,
  isSameList,
  listComment,
  normaliseNetwork,
  sortByPrecedence,
  verdictByAction,
  withPositions,
} from "./rule.ts";

/** The path of the saved ruleset. Alpine's nftables service loads the files in this directory. */
const rulesFile = "/etc/nftables.d/conn3x.nft";
const unit = "conn3x-firewall.service";
const unitFile = `/etc/systemd/system/${unit}`;
const dropInDirectory = "/etc/systemd/system/nftables.service.d";
const dropInFile = `${dropInDirectory}/conn3x.conf`;
/** A host with this link instead of the drop-in has no drift. It gets the drop-in with the next change of a rule. */
const serviceLink = `/etc/systemd/system/nftables.service.wants/${unit}`;

/** Loads the rules again on such a host, after a step has started or stopped nftables.service. */
export const reloadOwnRules: Script = script`[ ! -L ${serviceLink} ] || systemctl restart ${unit}`;

/**
 * The files that restore the firewall rules at boot. They must not be deleted when another step purges unmanaged files
 * from a directory.
 */
export const nftablesFiles = [
  rulesFile,
  unitFile,
  dropInFile,
  serviceLink,
  `/etc/systemd/system/sysinit.target.wants/${unit}`,
];

/**
 * A dedicated systemd unit that loads Conn3x's firewall rules at boot. Enabling the stock nftables.service instead
 * could load an untested configuration.
 */
const unitText = `[Unit]
Description=Firewall rules of Conn3x
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/bin/env nft -f ${rulesFile}
ExecReload=/usr/bin/env nft -f ${rulesFile}

[Install]
WantedBy=sysinit.target
`;

/** Loads the rules again after each action of nftables.service, because all of them flush the whole ruleset. */
const dropInText = `[Service]
ExecStartPost=-/usr/bin/env nft -f ${rulesFile}
ExecReload=-/usr/bin/env nft -f ${rulesFile}
ExecStopPost=-/usr/bin/env nft -f ${rulesFile}
`;

export const nftables: FirewallBackend = {
  name: "nftables",
  buildQuery: (_, isApplying) => script`if c3x_has nft; then
  c3x_section nft-installed
  if ${usesSystemd}; then c3x_section nft-systemd; fi
  if [ -e /etc/systemd/system/sysinit.target.wants/${unit} ]; then c3x_section nft-enabled; fi
  if [ -f ${dropInFile} ]; then c3x_section nft-drop-in; fi
  if [ -L ${serviceLink} ]; then c3x_section nft-linked; fi
  if [ -f ${rulesFile} ] && [ -r ${rulesFile} ]; then c3x_section nft-stored; cat ${rulesFile}; fi
  if [ -n "$c3x_image" ]; then c3x_section nft-offline
  elif [ -f ${rulesFile} ] || ${String(isApplying)}; then c3x_section nft-running "$(nft list table inet conn3x 2>/dev/null)"; fi
fi`,
  parse(sections) {
    if (!sections.has("nft-installed")) return undefined;
    const hasSystemd = sections.has("nft-systemd");
    const isDisabledAtBoot = hasSystemd && !sections.has("nft-enabled");
    const needsUnit = isDisabledAtBoot || (hasSystemd && !sections.has("nft-drop-in"));
    const lacksDropIn = hasSystemd && !sections.has("nft-drop-in") && !sections.has("nft-linked");
    const isOffline = sections.has("nft-offline");
    const saved = sections.lines("nft-stored");
    const live = isOffline ? saved : sections.lines("nft-running");
    const stored = saved.flatMap(parseRule);
    const oldContent = sections.bytes("nft-stored");
    const current = saved.length > 0 ? saved : live;
    const load = (rules: readonly FirewallRule[]): FirewallChange => {
      const text = renderTableReplacement(rules.length === 0 ? [] : renderTable(rules));
      return {
        apply: isOffline ? undefined : buildLoadScript(text),
        undo: buildLoadScript(renderTableReplacement(live)),
        store:
          rules.length === 0 ? [removeFiles(oldContent, stored)] : storeTable(text, oldContent, needsUnit),
      };
    };
    // Treat all rules as drifted unless the live table matches the saved one, because a manually added statement could
    // override any of them.
    const isIntact = countStatements(live) === countStatements(saved) && !isDisabledAtBoot && !lacksDropIn;
    return {
      isActive: saved.length > 0,
      stored,
      running: isIntact ? live.flatMap(parseRule) : [],
      table: {
        live: live.flatMap(parseRule),
        extra: subtractStatements(live, saved),
        isIncomplete: subtractStatements(saved, live).length > 0,
        isDisabledAtBoot,
        lacksDropIn,
      },
      implied: parseList(saved),
      caveat: hasSystemd
        ? undefined
        : `The host does not use systemd, so Conn3x cannot load the rules at boot. Make sure that ${rulesFile} is loaded at boot, for example by enabling the nftables service on Alpine.`,
      edit({ add, remove }) {
        const remainingRules = current.flatMap(parseRule).filter((rule) => !hasRule(remove, rule));
        const added = add.filter((rule) => !hasRule(remainingRules, rule));
        return load([...parseList(current), ...remainingRules, ...added]);
      },
      list: {
        stored: parseList(saved),
        isSaved: (rules) => startsWithList(saved, rules),
        isLive: (rules) => startsWithList(live, rules) && (rules.length === 0 || isIntact),
        replace: (rules) => load([...withPositions(rules), ...current.flatMap(parseRule)]),
      },
    };
  },
};

const countStatements = (lines: readonly string[]): number => lines.filter(isStatement).length;

/**
 * Returns the nftables statements in `lines` that are not in `others`. Duplicates count: a statement that appears twice
 * in `lines` and once in `others` is returned once.
 */
function subtractStatements(lines: readonly string[], others: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const key of others.filter(isStatement).map(normaliseStatement))
    counts.set(key, (counts.get(key) ?? 0) + 1);
  return lines.filter(isStatement).flatMap((line) => {
    const key = normaliseStatement(line);
    const count = counts.get(key) ?? 0;
    counts.set(key, count - 1);
    return count > 0 ? [] : [line.trim()];
  });
}

const isStatement = (line: string): boolean => line.startsWith("\t\t");

/**
 * Normalises an nftables statement for comparison, because `nft list` may format it differently from the saved rules
 * file.
 */
const normaliseStatement = (line: string): string =>
  [...parseList([line]), ...parseRule(line)].map(formatStatement)[0] ??
  line
    .trim()
    .replace("priority filter;", "priority 0;")
    .replace('iif "lo"', "iif lo")
    .replace(/\{ (?:icmp|1), (?:ipv6-icmp|icmpv6|58) \}/, "{ 1, 58 }");

function parseRule(line: string): readonly FirewallRule[] {
  const [, source, withPort, port, named, verdict] =
    /^\t\t(?:ip6? saddr (\S+) )?(?:(tcp|udp) dport ([\d-]+) |meta l4proto (\w+) )?(accept|drop|reject)(?: with [^"]*)?$/.exec(
      line,
    ) ?? [];
  const protocol = withPort ?? findPortlessProtocol(named);
  if (verdict === undefined || (named !== undefined && protocol === undefined)) return [];
  return [{ action: actionByVerdict[verdict]!, port, protocol, source: source && normaliseNetwork(source) }];
}

const listSuffix = ` comment "${listComment}"`;

const parseList = (lines: readonly string[]): readonly FirewallRule[] =>
  withPositions(
    lines.flatMap((line) => (line.endsWith(listSuffix) ? parseRule(line.slice(0, -listSuffix.length)) : [])),
  );

/** Checks whether a table has exactly the given ordered list, and no other rule before the end of that list. */
function startsWithList(lines: readonly string[], rules: readonly FirewallRule[]): boolean {
  const end = lines.findLastIndex((line) => line.endsWith(listSuffix));
  const others = lines.slice(0, end + 1).filter((line) => !line.endsWith(listSuffix));
  return isSameList(parseList(lines), rules) && others.flatMap(parseRule).length === 0;
}

function formatStatement(rule: FirewallRule): string {
  const portless = getPortlessProtocol(rule);
  return [
    ...(rule.source === undefined ? [] : [isIPv6(rule) ? "ip6" : "ip", "saddr", rule.source]),
    ...(rule.port === undefined ? [] : [rule.protocol, "dport", rule.port]),
    ...(portless === undefined ? [] : ["meta", "l4proto", protocolNumbers[portless]]),
    verdictByAction[rule.action],
  ].join(" ");
}

/**
 * The statements that allow the traffic a host needs to stay on its network: ICMP (RFC 4890) and DHCP replies. ufw and
 * firewalld allow the same traffic.
 */
const essentialStatements = [
  "meta l4proto { 1, 58 } accept",
  "udp sport 67 udp dport 68 accept",
  "udp sport 547 udp dport 546 accept",
];

function renderTable(rules: readonly FirewallRule[]): readonly string[] {
  const chain = [
    "type filter hook input priority 0; policy accept;",
    "ct state established,related accept",
    "iif lo accept",
    ...sortByPrecedence(rules).flatMap((rule) => [
      ...(isCatchAll(rule) ? essentialStatements : []),
      `${formatStatement(rule)}${rule.position === undefined ? "" : listSuffix}`,
    ]),
  ];
  return ["table inet conn3x {", "\tchain input {", ...chain.map((line) => `\t\t${line}`), "\t}", "}"];
}

/**
 * Renders an nft script that replaces the table. It declares the table first, so that the deletion succeeds even if the
 * table does not exist.
 */
const renderTableReplacement = (table: readonly string[]): string =>
  ["table inet conn3x", "delete table inet conn3x", ...table, ""].join("\n");

const buildLoadScript = (text: string): Script => script`printf %s ${text} | nft -f -`;

function storeTable(text: string, oldContent: Buffer | undefined, needsUnit: boolean): readonly Operation[] {
  const put = (path: string, content: string) =>
    putContent(Buffer.from(content), { path, follow: true, parents: true });
  const enable: Operation = {
    do: "script",
    script: script`systemctl reenable --quiet ${unit} && systemctl start ${unit}`,
    purpose: "enable loading the firewall rules at boot",
    dedicatedChannel: true,
    isContained: true,
  };
  return [
    { ...put(rulesFile, text), original: hashOriginal(oldContent), oldContent },
    ...(needsUnit ? [put(unitFile, unitText), put(dropInFile, dropInText), enable] : []),
  ];
}

function removeFiles(oldContent: Buffer | undefined, stored: readonly FirewallRule[]): Operation {
  const original = hashOriginal(oldContent);
  const hasOnlyRules =
    oldContent === undefined || String(oldContent) === renderTableReplacement(renderTable(stored));
  return {
    do: "script",
    script: script`${hasOnlyRules ? [] : foreignContentMarker}
[ ! -e ${rulesFile} ] || (${removeFileAt(rulesFile, { follow: false, original })}) || exit
rm -f ${dropInFile}; rmdir ${dropInDirectory} 2>/dev/null
[ ! -e ${unitFile} ] || { systemctl disable --quiet ${unit} && systemctl stop ${unit}; } || exit
rm -f ${unitFile}`,
    purpose: "remove the firewall configuration files",
    dedicatedChannel: true,
  };
}

/**
 * @module The ufw(8) backend. Rules are read from the `### tuple ###` lines in ufw's files, which works while ufw is
 * disabled and avoids starting Python. A catch-all rule sets ufw's default policy and enables ufw.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { rollbackDirectory } from "../../../host/shell/unconfirmed-change.ts";
import type { FirewallBackend, FirewallChange, FirewallRuleEdit, OrderedRuleList } from "./firewall.ts";
import { findPortlessProtocol } from "./protocols.ts";
import {
  actionByVerdict,
  type FirewallRule,
  type FirewallRuleAction,
  formatMatch,
  getPrecedence,
  hasRule,
  isCatchAll,
  isIPv6,
  isSameList,
  listComment,
  matchesAllProtocols,
  normaliseNetwork,
  ruleFromSettings,
} from "./rule.ts";
import ufwQuery from "./ufw.sh";

/** One numbered line of `ufw status numbered`. */
interface UfwStatusLine {
  /** The incoming firewall rules in this ufw entry. An entry with several ports has one rule per port. */
  readonly rules: readonly FirewallRule[];
  /**
   * Whether the entry matches one port and source, without a profile, interface or destination. ufw identifies an entry
   * by the traffic that it matches, so its action, logging and comment make no difference.
   */
  readonly isPlain: boolean;
  /** The entry's logging option, `log` or `log-all`. An update keeps it, and a deletion must name it. */
  readonly log: string | undefined;
  /** Whether the entry belongs to the ordered list, in which case it is not plain. */
  readonly isListed: boolean;
}

/** The ufw rules for either IPv4 or IPv6. ufw numbers the IPv6 entries after the IPv4 entries. */
interface UfwRulesForIpVersion {
  readonly anywhere: "0.0.0.0/0" | "::/0";
  readonly entries: readonly UfwStatusLine[];
  readonly running: readonly FirewallRule[];
}

type EditableRules = UfwRulesForIpVersion & { readonly entries: UfwStatusLine[] };

export const ufw: FirewallBackend = {
  name: "ufw",
  buildQuery: () => raw(ufwQuery),
  parse(sections) {
    const variables = sections.lines("ufw");
    if (variables.length === 0) return undefined;
    const variable = (name: string) =>
      variables
        .findLast((line) => line.startsWith(`${name}=`))
        ?.slice(name.length + 1)
        .replace(/\W/g, "")
        .toLowerCase();
    const family = (section: string, anywhere: UfwRulesForIpVersion["anywhere"]): UfwRulesForIpVersion => ({
      anywhere,
      entries: parseEntries(sections.lines(section)),
      running: sections.lines(`${section}-running`).flatMap(parseIptablesRule),
    });
    const isActive = variable("ENABLED") === "yes";
    const isLoaded = (section: string): boolean => sections.lines(`${section}-running`).length > 0;
    // ufw skips IPv6 automatically if the kernel does not support it.
    const hasIPv6 = variable("IPV6") === "yes" && (isLoaded("ufw6") || !isLoaded("ufw4"));
    const families = [family("ufw4", "0.0.0.0/0"), ...(hasIPv6 ? [family("ufw6", "::/0")] : [])];
    const action = actionByVerdict[variable("DEFAULT_INPUT_POLICY") ?? ""] ?? "allow";
    const policy = isActive && action !== "allow" ? [ruleFromSettings({ action })] : [];
    const stored = families.flatMap(listPlainRules);
    const running = stored.filter(
      (rule) => !isActive || selectFamilies(families, rule).every((one) => hasRule(one.running, rule)),
    );
    const isStale = isActive && (!isLoaded("ufw4") || running.length < stored.length);
    return {
      isActive,
      stored: [...stored, ...policy],
      running: [...running, ...(isLoaded("ufw4") ? policy : [])],
      implied: families.flatMap(({ entries }) =>
        entries.flatMap(({ rules, isPlain }) => (isPlain ? [] : rules)),
      ),
      caveat: isActive
        ? undefined
        : 'ufw is disabled on the host, so its rules are saved but not enforced. To enable it, add a final firewall_rule step that sets only action = "deny".',
      edit: (edit) => buildChange(edit, families, { isActive, isStale }),
      list: readList(families, isActive),
    };
  },
};

const listSuffix = ` comment=${Buffer.from(listComment).toString("hex")}`;

const listOrderedRules = ({ entries }: UfwRulesForIpVersion): readonly FirewallRule[] =>
  entries.flatMap(({ rules, isListed }) => (isListed ? rules : []));

function readList(families: readonly UfwRulesForIpVersion[], isActive: boolean): OrderedRuleList {
  const select = (family: UfwRulesForIpVersion, rules: readonly FirewallRule[]) =>
    rules.filter((rule) => selectFamilies([family], rule).length > 0);
  // iptables does not show the comments, so the live list consists of the rules that are also in the saved one.
  const isLoaded =
    !isActive ||
    families.every((family) => {
      const listed = listOrderedRules(family);
      return isSameList(
        family.running.filter((rule) => hasRule(listed, rule)),
        listed,
      );
    });
  const isSaved = (rules: readonly FirewallRule[]) =>
    families.every((family) => isSameList(listOrderedRules(family), select(family, rules)));
  return {
    stored: [
      ...new Map(families.flatMap(listOrderedRules).map((rule) => [formatMatch(rule), rule])).values(),
    ],
    isSaved,
    isLive: (rules) => isLoaded && isSaved(rules),
    replace: (rules) =>
      withRollback(
        [
          ...(isLoaded ? [] : [script`ufw reload`]),
          // The IPv6 entries are edited first, because editing the IPv4 entries renumbers them.
          ...families
            .toReversed()
            .flatMap((family) =>
              replaceList(
                family,
                select(family, rules),
                family === families[0] ? 0 : families[0]!.entries.length,
              ),
            ),
        ],
        isActive,
      ),
  };
}

/**
 * Returns the commands that turn the ordered list of one IP version into `rules`. ufw changes one rule at a time, so
 * the entries that are already in the right order stay in place.
 *
 * @param offset the number of entries that ufw lists before this IP version
 */
function replaceList(
  { anywhere, entries }: UfwRulesForIpVersion,
  rules: readonly FirewallRule[],
  offset: number,
): readonly Script[] {
  const commands: Script[] = [];
  // The index in `rules` of each remaining entry, or -1 for an entry outside the list.
  const remaining: number[] = [];
  for (const {
    rules: [rule],
    isPlain,
    isListed,
    log,
  } of entries) {
    const index = isListed ? rules.findIndex((one) => isSameList([one], [rule!])) : -1;
    // ufw allows only one rule for the same traffic, so the list takes the place of such a rule.
    const isDuplicate = isPlain && rules.some((one) => formatMatch(one) === formatMatch(rule!));
    if (isDuplicate || (isListed && index <= Math.max(-1, ...remaining)))
      commands.push(script`ufw delete ${toUfwArguments(rule!, anywhere, log)}`);
    else remaining.push(index);
  }
  for (const [index, rule] of rules.entries()) {
    if (remaining.includes(index)) continue;
    const place = index === 0 ? 0 : remaining.indexOf(index - 1) + 1;
    const insert = place === remaining.length ? [] : ["insert", String(offset + place + 1)];
    commands.push(script`ufw ${[...insert, ...toUfwArguments(rule, anywhere), "comment", listComment]}`);
    remaining.splice(place, 0, index);
  }
  return commands;
}

const listPlainRules = ({ entries }: UfwRulesForIpVersion): readonly FirewallRule[] =>
  entries.flatMap(({ rules, isPlain }) => (isPlain ? rules : []));

/** Returns the plain entry for the same port and source as a rule. ufw stores at most one. */
const findEntry = ({ entries }: UfwRulesForIpVersion, rule: FirewallRule): UfwStatusLine | undefined =>
  entries.find(({ rules, isPlain }) => isPlain && formatMatch(rules[0]!) === formatMatch(rule));

const selectFamilies = <Family extends UfwRulesForIpVersion>(
  families: readonly Family[],
  rule: FirewallRule,
): readonly Family[] =>
  families.filter(({ anywhere }) => rule.source === undefined || isIPv6(rule) === (anywhere === "::/0"));

/**
 * Parses the tuples in a ufw rules file. Each has the form `ACTION PROTOCOL PORT DESTINATION SOURCE-PORT SOURCE
 * [PROFILE SOURCE-PROFILE] DIRECTION [comment=HEX]`.
 */
function parseEntries(file: readonly string[]): readonly UfwStatusLine[] {
  const entries = new Map<string, UfwStatusLine>();
  for (const line of file.filter((one) => one.startsWith("### tuple ### "))) {
    const [verb = "", protocol, ports = "", destination = "", sourcePort, source = "", ...rest] = line
      .replace(/ comment=.*/, "")
      .split(" ")
      .slice(3);
    const [action, log] = verb.split("_") as [FirewallRuleAction, string?];
    const isIncoming = rest.at(-1)?.startsWith("in") === true && !verb.startsWith("route:");
    const isConditional = rest.at(-1) !== "in" || !destination.endsWith("/0") || sourcePort !== "any";
    const rules = (isIncoming ? ports.split(",") : []).map((port) => ({
      action,
      port: port === "any" ? undefined : port.replace(":", "-"),
      protocol: protocol === "any" ? "tcp" : protocol,
      source: source.endsWith("/0") ? undefined : normaliseNetwork(source),
      isConditional,
    }));
    const hasNoExtras = rest.length === 1 && !isConditional;
    const isPlain =
      hasNoExtras &&
      rules.length === 1 &&
      (ports === "any") === (protocol === "any" || findPortlessProtocol(protocol) !== undefined) &&
      !isCatchAll(rules[0]!);
    // ufw lists all tuples of an application profile as one numbered entry.
    const key = rest.length > 1 ? [destination, source, ...rest].join() : line;
    const isListed = isPlain && line.endsWith(listSuffix);
    const own = isListed ? [{ ...rules[0]!, position: entries.size }] : rules;
    entries.set(key, {
      rules: [...(entries.get(key)?.rules ?? []), ...own],
      isPlain: isPlain && !isListed,
      isListed,
      log,
    });
  }
  return [...entries.values()];
}

function parseIptablesRule(line: string): readonly FirewallRule[] {
  const [, source, withPort, port, named, target] =
    /^-A \S+ (?:-s (\S+) )?(?:-p (tcp|udp) -m \w+ --dports? ([\d:]+) |-p (\w+) )?-j (ACCEPT|DROP|REJECT|ufw6?-user-limit-accept)\b/.exec(
      line,
    ) ?? [];
  const protocol = withPort ?? findPortlessProtocol(named);
  if (target === undefined || (named !== undefined && protocol === undefined)) return [];
  return [
    {
      action: actionByVerdict[target.toLowerCase()] ?? "limit",
      port: port?.replace(":", "-"),
      protocol,
      source: source && normaliseNetwork(source),
    },
  ];
}

const toUfwArguments = (rule: FirewallRule, anywhere = "any", log?: string): readonly string[] => [
  rule.action,
  ...(log === undefined ? [] : [log]),
  "from",
  rule.source ?? anywhere,
  ...(rule.port === undefined ? [] : ["to", "any", "port", rule.port.replace("-", ":")]),
  ...(matchesAllProtocols(rule) ? [] : ["proto", rule.protocol!]),
];

/**
 * Returns the commands that add a rule. ufw uses the first matching rule, so the new rule is inserted before any less
 * specific rule.
 *
 * @param families receives the new entries, which change the numbers of the later ones
 */
function addRule(rule: FirewallRule, families: readonly EditableRules[]): readonly Script[] {
  if (isCatchAll(rule)) return [script`ufw default ${rule.action} incoming`];
  const insertions = selectFamilies(families, rule).map((family) => {
    const index = family.entries.findIndex(({ rules }) =>
      rules.some((other) => getPrecedence(other) < getPrecedence(rule)),
    );
    const old = findEntry(family, rule);
    // ufw updates an existing entry in place, so the entry only moves if a less specific one precedes it.
    const isInserted = index >= 0 && (old === undefined || index < family.entries.indexOf(old));
    const number = index + 1 + (family === families[0] ? 0 : families[0]!.entries.length);
    return { ...family, old, index, insert: isInserted ? ["insert", String(number)] : [] };
  });
  for (const { entries, old, index, insert } of insertions) {
    const entry = { rules: [rule], isPlain: true, isListed: false, log: old?.log };
    if (old && insert.length > 0) entries.splice(entries.indexOf(old), 1);
    if (insert.length > 0) entries.splice(index, 0, entry);
    else if (!old) entries.push(entry);
  }
  if (insertions.every(({ insert, old }) => insert.length === 0 && old?.log === undefined))
    return [script`ufw ${toUfwArguments(rule)}`];
  // The IPv6 entry is inserted first, because inserting an IPv4 entry renumbers the IPv6 entries.
  return insertions
    .toReversed()
    .flatMap(({ anywhere, old, insert }) => [
      ...(old && insert.length > 0
        ? [script`ufw delete ${toUfwArguments(old.rules[0]!, anywhere, old.log)}`]
        : []),
      script`ufw ${[...insert, ...toUfwArguments(rule, anywhere, old?.log)]}`,
    ]);
}

function removeRule(rule: FirewallRule, families: readonly UfwRulesForIpVersion[]): readonly Script[] {
  if (isCatchAll(rule)) return [script`ufw default allow incoming`];
  const logs = families.flatMap((family) => findEntry(family, rule) ?? []).map(({ log }) => log);
  return [...new Set(logs)].map((log) => script`ufw delete ${toUfwArguments(rule, "any", log)}`);
}

function buildChange(
  { add, remove }: FirewallRuleEdit,
  families: readonly UfwRulesForIpVersion[],
  { isActive, isStale }: Record<"isActive" | "isStale", boolean>,
): FirewallChange {
  const edited = families.map((family) => ({ ...family, entries: [...family.entries] }));
  const commands = [
    ...(isStale ? [script`ufw reload`] : []),
    ...add.flatMap((rule) => addRule(rule, edited)),
    ...remove
      .filter((rule) => add.every((added) => formatMatch(added) !== formatMatch(rule)))
      .flatMap((rule) => removeRule(rule, families)),
    ...(add.some(isCatchAll) && !isActive ? [enableScript] : []),
  ];
  return withRollback(commands, isActive);
}

function withRollback(commands: readonly Script[], isActive: boolean): FirewallChange {
  return {
    save: script`cp -p /etc/ufw/user.rules /etc/ufw/user6.rules /etc/default/ufw ${rollbackDirectory}`,
    apply: lines(commands),
    undo: script`cd ${rollbackDirectory} && [ -s ufw ] && cp -p user.rules user6.rules /etc/ufw && cp -p ufw /etc/default && ufw ${isActive ? "reload" : "disable"}`,
    store: [],
  };
}

/** A script that enables ufw and its systemd unit, which Arch Linux and Fedora install in a disabled state. */
const enableScript = script`ufw --force enable
[ ! -d /run/systemd/system ] || systemctl is-enabled --quiet ufw || systemctl enable --quiet ufw`;

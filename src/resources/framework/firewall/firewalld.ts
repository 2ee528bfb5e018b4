/**
 * @module The firewalld backend, which handles a zone's ports and its rich rules with priorities
 * (firewalld.richlanguage(5)). The runtime and permanent configurations are changed separately, because a reload would
 * discard other programs' runtime rules.
 */

import { suggestOrListChoices } from "../../../diagnostics/suggestions.ts";
import { lines, type Script, script } from "../../../host/shell/script.ts";
import type { FirewallBackend, FirewallChange, FirewallRuleEdit } from "./firewall.ts";
import { findPortlessProtocol } from "./protocols.ts";
import {
  actionByVerdict,
  type FirewallRule,
  getPortlessProtocol,
  getPrecedence,
  hasRule,
  isCatchAll,
  isIPv6,
  isSameList,
  listPrecedence,
  maxListLength,
  normaliseNetwork,
  ruleFromSettings,
  verdictByAction,
  withPositions,
} from "./rule.ts";

/**
 * A rule in a firewalld zone. `option` is the firewall-cmd argument for the rule, without its `--add-` or `--remove-`
 * prefix.
 */
interface FirewalldZoneRule extends FirewallRule {
  readonly option: string;
}

export const firewalld: FirewallBackend = {
  name: "firewalld",
  // Check with systemctl first, because firewall-cmd is slow to detect a stopped daemon. firewall-cmd exits with 112
  // for INVALID_ZONE and 252 for NOT_RUNNING.
  buildQuery: (
    zones,
  ) => script`if c3x_has firewall-cmd && { [ ! -d /run/systemd/system ] || systemctl is-active --quiet firewalld; }; then
  for zone in ${zones}; do
    listing=$(firewall-cmd \${zone:+--zone=$zone} --list-all 2>/dev/null)
    case $? in
      0) c3x_section "running:$zone" "$listing"
         if [ -z "$zone" ] && ! printf %s "$listing" | grep -q 'interfaces: .'; then
           c3x_section bound: "$(firewall-cmd --get-active-zones)"
           c3x_section addresses: "$(ip -o address show scope global 2>/dev/null)"
         fi
         c3x_section "stored:$zone"
         firewall-cmd --permanent \${zone:+--zone=$zone} --list-all || c3x_section "failed:$zone" $? ;;
      112) c3x_section "zones:$zone" "$(firewall-cmd --get-zones)" ;;
      252) ;;
      *) c3x_section "failed:$zone" $? ;;
    esac
  done
fi`,
  parse(sections, zone) {
    const part = (name: string) => sections.lines(`${name}:${zone}`).map((line) => line.trim());
    const [[status], [zones], listing] = [part("failed"), part("zones"), part("running")];
    if (status !== undefined)
      return `requires firewalld, but "firewall-cmd --list-all" exited with status ${status}`;
    if (zones !== undefined)
      return `refers to the zone ${zone}, which does not exist in firewalld. ${suggestOrListChoices(zone, zones.split(" "))}`;
    if (listing.length === 0) return undefined;
    const [live, saved] = [parseZoneRules(listing), parseZoneRules(part("stored"))];
    const [running, stored] = [live.filter(isUnlisted), saved.filter(isUnlisted)];
    const [liveList, savedList] = [selectList(live), selectList(saved)];
    const hasList = (found: readonly FirewalldZoneRule[], rules: readonly FirewallRule[]) =>
      isSameList(found, rules) && found.every(({ position }, index) => position === index);
    return {
      isActive: true,
      zonesInUse: listOtherZonesInUse(part("bound"), part("addresses")),
      stored,
      running,
      implied: [
        ...savedList,
        ...(parseListingField(listing, "services").includes("ssh") ? [ruleFromSettings({ port: "22" })] : []),
        ...(parseListingField(listing, "target").includes("ACCEPT")
          ? []
          : [ruleFromSettings({ action: "reject" })]),
      ],
      edit: (edit) => buildChange(zone, diffRule(edit, running), diffRule(edit, stored)),
      list: {
        stored: savedList,
        isSaved: (rules) => hasList(savedList, rules),
        isLive: (rules) => hasList(liveList, rules),
        replace: (rules) => buildChange(zone, diffList(rules, liveList), diffList(rules, savedList)),
      },
    };
  },
};

/**
 * Returns the zones of the host's interfaces if none of them is left to the default zone, which takes every unbound
 * interface. The bridges of containers and virtual machines do not count.
 *
 * @param bound the lines of `firewall-cmd --get-active-zones`
 * @param addresses the lines of `ip -o address`
 */
function listOtherZonesInUse(bound: readonly string[], addresses: readonly string[]): readonly string[] {
  const zones = addresses
    .map((line) => line.split(" ")[1] ?? "")
    .filter((name) => !/^(?:br-|cni|docker|lxc|podman|virbr)/.test(name))
    .map(
      (name) => bound[bound.findIndex((line) => parseListingField([line], "interfaces").includes(name)) - 1],
    );
  return zones.includes(undefined) ? [] : [...new Set(zones as readonly string[])];
}

const isUnlisted = ({ position }: FirewallRule): boolean => position === undefined;

const selectList = (rules: readonly FirewalldZoneRule[]): readonly FirewalldZoneRule[] =>
  rules.filter((rule) => !isUnlisted(rule)).sort((a, b) => a.position! - b.position!);

const parseListingField = (listing: readonly string[], name: string): readonly string[] =>
  listing
    .find((line) => line.startsWith(`${name}:`))
    ?.split(" ")
    .slice(1) ?? [];

const richRulePattern =
  /^rule (?:priority="(-?\d+)" )?(?:family="ipv[46]" source address="([^"]+)" )?(?:port port="([\d-]+)" protocol="(\w+)" |protocol value="(\w+)" )?(accept|drop|reject)$/;

function parseZoneRules(listing: readonly string[]): readonly FirewalldZoneRule[] {
  const ports = parseListingField(listing, "ports").map((text): FirewalldZoneRule => {
    const [port, protocol] = text.split("/");
    return { action: "allow", port, protocol, source: undefined, option: `port=${text}` };
  });
  const protocols = parseListingField(listing, "protocols").flatMap((text): FirewalldZoneRule[] => {
    const protocol = findPortlessProtocol(text);
    if (protocol === undefined) return [];
    return [{ action: "allow", port: undefined, protocol, source: undefined, option: `protocol=${text}` }];
  });
  return [...ports, ...protocols, ...listing.flatMap(parseRichRule)];
}

function parseRichRule(line: string): readonly FirewalldZoneRule[] {
  const [, priority, source, port, withPort, named, verdict] = richRulePattern.exec(line) ?? [];
  const protocol = withPort ?? findPortlessProtocol(named);
  if (verdict === undefined || (named !== undefined && protocol === undefined)) return [];
  const position = listPrecedence + Number(priority ?? 0);
  return [
    {
      action: actionByVerdict[verdict]!,
      port,
      protocol,
      source: source && normaliseNetwork(source),
      option: `rich-rule=${line}`,
      ...(position >= 0 && position < maxListLength && { position }),
    },
  ];
}

/**
 * Formats a firewall rule as a rich rule argument for firewall-cmd. `--add-port` is avoided, because firewalld merges
 * such ports into ranges and evaluates them after all deny rules. Specific rules use a negative priority so that they
 * run before the zone's services, while the catch-all rule runs last.
 */
const toRichRuleOption = (rule: FirewallRule): string =>
  [
    `rich-rule=rule priority="${isCatchAll(rule) ? 32767 : -getPrecedence(rule)}"`,
    ...(rule.source === undefined
      ? []
      : [`family="${isIPv6(rule) ? "ipv6" : "ipv4"}" source address="${rule.source}"`]),
    ...(rule.port === undefined ? [] : [`port port="${rule.port}" protocol="${rule.protocol}"`]),
    ...(getPortlessProtocol(rule) === undefined ? [] : [`protocol value="${rule.protocol}"`]),
    verdictByAction[rule.action],
  ].join(" ");

/** The firewall-cmd options to add to and remove from the runtime or the permanent configuration. */
interface OptionChanges {
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

const diffRule = ({ add, remove }: FirewallRuleEdit, items: readonly FirewalldZoneRule[]): OptionChanges => ({
  add: add.filter((rule) => !hasRule(items, rule)).map(toRichRuleOption),
  remove: items.filter((item) => hasRule(remove, item)).map(({ option }) => option),
});

function diffList(rules: readonly FirewallRule[], items: readonly FirewalldZoneRule[]): OptionChanges {
  const [wanted, found] = [withPositions(rules).map(toRichRuleOption), items.map(toRichRuleOption)];
  return {
    add: wanted.filter((option) => !found.includes(option)),
    remove: items.filter((_, index) => !wanted.includes(found[index]!)).map(({ option }) => option),
  };
}

function buildChange(zone: string, running: OptionChanges, stored: OptionChanges): FirewallChange {
  const commands = (added: readonly string[], removed: readonly string[], ...flags: string[]): Script =>
    lines(
      [...added.map((one) => `--add-${one}`), ...removed.map((one) => `--remove-${one}`)].map(
        (option) =>
          script`firewall-cmd ${[...flags, ...(zone === "" ? [] : [`--zone=${zone}`]), option]} >/dev/null`,
      ),
    );
  const permanent = script`set -e
${commands(stored.add, stored.remove, "--permanent")}`;
  return {
    apply: commands(running.add, running.remove),
    undo: commands(running.remove, running.add),
    store: [
      {
        do: "script",
        script: permanent,
        purpose: "make the firewall rule permanent",
        dedicatedChannel: true,
        isContained: true,
      },
    ],
  };
}

/**
 * @module Rules of ufw(8). They are read from its files, where it keeps each as a `### tuple ###` line, which works while it is
 * disabled and starts no Python. The rule for everything else is its default policy, and turns it on.
 */

import { lines, raw, rollbackDirectory, type Script, script } from "../../framework/index.ts";
import type { Backend, Change, Edit } from "./firewall.ts";
import {
  type Action,
  actionOf,
  hasRule,
  isCatchAll,
  isIPv6,
  matchText,
  networkText,
  precedence,
  type Rule,
  ruleOf,
} from "./rule.ts";
import ufwQuery from "./ufw.sh";

/** One numbered line of `ufw status numbered`. */
interface Entry {
  /** What it does to incoming connections. */
  readonly rules: readonly Rule[];
  /** Whether it is no more than one rule: no profile, interface, destination, limit or logging. */
  readonly isPlain: boolean;
}

/** IPv4 or IPv6: ufw numbers the entries of the second after those of the first. */
interface Family {
  readonly anywhere: "0.0.0.0/0" | "::/0";
  readonly entries: readonly Entry[];
  readonly running: readonly Rule[];
}

export const ufw: Backend = {
  name: "ufw",
  ask: () => raw(ufwQuery),
  parse(sections) {
    const variables = sections.lines("ufw");
    if (variables.length === 0) return undefined;
    const variable = (name: string) =>
      variables
        .findLast((line) => line.startsWith(`${name}=`))
        ?.slice(name.length + 1)
        .replace(/\W/g, "")
        .toLowerCase();
    const family = (section: string, anywhere: Family["anywhere"]): Family => ({
      anywhere,
      entries: parseEntries(sections.lines(section)),
      running: sections.lines(`${section}-running`).flatMap(parseRunning),
    });
    const isActive = variable("ENABLED") === "yes";
    const isLoaded = (section: string): boolean => sections.lines(`${section}-running`).length > 0;
    // ufw leaves IPv6 out by itself where the kernel has none.
    const hasIPv6 = variable("IPV6") === "yes" && (isLoaded("ufw6") || !isLoaded("ufw4"));
    const families = [family("ufw4", "0.0.0.0/0"), ...(hasIPv6 ? [family("ufw6", "::/0")] : [])];
    const action = actionOf[variable("DEFAULT_INPUT_POLICY") ?? ""] ?? "allow";
    const policy = isActive && action !== "allow" ? [ruleOf({ action })] : [];
    const stored = families.flatMap(plainRules);
    const running = stored.filter(
      (rule) => !isActive || familiesOf(families, rule).every((one) => hasRule(one.running, rule)),
    );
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
      edit: (edit) =>
        change(edit, families, {
          isActive,
          isStale: isActive && (!isLoaded("ufw4") || running.length < stored.length),
        }),
    };
  },
};

const plainRules = ({ entries }: Family): readonly Rule[] =>
  entries.flatMap(({ rules, isPlain }) => (isPlain ? rules : []));

const familiesOf = (families: readonly Family[], rule: Rule): readonly Family[] =>
  families.filter(({ anywhere }) => rule.source === undefined || isIPv6(rule) === (anywhere === "::/0"));

/** `ACTION PROTOCOL PORT DESTINATION SOURCE-PORT SOURCE [PROFILE SOURCE-PROFILE] DIRECTION [comment=HEX]` */
function parseEntries(file: readonly string[]): readonly Entry[] {
  const entries = new Map<string, Entry>();
  for (const line of file.filter((one) => one.startsWith("### tuple ### "))) {
    const [verb = "", protocol, ports = "", destination = "", sourcePort, source = "", ...rest] = line
      .replace(/ comment=.*/, "")
      .split(" ")
      .slice(3);
    const action = verb.split("_")[0]!.replace("limit", "allow") as Action;
    const isIncoming = rest.at(-1)?.startsWith("in") === true && !verb.startsWith("route:");
    const rules = (isIncoming ? ports.split(",") : []).map((port) => ({
      action,
      port: port === "any" ? undefined : port.replace(":", "-"),
      protocol: protocol === "any" ? "tcp" : protocol,
      source: source.endsWith("/0") ? undefined : networkText(source),
    }));
    const hasNoExtras =
      verb === action && rest.join() === "in" && destination.endsWith("/0") && sourcePort === "any";
    const isPlain =
      hasNoExtras &&
      rules.length === 1 &&
      (ports === "any") === (protocol === "any") &&
      !isCatchAll(rules[0]!);
    // The tuples of one profile share a number.
    const key = rest.length > 1 ? [destination, source, ...rest].join() : line;
    entries.set(key, { rules: [...(entries.get(key)?.rules ?? []), ...rules], isPlain });
  }
  return [...entries.values()];
}

function parseRunning(line: string): readonly Rule[] {
  const [, source, protocol, port, target] =
    /^-A \S+ (?:-s (\S+) )?(?:-p (tcp|udp) -m \w+ --dports? ([\d:]+) )?-j (ACCEPT|DROP|REJECT)\b/.exec(
      line,
    ) ?? [];
  return target === undefined
    ? []
    : [
        {
          action: actionOf[target.toLowerCase()]!,
          port: port?.replace(":", "-"),
          protocol,
          source: source && networkText(source),
        },
      ];
}

const words = ({ action, port, protocol, source }: Rule, anywhere = "any"): readonly string[] => [
  action,
  "from",
  source ?? anywhere,
  ...(port === undefined ? [] : ["to", "any", "port", port.replace("-", ":"), "proto", protocol!]),
];

/** ufw takes the first rule that matches: a new one goes before the first that is less specific. */
function addRule(rule: Rule, families: readonly Family[]): readonly Script[] {
  if (isCatchAll(rule)) return [script`ufw default ${rule.action} incoming`];
  const insertions = familiesOf(families, rule).map((family) => {
    const index = family.entries.findIndex(({ rules }) =>
      rules.some((other) => precedence(other) < precedence(rule)),
    );
    // One with the same match gets the new action where it stands.
    const isInserted =
      index >= 0 && !plainRules(family).some((other) => matchText(other) === matchText(rule));
    const number = index + 1 + (family === families[0] ? 0 : families[0]!.entries.length);
    return { anywhere: family.anywhere, insert: isInserted ? ["insert", String(number)] : [] };
  });
  if (insertions.every(({ insert }) => insert.length === 0)) return [script`ufw ${words(rule)}`];
  // IPv6 first, since an entry for IPv4 shifts its numbers.
  return insertions
    .toReversed()
    .map(({ anywhere, insert }) => script`ufw ${[...insert, ...words(rule, anywhere)]}`);
}

const removeRule = (rule: Rule): Script =>
  isCatchAll(rule) ? script`ufw default allow incoming` : script`ufw delete ${words(rule)}`;

function change(
  { add, remove }: Edit,
  families: readonly Family[],
  { isActive, isStale }: Record<"isActive" | "isStale", boolean>,
): Change {
  const apply = lines([
    ...(isStale ? [script`ufw reload`] : []),
    ...(add === undefined ? [] : addRule(add, families)),
    ...remove.filter((rule) => add === undefined || matchText(rule) !== matchText(add)).map(removeRule),
    ...(add !== undefined && isCatchAll(add) && !isActive ? [enable] : []),
  ]);
  return {
    save: script`cp -p /etc/ufw/user.rules /etc/ufw/user6.rules /etc/default/ufw ${rollbackDirectory}`,
    apply,
    undo: script`cd ${rollbackDirectory} && [ -s ufw ] && cp -p user.rules user6.rules /etc/ufw && cp -p ufw /etc/default && ufw ${isActive ? "reload" : "disable"}`,
    store: [],
  };
}

/** Arch and Fedora install its unit disabled. */
const enable = script`ufw --force enable
[ ! -d /run/systemd/system ] || systemctl is-enabled --quiet ufw || systemctl enable --quiet ufw`;

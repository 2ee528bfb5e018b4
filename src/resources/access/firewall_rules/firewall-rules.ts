/**
 * @module The `conn3x_firewall_rules` kind, which manages an ordered list of rules in nftables, ufw or firewalld.
 *
 * It avoids these problems of managing ordered rules one at a time:
 * - A rule that is inserted in the middle of the list is appended on the host.
 * - Reordering the list, or reordering the rules on the host, goes unnoticed.
 * - A deny rule is applied before the allow rule that precedes it, and locks the login out.
 */

import {
  asRefusal,
  type CheckRequest,
  type Claim,
  checkDefaultZone,
  checkEffect,
  claimIfMissing,
  defineStep,
  describeLostRule,
  type FirewallFacts,
  type FirewallRule,
  findEffectiveRule,
  firewallFacts,
  firewallFollowUp,
  formatMatch,
  formatRule,
  ignored,
  ineffectiveRuleWarning,
  isBlocking,
  knownStrings,
  lines,
  lockoutWarning,
  nftablesFiles,
  type Operation,
  type OrderedRuleList,
  type PartialValues,
  type Problems,
  parseRule,
  pathKey,
  reportReadFailure,
  script,
  unconfirmedChangeLock,
  withPositions,
} from "../../framework/index.ts";
import {
  checkActions,
  checkZone,
  duplicateUfwRuleError,
  firewallNotFoundError,
  listPlannedRules,
  listRemainingRules,
} from "../firewall_rule/check.ts";
import { type FirewallRulesSettings, firewallRulesSettings } from "./schema.ts";

export const firewallRulesKind = defineStep({
  name: "firewall_rules",
  description:
    'Manages an ordered list of firewall rules for incoming connections, in which the first matching rule wins. The list precedes the rules of all `firewall_rule` steps. A host has one list, or one per zone with firewalld. To block all other traffic, add a `firewall_rule` step that sets only `action = "deny"` after this step. After each change, Conn3x tests a new SSH login and rolls the change back if the login fails. nftables replaces the list atomically, whereas ufw and firewalld change one rule at a time. With ufw, the list takes the place of an existing rule for the same port and source.',
  example: `step "firewall" {
  firewall_rules {
    rules = [
      "allow 22/tcp",
      "deny all from 203.0.113.0/24",
      "allow 443/tcp",
    ]
  }
}`,
  settings: firewallRulesSettings,
  validate: ({ config }) => checkZone(config),
  occupies: {
    id: {
      from: ["zone"],
      format: ({ settings: { zone } }) => (zone === null ? "rules" : `rules in ${zone}`),
    },
    paths: nftablesFiles,
    claims: ({ settings }) => [
      ...nftablesFiles.map((path) => claimIfMissing(pathKey(path), undefined, "zone")),
      ...knownStrings(settings.rules).map(
        (rule): Claim => ({ key: [`ordered firewall rule:${rule}`], role: "sets", setting: "rules" }),
      ),
    ],
    lock: unconfirmedChangeLock,
  },
  read: {
    query: firewallFacts,
    absent: null,
    followUp: firewallFollowUp,
    // A list that is only live is the remainder of a killed create, and must not be adopted.
    exists: ({
      settings,
      facts: {
        firewall: { list },
      },
    }) => !list.isSaved([]) || parseRules(settings.rules).length === 0,
    values({
      settings,
      facts: {
        firewall: { list },
      },
    }) {
      const wanted = knownStrings(settings.rules);
      const rules = list.isSaved(parseRules(wanted)) ? wanted : list.stored.map(formatRule);
      return { rules, in_sync: hasList(list, parseRules(rules)) };
    },
    warnings({ settings, facts }) {
      const rules = withPositions(parseRules(settings.rules));
      const isLoaded = hasList(facts.firewall.list, rules) && !settings.zone;
      return rules.flatMap((rule) => checkEffect(rule, facts, isLoaded));
    },
    differences: {
      in_sync: ({ found }) =>
        found.in_sync === false
          ? [
              {
                text: "The live rules differ from the saved rules, are in another order, or would not be loaded again.",
                remedy: "The list will be loaded and saved.",
              },
            ]
          : [],
    },
    onFailure: reportReadFailure("rule list"),
  },
  preconditions: ({ planned, facts, prior }) => [
    ...checkActions("rules", parseRules(planned.rules), facts),
    ...(prior === undefined ? checkDefaultZone(facts) : []),
  ],
  plan: {
    modify: ({ diff }) => diff.setNew("in_sync", true),
    check: checkListPlan,
    sideEffects: ({ known, facts }) =>
      known && { text: describeReplacedRules(parseRules(known.rules), facts) },
  },
  apply({ desired, facts }) {
    if (facts === null) return [asRefusal(firewallNotFoundError(desired))];
    const { list } = facts.firewall;
    return replaceList(list, desired.rules === ignored ? list.stored : parseRules(desired.rules));
  },
  delete: ({ facts }) => (facts === null ? [] : replaceList(facts.firewall.list, [])),
  removal: {
    asSettings: () => ({ rules: [] }),
    weakens: ({ prior }) => [...new Set(parseRules(prior.rules).flatMap(describeLostRule))],
  },
  import: {
    format: "rules[ in ZONE][ with BACKEND]",
    parse({ id }) {
      const [, zone, backend] = /^\/rules(?: in (\S+))?(?: with (\S+))?$/.exec(id) ?? [];
      // The cast is safe, because the framework validates the imported backend against the schema.
      return { zone, backend } as PartialValues<FirewallRulesSettings>;
    },
  },
});

const parseRules = (rules: Parameters<typeof knownStrings>[0]): readonly FirewallRule[] =>
  knownStrings(rules).map(parseRule);

const hasList = (list: OrderedRuleList, rules: readonly FirewallRule[]): boolean =>
  list.isSaved(rules) && list.isLive(rules);

/** Returns the operations that replace the list. Any new order can block the login, so each change is tested. */
function replaceList(list: OrderedRuleList, rules: readonly FirewallRule[]): readonly Operation[] {
  if (hasList(list, rules)) return [];
  const { save = script``, apply, undo, store } = list.replace(rules);
  if (apply === undefined) return store;
  const change = lines([script`set -e`, save, apply]);
  return [{ do: "trial", change, undo, purpose: "replace the ordered firewall rules" }, ...store];
}

/** Returns the plan notes for the ufw rules that the list replaces. They omit the ports and sources, which may be sensitive. */
function describeReplacedRules(
  rules: readonly FirewallRule[],
  { backend, firewall }: FirewallFacts,
): readonly string[] {
  if (backend !== "ufw") return [];
  return rules.flatMap((rule, index) => {
    const old = firewall.stored.find((other) => formatMatch(other) === formatMatch(rule));
    return old
      ? [
          `replaces an existing ${old.action} rule with rule ${index + 1}, and removing the step does not restore it`,
        ]
      : [];
  });
}

function checkListPlan({
  planned,
  known,
  facts,
  context,
}: CheckRequest<FirewallRulesSettings, FirewallFacts | null>): Problems {
  if (known === undefined) return [];
  if (facts === null) return [firewallNotFoundError(planned)];
  const { backend, firewall, connection } = facts;
  const rules = withPositions(parseRules(known.rules));
  const earlier = listPlannedRules(context?.plannedClaims);
  if (
    backend === "ufw" &&
    rules.some((rule) => earlier.some((other) => formatMatch(other) === formatMatch(rule)))
  )
    return [duplicateUfwRuleError("rules")];
  const others = [
    ...listRemainingRules(facts, context?.plannedClaims),
    ...firewall.implied.filter(({ position }) => position === undefined),
    ...earlier,
  ];
  const port = connection?.serverPort ?? context?.login?.port;
  const isBlocked = (list: readonly FirewallRule[]) =>
    port !== undefined &&
    isBlocking(findEffectiveRule([...list, ...others], port, connection?.clientAddress));
  return [
    ...(firewall.caveat === undefined || rules.length === 0 ? [] : [ineffectiveRuleWarning(firewall.caveat)]),
    ...rules.flatMap((rule) => checkEffect(rule, facts, false)),
    ...(isBlocked(rules) && !isBlocked(firewall.list.stored)
      ? [
          lockoutWarning(
            "rules",
            `Conn3x logs in on port ${port}, and the firewall would block that connection. If the login fails after the change, the change is rolled back and the step fails. Allow the port at the start of the list.`,
          ),
        ]
      : []),
  ];
}

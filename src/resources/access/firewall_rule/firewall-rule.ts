/**
 * @module The `conn3x_firewall_rule` kind, which manages a rule for incoming connections in nftables, ufw or firewalld.
 *
 * It avoids these bugs of similar tools:
 * - A default deny rule that is applied before SSH is allowed locks all users out
 *   (konstruktoid/ansible-role-hardening#991, sovereign/sovereign#303).
 * - A new rule is appended after a broader rule, and has no effect (weareinteractive/ansible-ufw#23).
 * - A rule is saved but not live, or is live but lost after a reboot.
 * - Editing a rule leaves the old port open.
 * - Loading the rules flushes the rules of Docker and fail2ban.
 */

import {
  asAbsent,
  asRefusal,
  type Claim,
  checkDefaultZone,
  checkEffect,
  claimIfMissing,
  defineStep,
  describeLostRule,
  type FirewallFacts,
  findCoveringRule,
  firewallFacts,
  firewallFollowUp,
  formatMatch,
  formatRule,
  hasRule,
  isBlocking,
  isDesiredAbsent,
  matchFromSettings,
  nftablesFiles,
  type PartialValues,
  type Planned,
  parseRule,
  parseRuleSettings,
  pathKey,
  type ReadRequest,
  type RuleMatchSettings,
  ruleFromSettings,
  unconfirmedChangeLock,
} from "../../framework/index.ts";
import { ruleBatch } from "./batch.ts";
import {
  checkActions,
  checkRule,
  checkRulePlan,
  findSuccessors,
  firewallNotFoundError,
  isRuleKnown,
  reportUnreadableFirewall,
  warnIfPortStaysOpen,
} from "./check.ts";
import { describeRulesets, genericRulesetDifference } from "./differences.ts";
import { buildEditOperations, findMatchingRules, isInSync, planRuleEdit } from "./edit.ts";
import { type FirewallRuleSettings, firewallRuleSettings } from "./schema.ts";

const formatId = (settings: RuleMatchSettings & { readonly zone?: string | null }): string =>
  `${formatMatch(matchFromSettings(settings))}${typeof settings.zone === "string" ? ` in ${settings.zone}` : ""}`;

/** Checks whether a rule admits every address. A zone has its own sources. */
const isOpenToAll = ({
  action,
  source,
  zone,
}: Partial<Record<"action" | "source" | "zone", unknown>>): boolean =>
  (action === "allow" || action === "limit") && !source && !zone;

export const firewallRuleKind = defineStep({
  name: "firewall_rule",
  description:
    'Manages a firewall rule for incoming IPv4 and IPv6 connections. The rule takes effect immediately and persists across reboots. Whatever the order of the steps, the matching rule with the narrowest `source` wins, and then the one with the narrowest `port`. A rule that sets only `action = "deny"` blocks all traffic that no other rule allows. With ufw, it also enables the firewall. Place it after the other firewall steps. After a change that blocks more traffic, Conn3x tests a new SSH login and rolls the change back if the login fails. If Conn3x loses its connection, a timer on the host performs the rollback. Every plan warns if other rules on the host override the rule, or if a port that Docker or Podman publishes bypasses it.',
  example: `step "open" {
  for_each = toset(["22", "443"])
  firewall_rule {
    port = each.key
  }
}

step "close_the_rest" {
  firewall_rule {
    action = "deny"
  }
}`,
  settings: firewallRuleSettings,
  validate: checkRule,
  occupies: {
    id: { from: ["port", "protocol", "source", "zone"], format: ({ settings }) => formatId(settings) },
    paths: nftablesFiles,
    claims: ({ settings }) => [
      ...nftablesFiles.map((path) => claimIfMissing(pathKey(path), undefined, "zone")),
      ...claimRule(settings),
    ],
    lock: unconfirmedChangeLock,
  },
  read: {
    query: firewallFacts,
    absent: null,
    followUp: firewallFollowUp,
    exists: ({ settings, facts }) =>
      isDesiredAbsent(settings) || findMatchingRules(facts.firewall, settings).length > 0,
    values: readValues,
    warnings({ settings, facts }) {
      const rule = ruleFromSettings(settings);
      if (isDesiredAbsent(settings)) return warnIfPortStaysOpen(rule, facts);
      return checkEffect(rule, facts, isInSync(facts.firewall, rule) && !settings.zone);
    },
    differences: {
      in_sync({ found, host }) {
        if (found.in_sync !== false) return [];
        const differences =
          host === undefined ? [] : describeRulesets(host.facts.firewall, ruleFromSettings(host.settings));
        return differences.length > 0 ? differences : [genericRulesetDifference];
      },
    },
    onFailure: reportUnreadableFirewall,
  },
  preconditions: ({ known, facts, prior }) => [
    ...(known && !isDesiredAbsent(known) ? checkActions("action", [ruleFromSettings(known)], facts) : []),
    ...(prior === undefined ? checkDefaultZone(facts) : []),
  ],
  plan: {
    modify: ({ diff }) => diff.setNew("in_sync", true),
    check: checkRulePlan,
    sideEffects: ({ planned, facts }) => ({ text: describeResync(planned, facts) }),
  },
  apply({ desired, facts, prior }) {
    return facts === null
      ? [asRefusal(firewallNotFoundError(desired))]
      : buildEditOperations(facts.firewall, planRuleEdit(facts.firewall, desired, prior));
  },
  delete({ prior, facts, removals }) {
    if (isDesiredAbsent(prior) || facts === null) return [];
    const { firewall } = facts;
    const { remove } = planRuleEdit(firewall, asAbsent(prior));
    const remaining = [...firewall.stored.filter((rule) => !hasRule(remove, rule)), ...firewall.implied];
    // An earlier change may have added the successor, or deleted the rule that blocks its traffic.
    const add = (removals?.shown ?? [])
      .map((key) => parseRule(key.replace("firewall rule:", "")))
      .filter((rule) => isBlocking(findCoveringRule(remaining, rule)));
    return buildEditOperations(firewall, { add, remove });
  },
  removal: {
    asSettings: () => ({ state: "absent" as const }),
    findSuccessors,
    weakens: ({ prior }) => describeLostRule(ruleFromSettings(prior)),
  },
  execution: { batch: ruleBatch },
  import: { format: "PORT/PROTOCOL[ from SOURCE][ in ZONE][ with BACKEND]", parse: parseImportId },
  display: {
    title: ({ settings }) =>
      isRuleKnown(settings) && !isDesiredAbsent(settings)
        ? `${settings.action} ${formatId(settings)}${isOpenToAll(settings) ? " from anywhere" : ""}`
        : formatId(settings),
  },
});

/**
 * Parses an import ID such as `22/tcp from 10.0.0.0/8 in public`. An optional suffix such as ` with firewalld` sets
 * `backend`.
 */
function parseImportId({ id }: { readonly id: string }): PartialValues<FirewallRuleSettings> {
  const [rule = "", backend] = id.slice(1).split(" with ");
  const [match = "", zone] = rule.split(" in ");
  // The cast is safe, because the framework validates the imported protocol and backend against the schema.
  return {
    ...parseRuleSettings(match),
    zone: zone || undefined,
    backend: backend || undefined,
  } as PartialValues<FirewallRuleSettings>;
}

function readValues({
  settings,
  facts: { firewall },
}: ReadRequest<FirewallRuleSettings, FirewallFacts>): PartialValues<FirewallRuleSettings> {
  const found = findMatchingRules(firewall, settings);
  if (isDesiredAbsent(settings)) return found.length === 0 ? {} : { state: "present" };
  const wanted = ruleFromSettings(settings);
  const other = found.find(({ action }) => action !== wanted.action);
  return { action: other?.action, in_sync: isInSync(firewall, other ?? wanted) };
}

/** Returns the plan notes for a firewall rule that is active but not saved, or saved but not active. */
function describeResync(
  planned: Planned<FirewallRuleSettings>,
  { firewall }: FirewallFacts,
): readonly string[] {
  if (!isRuleKnown(planned) || isDesiredAbsent(planned)) return [];
  return [
    ...new Set(
      describeRulesets(firewall, ruleFromSettings(planned)).flatMap(({ sideEffect }) => sideEffect ?? []),
    ),
  ];
}

/** Only the plan checks of other rules use this claim. The ID, which includes the zone, detects conflicts. */
function claimRule(settings: Planned<FirewallRuleSettings>): readonly Claim[] {
  const rule = ruleFromSettings(settings);
  if (!isRuleKnown(settings))
    return settings.action === "allow" && !isDesiredAbsent(settings)
      ? [{ key: [`possible firewall rule:${formatRule(rule)}`], role: "sets", setting: "action" }]
      : [];
  return isDesiredAbsent(settings)
    ? [{ key: [`firewall match:${formatMatch(rule)}`], role: "forbids", setting: "state" }]
    : [{ key: [`firewall rule:${formatRule(rule)}`], role: "sets", setting: "action" }];
}

/** @module Validates the settings of a firewall rule, and produces its plan errors and warnings. */

import {
  type CheckRequest,
  type Config,
  checkEffect,
  type Diagnostic,
  type Displayed,
  definiteValue,
  errorAt,
  type FirewallFacts,
  type FirewallRule,
  type FirewallSelection,
  findCoveringRule,
  findEffectiveRule,
  findPortlessProtocol,
  formatMatch,
  formatRule,
  hasRule,
  ineffectiveRuleWarning,
  isBlocking,
  isCatchAll,
  isDesiredAbsent,
  knownSettings,
  listClaimedNames,
  lockoutWarning,
  matchesAllProtocols,
  type PlanContext,
  type Planned,
  type PlannedClaims,
  type Problems,
  parseRule,
  type ReadFailureRequest,
  type Refusal,
  readFailureRefusal,
  ruleFromSettings,
  type Stored,
  type ValidateRequest,
  warningAt,
  withPositions,
} from "../../framework/index.ts";
import { isInSync, planRuleEdit } from "./edit.ts";
import type { FirewallRuleSettings } from "./schema.ts";

/** Checks whether all settings that define the firewall rule have known values. */
export const isRuleKnown = (
  settings: Planned<FirewallRuleSettings> | Displayed<FirewallRuleSettings>,
): boolean => knownSettings(settings, ["port", "protocol", "source", "action", "state", "backend"]) !== null;

export function checkRule({ config, isSet }: ValidateRequest<FirewallRuleSettings>): Problems {
  if (!isRuleKnown(config)) return [];
  const rule = ruleFromSettings(config);
  const portless = findPortlessProtocol(rule.protocol);
  if (portless !== undefined && config.port !== null)
    return [
      errorAt(
        "port",
        "conflicting-settings",
        "Conflicting settings",
        `The protocol "${portless}" has no ports. Remove "port".`,
      ),
    ];
  if (isSet("protocol") && matchesAllProtocols(rule))
    return [
      errorAt(
        "protocol",
        "missing-argument",
        "Missing required setting",
        'This protocol requires "port". To match all of its ports, set port = "1-65535".',
      ),
    ];
  if (isCatchAll(rule) && !isBlocking(rule))
    return [
      errorAt(
        "port",
        "firewall-rule-allows-everything",
        "Firewall rule would allow all traffic",
        'The rule has neither a port nor a source. Set "port" or "source", or set action = "deny" to block all traffic that no other rule allows.',
      ),
    ];
  return checkZone(config);
}

export function checkZone(config: Config<FirewallSelection>): readonly Diagnostic[] {
  if (
    definiteValue(config.zone) !== undefined &&
    (definiteValue(config.backend) ?? "firewalld") !== "firewalld"
  )
    return [
      errorAt(
        "zone",
        "conflicting-settings",
        "Conflicting settings",
        'Only firewalld has zones. Remove "zone", or set backend = "firewalld".',
      ),
    ];
  return [];
}

/** Returns an error at `setting` if a rule has an action that the host's firewall does not support. */
export function checkActions(
  setting: string,
  rules: readonly FirewallRule[],
  facts: FirewallFacts | null,
): readonly Diagnostic[] {
  if (facts === null || facts.backend === "ufw" || rules.every(({ action }) => action !== "limit")) return [];
  const detail = `Only ufw supports the action "limit", but this step configures ${facts.backend}. Use "allow" instead.`;
  return [errorAt(setting, "conflicting-settings", "Conflicting settings", detail)];
}

export function firewallNotFoundError(planned: Planned<FirewallSelection>): Diagnostic {
  const backend = planned.zone === null ? definiteValue(planned.backend) : "firewalld";
  const detail =
    backend === "firewalld"
      ? "firewalld is not running on the host. Install and start it in earlier steps."
      : `${backend ? `${backend} is not installed on the host` : "Neither nftables nor ufw is installed on the host, and firewalld is not running"}. Install the package ${backend ?? "nftables"} in an earlier step.`;
  return errorAt("backend", "firewall-not-found", "Firewall not found", detail);
}

/**
 * Reports an error if the host's firewall rules could not be read. The failure is ignored if the step would not change
 * the firewall anyway.
 */
export function reportUnreadableFirewall({
  settings,
  failure,
  phase,
}: ReadFailureRequest<FirewallRuleSettings>): readonly (Diagnostic | Refusal)[] {
  if (phase !== "plan") {
    const changesNothing = phase === "delete" && isDesiredAbsent(settings);
    return changesNothing ? [] : [readFailureRefusal("The rule", failure)];
  }
  if (!isRuleKnown(settings) || failure.state !== "unreadable") return [];
  const detail = `The rule ${failure.why}${failure.why.endsWith("?") ? "" : "."}`;
  return [errorAt("zone", "host-read-failed", readFailureRefusal("The rule", failure).summary, detail)];
}

export function checkRulePlan({
  planned,
  facts,
  prior,
  context,
}: CheckRequest<FirewallRuleSettings, FirewallFacts | null>): Problems {
  if (!isRuleKnown(planned)) return [];
  const lockout = context === undefined ? [] : warnAboutLoginPort(planned, facts, context, prior);
  // The refresh has already reported the effect of a drifted rule.
  if (["in_sync", "action", "state"].some((name) => context?.hasDrifted?.(name))) return lockout;
  if (isDesiredAbsent(planned))
    return [...warnIfPortStaysOpen(ruleFromSettings(planned), facts, context), ...lockout];
  const match = formatMatch(ruleFromSettings(planned));
  const listed = [...listClaimedNames(context?.plannedClaims, "ordered firewall rule")].map(parseRule);
  if (facts?.backend === "ufw" && listed.some((rule) => formatMatch(rule) === match))
    return [duplicateUfwRuleError("port")];
  return [
    ...(facts === null ? [firewallNotFoundError(planned)] : warnIfIneffective(planned, facts, context)),
    ...lockout,
  ];
}

/** Returns the saved rules that no planned step removes. */
export const listRemainingRules = (
  facts: FirewallFacts | null,
  plannedClaims: PlannedClaims | undefined,
): readonly FirewallRule[] => {
  const removed = listClaimedNames(plannedClaims, "firewall match", "forbids");
  return facts?.firewall.stored.filter((rule) => !removed.has(formatMatch(rule))) ?? [];
};

export function warnIfPortStaysOpen(
  rule: FirewallRule,
  facts: FirewallFacts | null,
  context?: PlanContext,
): readonly Diagnostic[] {
  if (facts === null || isBlocking(rule)) return [];
  const remaining = listRemainingRules(facts, context?.plannedClaims).filter(
    (one) => formatMatch(one) !== formatMatch(rule),
  );
  const covering = findCoveringRule([...remaining, ...facts.firewall.implied], rule);
  if (covering === undefined || isBlocking(covering)) return [];
  const detail = `${facts.backend} also allows ${formatMatch(rule)} through a service, a profile or a broader rule, which this step does not remove. To close the port, set action = "deny" instead of state = "absent".`;
  return [warningAt("state", "port-remains-open", "Port remains open", detail)];
}

function warnIfIneffective(
  planned: Planned<FirewallRuleSettings>,
  facts: FirewallFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  const [rule, { backend, firewall }] = [ruleFromSettings(planned), facts];
  const stored = [...firewall.stored, ...listPlannedRules(context?.plannedClaims)];
  const isLoaded = firewall.isActive && isInSync(firewall, rule) && !planned.zone;
  const warnings = checkEffect(rule, { ...facts, firewall: { ...firewall, stored } }, isLoaded);
  if (warnings.length > 0) return warnings;
  // A new rule precedes the broader entries, except that a default deny comes last.
  const first = findCoveringRule([...firewall.implied, ...(isCatchAll(rule) ? [] : [rule])], rule) ?? rule;
  const isOverridden = isBlocking(rule) ? !isBlocking(first) : first.action !== rule.action;
  if (first.position === undefined && isOverridden)
    return [
      ineffectiveRuleWarning(
        `An existing ${first.action} entry of ${backend}, such as a profile or a rule without a protocol, may match this traffic first. Delete that entry on the host, or use its action in this step.`,
      ),
    ];
  // The warning applies to the whole host, so report it only for the first firewall rule to avoid duplicates.
  const isFirst = listClaimedNames(context?.plannedClaims, "firewall rule").size <= 1;
  return firewall.caveat !== undefined && isFirst && !(backend === "ufw" && isCatchAll(rule))
    ? [ineffectiveRuleWarning(firewall.caveat)]
    : [];
}

/** Returns the rules that the planned `firewall_rule` steps add. */
export const listPlannedRules = (plannedClaims: PlannedClaims | undefined): readonly FirewallRule[] =>
  [...listClaimedNames(plannedClaims, "firewall rule")].map(parseRule);

/** See `RemovalHooks.findSuccessors`. */
export function findSuccessors(
  facts: FirewallFacts,
  { login, plannedClaims }: Pick<PlanContext, "login" | "plannedClaims">,
): readonly string[] | undefined {
  const { serverPort = login?.port ?? 0, clientAddress } = facts.connection ?? {};
  const remaining = [...listRemainingRules(facts, plannedClaims), ...facts.firewall.implied];
  if (!login || !isBlocking(findEffectiveRule(remaining, serverPort, clientAddress))) return undefined;
  const rule = findEffectiveRule(
    [...remaining, ...listPlannedRules(plannedClaims)],
    serverPort,
    clientAddress,
  )!;
  return isBlocking(rule) ? [] : [`firewall rule:${formatRule(rule)}`];
}

/** Returns the implied rules, with the ordered list that the plan's earlier changes leave on the host. */
function listImpliedRules(
  facts: FirewallFacts | null,
  plannedClaims: PlannedClaims | undefined,
): readonly FirewallRule[] {
  const planned = [...listClaimedNames(plannedClaims, "ordered firewall rule")].map(parseRule);
  const implied = facts?.firewall.implied ?? [];
  return planned.length === 0
    ? implied
    : [...withPositions(planned), ...implied.filter(({ position }) => position === undefined)];
}

/** Returns the error for a rule that is both in the ordered list and in a `firewall_rule` step, which ufw cannot store. */
export const duplicateUfwRuleError = (setting: string): Diagnostic =>
  errorAt(
    setting,
    "conflicting-settings",
    "Duplicate ufw rule",
    "A firewall_rule step and the firewall_rules step have a rule for the same port and source, but ufw stores only one such rule. Remove one of them.",
  );

/**
 * Returns a lockout warning if the step would block the run's SSH connection. The check considers the host's current
 * rules, and the rules that earlier steps in the plan add or remove.
 */
function warnAboutLoginPort(
  planned: Planned<FirewallRuleSettings>,
  facts: FirewallFacts | null,
  { login, plannedClaims }: PlanContext,
  prior: Stored<FirewallRuleSettings> | undefined,
): readonly Diagnostic[] {
  if (login === undefined) return [];
  const { serverPort: currentPort = login.port, clientAddress } = facts?.connection ?? {};
  const plannedPorts = [...listClaimedNames(plannedClaims, "sshd port")].map(Number).filter(Number.isInteger);
  const serverPort = plannedPorts.includes(currentPort) ? currentPort : (plannedPorts[0] ?? currentPort);
  const isRefused = (rules: readonly FirewallRule[]) =>
    isBlocking(findEffectiveRule(rules, serverPort, clientAddress));
  const plannedMatch = formatMatch(ruleFromSettings(planned));
  // An allow rule whose source or port is not known yet may admit the login.
  const earlier = ["firewall rule", "possible firewall rule"]
    .flatMap((type) => [...listClaimedNames(plannedClaims, type)])
    .map(parseRule)
    .filter((rule) => formatMatch(rule) !== plannedMatch);
  const remainingRules = (facts?.firewall.stored ?? []).filter(
    (rule) =>
      formatMatch(rule) === plannedMatch ||
      !listClaimedNames(plannedClaims, "firewall match", "forbids").has(formatMatch(rule)),
  );
  const implied = listImpliedRules(facts, plannedClaims);
  const remove = facts === null ? [] : planRuleEdit(facts.firewall, planned, prior).remove;
  const after = [
    ...remainingRules.filter((rule) => !hasRule(remove, rule)),
    ...(isDesiredAbsent(planned) ? [] : [ruleFromSettings(planned)]),
  ];
  if (
    isRefused([...remainingRules, ...earlier, ...implied]) ||
    !isRefused([...after, ...earlier, ...implied])
  )
    return [];
  const from = clientAddress === undefined ? "" : ` from ${clientAddress}`;
  return [
    lockoutWarning(
      "port",
      `Conn3x logs in on port ${serverPort}${from}, and the firewall would block that connection. If the login fails after the change, the change is rolled back and the step fails. Allow the port in an earlier step.`,
    ),
  ];
}

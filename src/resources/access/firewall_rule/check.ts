/**
 * @module What is wrong with a firewall rule, and what a plan says about it.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lockoutWarning } from "../../framework/accounts/connection.ts";
import { wantsAbsent } from "../../framework/accounts/settings.ts";
import type { PlanContext } from "../../framework/kind.ts";
import { obstacle, warningAt } from "../../framework/obstacles.ts";
import { setting } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { editFor } from "./edit.ts";
import type { FirewallFacts } from "./facts.ts";
import { decidingRule, hasRule, isCatchAll, matchText, type Rule, ruleOf, settingsOfText } from "./rule.ts";

export const firewallRuleType = "conn3x_firewall_rule";

export const isDecided = (object: PlainObject): boolean =>
  areKnown(object, ["port", "protocol", "source", "action", "state", "backend"]);

export function checkRule(object: PlainObject): readonly Diagnostic[] {
  if (!isDecided(object)) return [];
  const rule = ruleOf(object);
  if (object.protocol !== null && object.port === null)
    return [
      obstacle(
        "protocol",
        "missing-argument",
        "Missing port",
        'A protocol needs a port. For all of its ports set port = "1-65535".',
      ),
    ];
  if (isCatchAll(rule) && rule.action === "allow")
    return [
      obstacle(
        "port",
        "firewall-rule-allows-everything",
        "The rule would allow everything",
        'Set port or source; or action = "deny" to refuse what no other rule allows.',
      ),
    ];
  if (typeof object.zone === "string" && (object.backend ?? "firewalld") !== "firewalld")
    return [
      obstacle("zone", "conflicting-settings", "Settings exclude each other", "Only firewalld has zones."),
    ];
  return [];
}

export function noFirewall(object: PlainObject): Diagnostic {
  const backend = object.zone === null ? setting(object, "backend") : "firewalld";
  const detail =
    backend === "firewalld"
      ? "firewalld is not running on the host. Install and start it in earlier steps."
      : `The host has ${backend ? `no ${backend}` : "neither nftables nor ufw, and no running firewalld"}. Install the package ${backend ?? "nftables"} in an earlier step.`;
  return obstacle("backend", "firewall-not-found", "No firewall", detail);
}

export function checkRulePlan(
  object: PlainObject,
  found: Found<FirewallFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (!isDecided(object)) return [];
  if (found.state === "unreadable")
    return [
      obstacle(
        "zone",
        "host-read-failed",
        "Cannot be read on the host",
        `The rule ${found.why}${found.why.endsWith("?") ? "" : "."}`,
      ),
    ];
  const facts = found.state === "present" ? found.facts : undefined;
  const lockout = around === undefined ? [] : ownPortWarning(object, facts, around);
  if (wantsAbsent(object)) return [...stillOpen(ruleOf(object), facts), ...lockout];
  return [
    ...(facts === undefined ? [noFirewall(object)] : caveats(ruleOf(object), facts, around)),
    ...lockout,
  ];
}

function stillOpen(rule: Rule, facts: FirewallFacts | undefined): readonly Diagnostic[] {
  if (facts === undefined || !hasRule(facts.firewall.implied, { ...rule, action: "allow" })) return [];
  const detail = `${facts.backend} also allows ${matchText(rule)} by a service, a profile or a wider rule, which stays. To close it, set action = "deny".`;
  return [warningAt("state", "port-remains-open", "The port stays open", detail)];
}

function caveats(
  rule: Rule,
  { backend, firewall, droppingTable }: FirewallFacts,
  around?: PlanContext,
): readonly Diagnostic[] {
  const warn = (detail: string) => [
    warningAt("backend", "firewall-rule-ineffective", "The rule may have no effect", detail),
  ];
  if (droppingTable !== undefined && rule.action === "allow")
    return warn(
      `The host's nftables ${droppingTable} drops what it does not accept itself, whatever another table allows. Allow it there, or remove that table.`,
    );
  // Once for a host is enough.
  const isFirst = (around?.provided?.(firewallRuleType).size ?? 0) <= 1;
  return firewall.caveat !== undefined && isFirst && !(backend === "ufw" && isCatchAll(rule))
    ? warn(firewall.caveat)
    : [];
}

/** Counts on the host's rules, and on what the steps planned so far add and remove. */
function ownPortWarning(
  object: PlainObject,
  facts: FirewallFacts | undefined,
  { login, prior, going, provided }: PlanContext,
): readonly Diagnostic[] {
  if (login === undefined) return [];
  const { serverPort: present = login.port, clientAddress } = facts?.connection ?? {};
  const coming = [...(provided?.("conn3x_sshd") ?? [])].map(Number).filter(Number.isInteger);
  const serverPort = coming.includes(present) ? present : (coming[0] ?? present);
  const isRefused = (rules: readonly Rule[]) =>
    (decidingRule(rules, serverPort, clientAddress)?.action ?? "allow") !== "allow";
  const own = matchText(ruleOf(object));
  const planned = [...(provided?.(firewallRuleType) ?? [])]
    .map((text) => ruleOf(settingsOfText(text)))
    .filter((rule) => matchText(rule) !== own);
  const staying = (facts?.firewall.stored ?? []).filter(
    (rule) => matchText(rule) === own || !going.named.has(matchText(rule)),
  );
  const implied = facts?.firewall.implied ?? [];
  const remove = facts === undefined ? [] : editFor(facts.firewall, object, prior).remove;
  const after = [
    ...staying.filter((rule) => !hasRule(remove, rule)),
    ...(wantsAbsent(object) ? [] : [ruleOf(object)]),
  ];
  if (isRefused([...staying, ...planned, ...implied]) || !isRefused([...after, ...planned, ...implied]))
    return [];
  const from = clientAddress === undefined ? "" : ` from ${clientAddress}`;
  return [
    lockoutWarning(
      "port",
      `This run logs in on port ${serverPort}${from}, and the firewall would refuse that. If it does, the change is undone and the step fails. Allow that port in an earlier step.`,
    ),
  ];
}

/** @module Converts the firewall rules of a host to steps. */
import { isCatchAll, parseFirewallRule } from "../resources/index.ts";
import type { SurveyedFirewallRule } from "../survey/index.ts";
import type { CapturedStep, Omission } from "./capture.ts";

/** Matches a rule of ufw that a shell reads as plain words, such as `allow 'Nginx Full'`. */
const plainUfwCommand = /^\w+(?: [\w.,:/-]+| '[\w .,:/-]+')+$/;

/** Returns a step for each rule, and one step for the ordered list that Conn3x itself has written. */
export function captureFirewall(all: readonly SurveyedFirewallRule[]): readonly (CapturedStep | Omission)[] {
  const listed = all.filter(({ isListed }) => isListed);
  const others = all.filter(({ isListed }) => !isListed).map(captureRule);
  if (listed.length === 0) return others;
  const settings = { backend: listed[0]!.backend, rules: listed.map(({ rule }) => rule) };
  return [
    { kind: "firewall_rules", id: "", name: "firewall", section: { phase: "firewall" }, settings },
    ...others,
  ];
}

function captureRule({ backend, rule, isSupported }: SurveyedFirewallRule): CapturedStep | Omission {
  const step = {
    id: `${backend} ${rule}`,
    name: `firewall ${rule}`,
    section: { phase: "firewall" },
  } as const;
  if (isSupported) {
    const parsed = parseFirewallRule(rule);
    const { action, port, protocol, source } = parsed;
    return {
      ...step,
      ...(isCatchAll(parsed) && { section: { phase: "firewallPolicy" } }),
      kind: "firewall_rule",
      settings: { backend, action, port, protocol: protocol === "tcp" ? undefined : protocol, source },
    };
  }
  // Guides often use profiles such as OpenSSH. Without these rules, the default policy would block the services.
  if (backend === "ufw" && plainUfwCommand.test(rule))
    return {
      ...step,
      kind: "command",
      settings: { run: `ufw ${rule}`, unless: `ufw show added | grep -qxF "ufw ${rule}"` },
    };
  return {
    subject: `${backend}: ${rule}`,
    reason:
      "The firewall steps cannot express these rules. They apply to a new host only if a captured file loads them.",
  };
}

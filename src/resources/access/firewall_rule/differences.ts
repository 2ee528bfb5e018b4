/** @module Describes how a host's active firewall rules differ from the rules that are saved for the next boot. */
import {
  type Difference,
  excerpt,
  type FirewallRule,
  type FirewallSnapshot,
  formatRule,
  hasRule,
} from "../../framework/index.ts";

/**
 * The fallback description of firewall drift, which is used when the host's rulesets are not available for comparison.
 */
export const genericRulesetDifference: Difference = {
  text: "The live ruleset differs from the saved ruleset.",
  remedy: "The rule will be loaded and saved.",
};

/**
 * Describes the drift if a firewall rule is active but not saved, or saved but not active. Returns an empty list
 * otherwise. The `sideEffect` messages omit the rule itself, because the plan shows them even if the rule's settings
 * are sensitive.
 */
export function describeRulesets(
  { running, stored, table }: FirewallSnapshot,
  rule: FirewallRule,
): readonly Difference[] {
  const name = `\`${formatRule(rule)}\``;
  const isSaved = hasRule(stored, rule);
  if (hasRule(running, rule) === isSaved) return [];
  if (!isSaved)
    return [
      {
        text: `The rule ${name} is active but not saved, so it would be lost on reboot.`,
        remedy: "It will be saved.",
        sideEffect: "saves the firewall rule so that it persists across reboots",
      },
    ];
  const extra = (table?.extra ?? []).map(excerpt).map((statement) => ({
    text: `The live ruleset has an extra rule: \`${statement}\`.`,
    remedy: "It will be removed.",
    sideEffect: "removes extra rules from the live ruleset",
  }));
  const missing = {
    text: `The live ruleset is missing the rule ${name}.`,
    remedy: "It will be loaded.",
    sideEffect: "loads the rule, which is missing from the live ruleset",
  };
  const incomplete = {
    text: "The live ruleset is missing other saved rules.",
    remedy: "They will be loaded.",
    sideEffect: "loads other saved rules that are missing from the live ruleset",
  };
  const disabled = {
    text: "The saved ruleset is not loaded at boot, because conn3x-firewall.service is not enabled.",
    remedy: "The service will be enabled.",
    sideEffect: "enables conn3x-firewall.service, which loads the saved ruleset at boot",
  };
  const unprotected = {
    text: "A stop of nftables.service would delete the rules.",
    remedy: "A drop-in will load them again.",
    sideEffect: "adds a drop-in to nftables.service, which keeps the rules loaded",
  };
  if (table === undefined) return [missing];
  return [
    ...extra,
    ...(hasRule(table.live, rule) ? (table.isIncomplete ? [incomplete] : []) : [missing]),
    ...(table.isDisabledAtBoot ? [disabled] : []),
    ...(table.lacksDropIn ? [unprotected] : []),
  ];
}

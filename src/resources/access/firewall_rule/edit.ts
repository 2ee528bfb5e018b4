/**
 * @module Computes the firewall rules that a step adds and removes, and builds the operations that apply the change.
 */

import {
  isDesiredAbsent,
  lines,
  type Operation,
  type Planned,
  type Stored,
  script,
} from "../../framework/index.ts";
import type { Edit, Firewall } from "./firewall.ts";
import { hasRule, matchText, type Rule, ruleOf, ruleText } from "./rule.ts";
import type { FirewallRuleSettings } from "./schema.ts";

/** Returns the distinct live and saved rules that match the same traffic as the step's rule. */
export function rulesFor(
  { running, stored }: Firewall,
  settings: Planned<FirewallRuleSettings>,
): readonly Rule[] {
  const match = matchText(ruleOf(settings));
  return [
    ...new Map(
      [...running, ...stored].filter((rule) => matchText(rule) === match).map((rule) => [rule.action, rule]),
    ).values(),
  ];
}

/** Checks whether a rule is in both the live and the saved ruleset. */
export const isInSync = ({ running, stored }: Firewall, rule: Rule): boolean =>
  hasRule(running, rule) && hasRule(stored, rule);

/**
 * Computes the rules to add and remove for a step.
 *
 * @param prior the prior state. Its rule is removed in the same change, so that a port is not closed in between.
 */
export function editFor(
  firewall: Firewall,
  planned: Planned<FirewallRuleSettings>,
  prior?: Stored<FirewallRuleSettings>,
): Edit {
  const wanted = isDesiredAbsent(planned) ? undefined : ruleOf(planned);
  const hasMoved =
    prior !== undefined && !isDesiredAbsent(prior) && matchText(ruleOf(prior)) !== matchText(ruleOf(planned));
  const found = [...rulesFor(firewall, planned), ...(hasMoved ? rulesFor(firewall, prior) : [])];
  return {
    add: wanted === undefined || isInSync(firewall, wanted) ? undefined : wanted,
    remove: found.filter((rule) => wanted === undefined || ruleText(rule) !== ruleText(wanted)),
  };
}

/**
 * Returns the operations that apply and save an edit. An edit that blocks more traffic is applied with automatic
 * rollback.
 */
export function operationsFor(firewall: Firewall, edit: Edit): readonly Operation[] {
  const { add, remove } = edit;
  if (add === undefined && remove.length === 0) return [];
  const { save = script``, apply, undo, store } = firewall.edit(edit);
  const purpose = add
    ? `set the firewall rule "${ruleText(add)}"`
    : `remove the firewall rule "${ruleText(remove[0]!)}"`;
  // Applying the edit may also load saved rules that are not live yet.
  const running = new Set(firewall.running.map(ruleText));
  const coming = [...(add ? [add] : []), ...firewall.stored.filter((rule) => !running.has(ruleText(rule)))];
  const refusesMore =
    coming.some(({ action }) => action !== "allow") || remove.some(({ action }) => action === "allow");
  const change: Operation = refusesMore
    ? { do: "trial", change: lines([script`set -e`, save, apply]), undo, purpose }
    : { do: "script", script: lines([script`set -e`, apply]), purpose, own: true };
  return [change, ...store];
}

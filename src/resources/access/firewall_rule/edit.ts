/**
 * @module What has to change in a firewall for one step, and the operations that do it.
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

/** The distinct rules, running or stored, that match what the object's does. */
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

export const isInSync = ({ running, stored }: Firewall, rule: Rule): boolean =>
  hasRule(running, rule) && hasRule(stored, rule);

/** @param prior the stored object: its rule goes in the same change, so that a port is never closed between the two */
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

export function operationsFor(firewall: Firewall, edit: Edit): readonly Operation[] {
  const { add, remove } = edit;
  if (add === undefined && remove.length === 0) return [];
  const { save = script``, apply, undo, store } = firewall.edit(edit);
  const purpose = add
    ? `set the firewall rule "${ruleText(add)}"`
    : `remove the firewall rule "${ruleText(remove[0]!)}"`;
  // A change may also load stored rules that are not running.
  const running = new Set(firewall.running.map(ruleText));
  const coming = [...(add ? [add] : []), ...firewall.stored.filter((rule) => !running.has(ruleText(rule)))];
  const refusesMore =
    coming.some(({ action }) => action !== "allow") || remove.some(({ action }) => action === "allow");
  const change: Operation = refusesMore
    ? { do: "trial", change: lines([script`set -e`, save, apply]), undo, purpose }
    : { do: "script", script: lines([script`set -e`, apply]), purpose, own: true };
  return [change, ...store];
}

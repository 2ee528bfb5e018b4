/**
 * @module Computes the firewall rules that a step adds and removes, and builds the operations that apply the change.
 */

import {
  type FirewallRule,
  type FirewallRuleEdit,
  type FirewallSnapshot,
  formatMatch,
  formatRule,
  hasRule,
  isBlocking,
  isDesiredAbsent,
  lines,
  type Operation,
  type Planned,
  ruleFromSettings,
  type Stored,
  script,
  slowScript,
} from "../../framework/index.ts";
import type { FirewallRuleSettings } from "./schema.ts";

/** An operation together with the change that it is part of, so that a batch can merge the changes of its steps. */
type RuleOperation = Operation & { readonly ruleEdit: FirewallRuleEdit };

const isRuleOperation = (operation: Operation): operation is RuleOperation => "ruleEdit" in operation;

/**
 * Returns the host's active and saved firewall rules that have the same port, protocol and source as the configured
 * rule, without duplicates.
 */
export function findMatchingRules(
  { running, stored }: FirewallSnapshot,
  settings: Planned<FirewallRuleSettings>,
): readonly FirewallRule[] {
  const match = formatMatch(ruleFromSettings(settings));
  return [
    ...new Map(
      [...running, ...stored]
        .filter((rule) => formatMatch(rule) === match)
        .map((rule) => [rule.action, rule]),
    ).values(),
  ];
}

/** Checks whether a firewall rule is both currently active and saved for the next boot. */
export const isInSync = ({ running, stored }: FirewallSnapshot, rule: FirewallRule): boolean =>
  hasRule(running, rule) && hasRule(stored, rule);

/**
 * Computes the firewall rules to add and remove for a step.
 *
 * @param prior the prior state. The old rule is replaced in a single change, so that the port is not briefly closed.
 */
export function planRuleEdit(
  firewall: FirewallSnapshot,
  planned: Planned<FirewallRuleSettings>,
  prior?: Stored<FirewallRuleSettings>,
): FirewallRuleEdit {
  const desiredRule = isDesiredAbsent(planned) ? undefined : ruleFromSettings(planned);
  const hasMoved =
    prior !== undefined &&
    !isDesiredAbsent(prior) &&
    formatMatch(ruleFromSettings(prior)) !== formatMatch(ruleFromSettings(planned));
  const found = [
    ...findMatchingRules(firewall, planned),
    ...(hasMoved ? findMatchingRules(firewall, prior) : []),
  ];
  return {
    add: desiredRule === undefined || isInSync(firewall, desiredRule) ? [] : [desiredRule],
    remove: found.filter((rule) => desiredRule === undefined || formatRule(rule) !== formatRule(desiredRule)),
  };
}

/**
 * Returns the operations that apply a firewall change and save it for the next boot. If the change blocks more traffic,
 * it is rolled back automatically unless a new SSH connection succeeds.
 */
export function buildEditOperations(
  firewall: FirewallSnapshot,
  edit: FirewallRuleEdit,
): readonly Operation[] {
  const { add, remove } = edit;
  if (add.length + remove.length === 0) return [];
  const { save = script``, apply, undo, store } = firewall.edit(edit);
  const withEdit = (operations: readonly Operation[]): readonly RuleOperation[] =>
    operations.map((one) => ({ ...one, ruleEdit: edit }));
  if (apply === undefined) return withEdit(store);
  const [verb, [first, ...more]] = add.length > 0 ? ["set", add] : ["remove", remove.slice(0, 1)];
  const purpose = `${verb} the firewall rule "${formatRule(first!)}"${more.length > 0 ? ` and ${more.length} more` : ""}`;
  // Applying the change may also activate firewall rules that were saved but not loaded.
  const running = new Set(firewall.running.map(formatRule));
  const rulesToLoad = [...add, ...firewall.stored.filter((rule) => !running.has(formatRule(rule)))];
  const blocksMoreTraffic = rulesToLoad.some(({ action }) => action !== "allow") || !remove.every(isBlocking);
  const change: Operation = blocksMoreTraffic
    ? { do: "trial", change: lines([script`set -e`, save, apply]), undo, purpose }
    : slowScript(purpose, lines([script`set -e`, apply]), { isContained: true });
  return withEdit([change, ...store]);
}

/** Returns the change that a result of {@link buildEditOperations} makes. */
export function getRuleEdit(operations: readonly Operation[]): FirewallRuleEdit {
  const operation = operations.find(isRuleOperation);
  if (operation === undefined) throw new TypeError("expected the operations of a firewall rule");
  return operation.ruleEdit;
}

/** @module Decides on the action once for each distinct combination of configuration and prior state. */
import type { Kind, LocalFiles } from "../../resources/framework/kind.ts";
import type { InstancePlanInput, PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { RecentResults } from "../../values/sharing/recent-results.ts";
import { isSameData } from "../../values/sharing/same-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { getSettingsGroup, haveSameSettings, sharesResults } from "./same-settings.ts";

interface DecisionKey {
  readonly input: InstancePlanInput;
  readonly local: LocalFiles;
}

export type DecisionCache = RecentResults<DecisionKey, PlannedValuesAndAction>;

export const createDecisionCache = (): DecisionCache => new RecentResults(isSameKey);

/** Compares every field of the inputs, so that a new field cannot be forgotten. */
function isSameKey({ input: a, local }: DecisionKey, { input: b, local: otherLocal }: DecisionKey): boolean {
  if (!haveSameSettings(a.config, b.config) || !haveSameSettings(a.prior, b.prior)) return false;
  const haveNoDrift = a.lastApplied === a.prior && b.lastApplied === b.prior;
  if (!haveNoDrift && !haveSameSettings(a.lastApplied, b.lastApplied)) return false;
  const names = Object.keys(a) as (keyof InstancePlanInput)[];
  return (
    names.length === Object.keys(b).length &&
    names.every(
      (name) =>
        name === "config" || name === "prior" || name === "lastApplied" || isSameData(a[name], b[name]),
    ) &&
    isSameData(local, otherLocal)
  );
}

/**
 * Returns the outcome of `decide`, or that of an earlier instance whose inputs differ only in their host.
 *
 * @param decide must depend only on `kind` and `key`
 */
export function decideOnce(
  cache: DecisionCache,
  kind: Kind,
  key: DecisionKey,
  decide: () => PlannedValuesAndAction,
): PlannedValuesAndAction {
  const { config, prior, lastApplied } = key.input;
  // A changed login or revision is part of the decision.
  const isShareable =
    sharesResults(kind) &&
    (isNull(prior) || (haveSameField("ssh", config, prior) && haveSameField("revision", prior, lastApplied)));
  if (!isShareable) return decide();
  let own: PlannedValuesAndAction | undefined;
  const outcome = cache.get(getSettingsGroup(kind, config), key, () => (own = decide()));
  if (own !== undefined) return own;
  const { decision, diagnostics } = outcome;
  const planned = decision.action === "none" ? prior : moveToInstance(kind, outcome.planned, key.input);
  return { planned, decision, diagnostics };
}

/** Checks whether two objects have equal values for an attribute or block that every kind has. */
export const haveSameField = (name: "ssh" | "revision", a: Value, b: Value): boolean =>
  valuesEqual(getFields(a)!.get(name)!, getFields(b)!.get(name)!);

/** Gives the planned object of another instance the login of this instance, and its revision if that stays the same. */
function moveToInstance({ schema }: Kind, planned: Value, { config, prior }: InstancePlanInput): Value {
  const fields = new Map(getFields(planned));
  fields.set("ssh", withoutWriteOnly(schema.blocks.ssh!, getFields(config)!.get("ssh")!));
  if (typeof fields.get("revision")!.data === "string")
    fields.set("revision", getFields(prior)!.get("revision")!);
  return { type: planned.type, data: fields };
}

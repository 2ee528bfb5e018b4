/** @module Decides on the action once for each distinct combination of configuration and prior state. */

import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalTree } from "../../resources/framework/local-tree.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import type { HeldPlanInput } from "../../revision/hold.ts";
import { RecentResults } from "../../values/caching/recent-results.ts";
import { isSameData } from "../../values/caching/same-data.ts";
import { withEntry } from "../../values/compact-entries.ts";
import { getFields } from "../../values/nested-values.ts";
import { withoutWriteOnly } from "../../values/schema/attribute-flags.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { cachesResults, getSettingsGroup, haveSameSettings } from "./same-settings.ts";

interface DecisionKey {
  readonly input: HeldPlanInput;
  readonly local: LocalFiles;
  /** The scan of the source directory, which all hosts of a plan share. */
  readonly tree: LocalTree | undefined;
}

export type DecisionCache = RecentResults<DecisionKey, PlannedValuesAndAction>;

export const createDecisionCache = (): DecisionCache => new RecentResults(isSameKey);

type InputCheck = (a: HeldPlanInput, b: HeldPlanInput) => boolean;

/** The type requires a comparison for every field of the input. */
const checksByField: Record<keyof HeldPlanInput, InputCheck> = {
  config: (a, b) => haveSameSettings(a.config, b.config),
  prior: (a, b) => haveSameSettings(a.prior, b.prior),
  lastApplied: (a, b) =>
    (a.lastApplied === a.prior && b.lastApplied === b.prior) ||
    haveSameSettings(a.lastApplied, b.lastApplied),
  unsettled: (a, b) => a.unsettled === b.unsettled,
  hiddenDrift: (a, b) => isSameData(a.hiddenDrift, b.hiddenDrift),
  imported: (a, b) => a.imported === b.imported,
  elsewhere: (a, b) => a.elsewhere === b.elsewhere,
  hasNewHostId: (a, b) => a.hasNewHostId === b.hasNewHostId,
  exact: (a, b) => isSameData(a.exact, b.exact),
  dependencies: (a, b) => isSameData(a.dependencies, b.dependencies),
  sensitive: (a, b) => isSameData(a.sensitive, b.sensitive),
  writeOnlyEdits: (a, b) => isSameData(a.writeOnlyEdits, b.writeOnlyEdits),
  sameSecrets: (a, b) => isSameData(a.sameSecrets, b.sameSecrets),
};

const inputChecks = Object.values(checksByField);

const isSameKey = (a: DecisionKey, b: DecisionKey): boolean =>
  a.tree === b.tree && inputChecks.every((check) => check(a.input, b.input)) && isSameData(a.local, b.local);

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
  const isCacheable =
    cachesResults(kind) &&
    (isNull(prior) || (haveSameField("ssh", config, prior) && haveSameField("revision", prior, lastApplied)));
  if (!isCacheable) return decide();
  let own: PlannedValuesAndAction | undefined;
  const outcome = cache.get(getSettingsGroup(kind, config), key, () => {
    own = decide();
    return own;
  });
  if (own !== undefined) return own;
  const { decision, diagnostics } = outcome;
  const planned = decision.action === "none" ? prior : moveToInstance(kind, outcome.planned, key.input);
  return { planned, decision, diagnostics };
}

/** Checks whether two objects have equal values for an attribute or block that every kind has. */
export const haveSameField = (name: "ssh" | "revision", a: Value, b: Value): boolean =>
  valuesEqual(getFields(a)!.get(name)!, getFields(b)!.get(name)!);

/** Gives the planned object of another instance the login of this instance, and its revision if that stays the same. */
function moveToInstance({ schema }: Kind, planned: Value, { config, prior }: HeldPlanInput): Value {
  let fields = withEntry(
    getFields(planned)!,
    "ssh",
    withoutWriteOnly(schema.blocks.ssh!, getFields(config)!.get("ssh")!),
  );
  if (typeof fields.get("revision")!.data === "string")
    fields = withEntry(fields, "revision", getFields(prior)!.get("revision")!);
  return { type: planned.type, data: fields };
}

/** @module Adds the `description` of steps and handlers to a plan, and decides where it may stand for a script. */

import { type Configuration, readyMadeName } from "../../compiler/index.ts";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { kinds } from "../../resources/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { parseAddress } from "../../values/address.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries, isConfigurable, isObservable } from "../../values/schema/schema.ts";
import { valuesDiffer } from "./value-diff.ts";

/** The settings that can hold the script of a step or handler. */
export const scriptSettings = ["run", "script", "command"];

/** Returns the plan with the descriptions of its changing instances. They are not part of any resource. */
export const withDescriptions = (plan: Plan, root: Configuration): Plan => ({
  ...plan,
  changes: plan.changes.map((change) => {
    const description = change.decision.action === "none" ? undefined : findDescription(change, root);
    return description === undefined ? change : { ...change, description };
  }),
});

function findDescription(change: PlannedChange, root: Configuration): PlannedChange["description"] {
  let module: Configuration | undefined = root;
  let source: string | undefined;
  for (const { name } of parseAddress(change.address)?.modules ?? [])
    ({ source, configuration: module } = module?.modules.get(name) ?? {});
  const resource = module?.resources.find(({ type, name }) => type === change.type && name === change.name);
  const text = resource?.origin?.description;
  if (text === undefined) return undefined;
  // A step of a ready-made circuit has no description if it runs a script that the caller passes in.
  const isReviewed = (source !== undefined && readyMadeName(source) !== undefined) || isUnchanged(change);
  return { text, replacesScript: runsScript(change) && isReviewed };
}

const runsScript = ({ type, after }: PlannedChange): boolean =>
  !isObservable(kinds.get(type)!.schema) &&
  scriptSettings.some((name) => (getFields(after)?.get(name)?.data ?? null) !== null);

/** Checks whether a script was enabled before, with the same settings. Its environment or user can change its effect. */
function isUnchanged({ type, before, after, decision }: PlannedChange): boolean {
  const [old, now] = [getFields(before), getFields(after)];
  if (old === undefined || now === undefined || wasSkipped(old) || old.get("when")?.data === false)
    return false;
  const settings = attributeEntries(kinds.get(type)!.schema).flatMap(([name, attribute]) =>
    isConfigurable(attribute) && attribute.hostEffect !== false && name !== "triggers" ? [name] : [],
  );
  return (
    settings.every((name) => name === "when" || !valuesDiffer(old.get(name), now.get(name))) &&
    !decision.reasons.some(({ kind }) => kind === "config" || kind === "cannot_update")
  );
}

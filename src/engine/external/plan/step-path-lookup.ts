/**
 * @module Finds the step that a provider request belongs to, for the system log of its host. Requests do not include
 * the resource address, so they are matched with the plan by their attribute values.
 */
import { unmarkDeep } from "../../../values/marks.ts";
import { stepPath } from "../../../values/step-name.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import type { PlannedChange } from "../../plan.ts";
import { canBecome, groupKey, unknownHostKey } from "./sensitive-instances.ts";

/**
 * Returns the path of the step that a request applies, or undefined if the plan has no such change.
 * @param prior the existing object, or null for a creation
 */
export type StepPathLookup = (type: string, prior: Value, planned: Value) => string | undefined;

/** Creates the lookup for a plan. Each creation matches once, so identical steps get their names in plan order. */
export function createStepPathLookup(changes: readonly PlannedChange[]): StepPathLookup {
  const existing = new Map<string, string>();
  const creations = new Map<string, { readonly object: Value; readonly path: string }[]>();
  for (const change of changes) {
    const { type, decision, before, after } = change;
    if (decision.action === "none") continue;
    if (!isNull(before)) existing.set(`${type} ${valueKey(unmarkDeep(before).value)}`, stepPath(change));
    if (decision.action !== "create" && decision.action !== "replace") continue;
    const object = unmarkDeep(after).value;
    const key = groupKey(type, object);
    if (!creations.has(key)) creations.set(key, []);
    creations.get(key)!.push({ object, path: stepPath(change) });
  }
  return (type, prior, planned) => {
    if (!isNull(prior)) return existing.get(`${type} ${valueKey(prior)}`);
    for (const key of [groupKey(type, planned), unknownHostKey(type)]) {
      const candidates = creations.get(key) ?? [];
      const position = candidates.findIndex(({ object }) => canBecome(object, planned));
      if (position !== -1) return candidates.splice(position, 1)[0]!.path;
    }
    return undefined;
  };
}

/** @module Describes how a planned removal makes its host less secure, from the kind's `removal.weakens` hook. */
import { getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { withDefaults } from "../../resources/framework/hook-requests.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { kinds } from "../../resources/index.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { isNull, type Value } from "../../values/value.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { type PlannedObjectChange, removesObject } from "./object-removal.ts";

/** The objects that a plan certainly leaves on their hosts. They can uphold a protection that a removal would end. */
export class RemainingObjects {
  readonly #byTypeAndHost = new Map<string, Value[]>();

  constructor(changes: readonly PlannedObjectChange[] = []) {
    for (const change of changes) this.add(change);
  }

  add(change: PlannedObjectChange): void {
    const { type, after } = change;
    if (isNull(after) || isSkipped(after) || removesObject(change) !== "no") return;
    const endpoint = getEndpoint(getSshBlock(after));
    if (endpoint !== undefined) this.#byTypeAndHost.getOrInsert(`${type} ${endpoint}`, []).push(after);
  }

  /** Returns those of a resource type on the host of an object. */
  listBeside(type: string, object: Value): readonly Value[] {
    return this.#byTypeAndHost.get(`${type} ${getEndpoint(getSshBlock(object))}`) ?? [];
  }
}

/**
 * Returns one sentence for each protection that a change removes from its host. The result is empty for a replacement,
 * because the new object takes the place of the old one.
 *
 * @param remaining the rest of the plan, which a reviewed change does not need
 */
export function describeWeakening(
  change: PlannedObjectChange,
  remaining?: RemainingObjects,
): readonly string[] {
  const { type, decision } = change;
  if (decision.keeps !== undefined || decision.removesNothing || decision.action === "replace") return [];
  if (decision.weakens !== undefined) return decision.weakens;
  const kind = kinds.get(type);
  if (kind?.role !== "step" || kind.removal?.weakens === undefined || removesObject(change) !== "yes")
    return [];
  const before = unmarkDeep(change.before).value;
  const prior = plainObject(before);
  if (isDeclaredAbsent(prior)) return [];
  const listRemaining = () =>
    remaining?.listBeside(type, before).map((one) => withDefaults(kind, plainObject(one))) ?? [];
  return kind.removal.weakens({ prior: withDefaults(kind, prior), listRemaining });
}

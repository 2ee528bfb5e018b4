/**
 * @module Records which steps OpenTofu or Terraform has applied with a false `when` condition. Requests do not include
 * the resource address, so they are matched with the plan by their attribute values.
 */

import { getFields } from "../../../revision/proposed-new-state.ts";
import { hasUnknownCondition, wasSkipped } from "../../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import type { Value } from "../../../values/value.ts";
import type { PlannedChange } from "../../plan.ts";
import { canBecome, groupKey } from "../plan/sensitive-instances.ts";

export class ConditionOutcomes {
  readonly #applied = new Map<string, Value[]>();

  /** Records the final planned object of an apply request, if it has a condition. */
  record(type: string, planned: Value): void {
    if (typeof getFields(planned)?.get("when")?.data !== "boolean") return;
    const key = groupKey(type, planned);
    if (!this.#applied.has(key)) this.#applied.set(key, []);
    this.#applied.get(key)!.push(planned);
  }

  /** Checks whether an unknown condition has turned out to be false, for all indistinguishable steps applied so far. */
  hasTurnedFalse({ type, after }: PlannedChange): boolean {
    if (!hasUnknownCondition(after)) return false;
    const { value } = unmarkDeep(after);
    const matches = (this.#applied.get(groupKey(type, value)) ?? []).filter((one) => canBecome(value, one));
    return matches.length > 0 && matches.every((one) => wasSkipped(getFields(one)));
  }
}

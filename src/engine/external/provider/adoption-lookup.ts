/**
 * @module Passes the decisions of `-adopt` to the provider under OpenTofu or Terraform. Requests do not include the
 * resource address, so they are matched with the plan by their attribute values.
 */

import type { ApplyRequest, ApplyResponse, Provider } from "../../../core/index.ts";
import { isAdoptedRevision } from "../../../revision/adopted-revision.ts";
import { confirmOutcome } from "../../../revision/adoption-decision.ts";
import { groupBy } from "../../../values/group-by.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { setPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { isNull, unknownValue, type Value } from "../../../values/value.ts";
import { getRevision } from "../../plan/idle-revisions.ts";
import type { PlannedChange } from "../../plan.ts";
import { canBecome, groupKey } from "../plan/sensitive-instances.ts";

interface PlannedCreation {
  readonly change: PlannedChange;
  readonly object: Value;
}

/** Returns the planned object to match requests with. The triggers of a shared handler grow with each host batch. */
function toPattern({ after, isShared }: PlannedChange): Value {
  const { value } = unmarkDeep(after);
  return isShared ? setPath(value, at("triggers"), ({ type }) => unknownValue(type)) : value;
}

export class AdoptionLookup {
  /** Whether the run has the option `-adopt`. */
  isEnabled = false;
  #creations: ReadonlyMap<string, readonly PlannedCreation[]> = new Map();
  /** Whether the latest apply of each instance has left its host unchanged. */
  readonly #isAdopted = new Map<string, boolean>();

  /** Sets the changes of the approved plan. */
  register(changes: readonly PlannedChange[]): void {
    this.#creations = groupBy(
      changes
        .filter(({ decision: { action } }) => action === "create" || action === "replace")
        .map((change) => ({ change, object: toPattern(change) })),
      ({ change, object }) => groupKey(change.type, object),
    );
  }

  /** Checks whether the latest apply of an instance has run or changed something, although the plan did not expect it. */
  hasRun(address: string): boolean {
    return this.#isAdopted.get(address) === false;
  }

  /** Applies an instance, with its decision added to the request. */
  async apply(provider: Provider, request: ApplyRequest): Promise<ApplyResponse> {
    const { type, prior, planned } = request;
    if (this.#creations.size === 0 || !isNull(prior)) return provider.applyResource(request);
    const matches = (this.#creations.get(groupKey(type, planned)) ?? [])
      .filter(({ object }) => canBecome(object, planned))
      .map(({ change }) => change);
    const response = await provider.applyResource({ ...request, adoption: this.#selectOutcome(matches) });
    const isAdopted = isAdoptedRevision(getRevision(response.state)?.data);
    // Indistinguishable steps are unchanged only if all of them are.
    for (const { address, role } of matches)
      this.#isAdopted.set(address, isAdopted && (role === "handler" || !this.hasRun(address)));
    return response;
  }

  /**
   * Selects the outcome for instances that are indistinguishable. The provider checks the triggers of a handler itself.
   * Steps are recorded only if all of them are, so that none of them is skipped by mistake.
   */
  #selectOutcome(matches: readonly PlannedChange[]): ApplyRequest["adoption"] {
    const isHandler = matches[0]?.role === "handler";
    const wasAdopted = (address: string) => this.#isAdopted.get(address) === true;
    const outcomes = new Set(
      matches.map(({ decision }) => confirmOutcome(decision.adoption, isHandler, wasAdopted)),
    );
    if (isHandler && outcomes.has("recorded")) return "recorded";
    if (outcomes.size <= 1) return [...outcomes][0];
    return outcomes.has(undefined) || outcomes.has("runs") ? undefined : "unchanged";
  }
}

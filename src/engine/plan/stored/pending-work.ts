/** @module Finds the stored instances whose work an earlier apply has left unfinished, for the `drift` command. */

import { decodePrivate, isLiveReadType } from "../../../core/index.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { listRevisions } from "../../../revision/handlers/triggers.ts";
import type { Reason } from "../../../revision/plan-decision.ts";
import { isRevision } from "../../../revision/revision.ts";
import { wasSkipped } from "../../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../../values/nested-values.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import type { UnfinishedChanges } from "../../state/unfinished-changes.ts";
import { getRevision } from "../idle-revisions.ts";
import type { ConfiguredInstance } from "./configured-instances.ts";
import type { RefreshedInstance, RefreshedInstances } from "./refresh.ts";

/**
 * Adds the reason `last_apply_failed` to each instance whose change started and did not succeed, and `pending` to each
 * one that another step has triggered since its last run.
 *
 * @param plan a refresh-only plan of `refreshed`
 * @param begun the unfinished changes in the journal, if there is one
 */
export function withPendingReasons(
  plan: Plan,
  configured: ReadonlyMap<string, ConfiguredInstance>,
  refreshed: RefreshedInstances,
  begun: UnfinishedChanges | undefined,
): Plan {
  const stored = [...refreshed.values()].flatMap((instances) => [...instances.values()]);
  const unfinished = new Set(
    stored.filter((one) => isUnfinished(one, begun)).map(({ subject }) => subject.address),
  );
  const revisions = new Set(stored.map(({ before }) => getRevision(before)?.data));
  function findReason(change: PlannedChange): Reason | undefined {
    if (isLiveReadType(change.type)) return undefined;
    if (unfinished.has(change.address)) return { kind: "last_apply_failed" };
    const instance = configured.get(change.address);
    return instance && isTriggered(change, instance, revisions) ? { kind: "pending" } : undefined;
  }
  const changes = plan.changes.map((change) => {
    const [{ decision }, reason] = [change, findReason(change)];
    return reason ? { ...change, decision: { ...decision, reasons: [...decision.reasons, reason] } } : change;
  });
  return { ...plan, changes };
}

const isUnfinished = (instance: RefreshedInstance, begun: UnfinishedChanges | undefined): boolean =>
  instance.stored.tainted ||
  begun?.isUpdating(instance.resource, instance.key) === true ||
  (!instance.isRestored && decodePrivate(instance.type.schema, instance.private).unsettled === true);

/**
 * Checks whether the stored triggers of an instance lack the current revision of a step. A handler is also triggered if
 * one of its steps has been removed from the state.
 */
function isTriggered(
  { before, role }: PlannedChange,
  { resource: { resource, lifecycle }, evaluateSetting }: ConfiguredInstance,
  revisions: ReadonlySet<unknown>,
): boolean {
  const stored = getFields(before)?.get("triggers");
  if (stored === undefined || resource.origin?.maintenance !== undefined) return false;
  const { ignoreChanges } = lifecycle;
  if (ignoreChanges === "all" || ignoreChanges.map(getRootName).includes("triggers")) return false;
  const triggers = evaluateSetting("triggers");
  if (triggers === undefined) return false;
  const [seen, current] = [new Set(listRevisions(stored)), new Set(listRevisions(triggers))];
  // Other triggers change with the configuration, which a drift check does not compare.
  if ([...current].some((one) => isRevision(one) && !seen.has(one)))
    return evaluateSetting("when")?.data !== false;
  return (
    role === "handler" &&
    isWhollyKnown(triggers) &&
    [...seen].some((one) => !current.has(one) && !revisions.has(one)) &&
    !wasSkipped(getFields(before)) &&
    evaluateSetting("suppressed")?.data !== true
  );
}

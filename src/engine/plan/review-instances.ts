/** @module Passes the plan of the embedded engine to `reviewPlan`, and applies the verdicts. */
import {
  type Change,
  findHiddenSteps,
  mergeRealNames,
  reviewPlan,
  type Verdict,
  withDeliveredFiles,
} from "../../core/index.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { nullValue } from "../../values/value.ts";
import { getCircuitRank } from "../evaluate/circuit-order.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { compareKeys } from "../state/write-state.ts";
import { blameHost } from "./failed-hosts.ts";
import { withFirstDrains } from "./first-drains.ts";
import { withInstanceLocation } from "./instance-diagnostics.ts";
import { withoutLateDrains } from "./late-drains.ts";
import { markIdleHandlers } from "./mark-idle-handlers.ts";
import { withMovedNotifications } from "./moves/moved-notifications.ts";
import { explainCircuitOrder } from "./objects/explain-circuit-order.ts";
import { describeRetentions } from "./objects/retained-object-warnings.ts";
import { findUnselectedObjects } from "./objects/untargeted-step-objects.ts";
import { objectName, type PlannedInstance } from "./planned-instance.ts";
import type { PlannerWorkingState } from "./planning-state.ts";
import { checkUnselectedBelowMounts } from "./stored/object-users.ts";

/**
 * Reviews a plan and reports its problems.
 *
 * @param planned the deletions, followed by the other instances in dependency order
 * @param neighbours the instances of other shards that may manage the same objects
 * @returns the same instances with their final decisions, and the verdicts by {@link objectName}
 */
export async function reviewInstances(
  planning: PlannerWorkingState,
  planned: readonly PlannedInstance[],
  neighbours: readonly PlannedInstance[],
  problems: DiagnosticCollector,
): Promise<{
  readonly instances: readonly PlannedInstance[];
  readonly verdicts: ReadonlyMap<string, Verdict>;
}> {
  const own = await withDeliveredFiles(
    planned.map((one) => toChange(one, planning)),
    planning.provider,
  );
  const foreign = neighbours.map((one): Change => ({ ...toChange(one, planning), outside: "foreign" }));
  const changes = foreign.length === 0 ? own : sortAsConfigured([...own, ...foreign], planning);
  const review = reviewPlan(changes.concat(findUnselectedObjects(planning, own)), "complete");
  problems.reportAll([...review.conflicts, ...review.hazards]);
  const verdicts = new Map<string, Verdict>();
  const decided = planned.map((instance, i) => {
    const verdict = review.verdicts.get(own[i]!);
    if (verdict === undefined) return instance;
    verdicts.set(objectName(instance), verdict);
    if (verdict.errors !== undefined) reportFailure(instance, verdict.errors, planned, planning, problems);
    return { ...instance, decision: verdict.decision };
  });
  // Each deletion was checked before it was known that another instance keeps its object.
  problems.withdrawWarnings(
    ({ code, address = "" }) => code === "user-in-use" && verdicts.get(address)?.retention !== undefined,
  );
  const getSuccessor = (instance: PlannedInstance) => {
    const verdict = verdicts.get(objectName(instance));
    return verdict?.retainedBy;
  };
  const notifiers = planning.shard?.importNotifiers(decided.filter((one) => !isDeletion(one)));
  const notified = withMovedNotifications(decided, planning.moves, getSuccessor);
  const marked = markIdleHandlers(withoutLateDrains(notified), getSuccessor, notifiers);
  const instances = withFirstDrains(marked, planning.loaded);
  const final = instances.map(({ decision }, i) =>
    decision === own[i]!.decision ? own[i]! : { ...own[i]!, decision },
  );
  problems.reportAll(checkUnselectedBelowMounts(planning, final));
  problems.reportAll(findHiddenSteps(final));
  problems.reportAll(describeRetentions(review, final, foreign));
  return { instances, verdicts };
}

function toChange(instance: PlannedInstance, planning: PlannerWorkingState): Change {
  const { existing, loaded, planned } = instance;
  const origin = loaded?.resource.origin;
  const isExpectedToFail = (origin?.retries ?? origin?.ignoreErrors) !== undefined;
  return {
    type: instance.type.name,
    decision: instance.decision,
    before: existing?.object ?? nullValue(planned.type),
    after: planned,
    marks: instance.marks,
    priorMarks: existing?.marks,
    subject: instance.subject,
    resource: instance.resource,
    predecessors: loaded?.allPredecessors,
    references: loaded?.references,
    circuitRank: getCircuitRank(planning.loaded.circuitOrder.ranks, instance.subject),
    range: loaded?.resource.range,
    mayContradict: planning.loaded.configuration.procedure !== undefined,
    realNames: mergeRealNames(existing?.realNames, instance.realNames),
    priorRealNames: existing?.realNames,
    priorPrivate: instance.priorPrivate,
    wanted: instance.wanted,
    currentFiles: instance.currentFiles,
    addSecrets: instance.addSecrets,
    deferredErrors: isExpectedToFail ? undefined : instance.deferredErrors,
    removalErrors: isExpectedToFail ? undefined : instance.removalErrors,
  };
}

const isDeletion = ({ decision }: Pick<Change, "decision">): boolean => decision.action === "delete";

/** Gives the instances of several shards a common order, so that all of them report a conflict in the same words. */
function sortAsConfigured(changes: readonly Change[], { loaded }: PlannerWorkingState): readonly Change[] {
  const positions = new Map([...loaded.resources.keys()].map((address, i) => [address, i]));
  const locate = ({ resource }: Change) => positions.get(resource) ?? positions.size;
  const staying = changes
    .filter((one) => !isDeletion(one))
    .sort((a, b) => locate(a) - locate(b) || compareKeys(a.subject.address, b.subject.address));
  return [...changes.filter(isDeletion), ...staying];
}

function reportFailure(
  instance: PlannedInstance,
  errors: readonly Diagnostic[],
  planned: readonly PlannedInstance[],
  planning: PlannerWorkingState,
  problems: DiagnosticCollector,
): void {
  const { subject, loaded, config, marks } = instance;
  blameHost(problems, subject, errors);
  for (const error of explainCircuitOrder(
    instance,
    withoutSecrets(errors, config, marks),
    planned,
    planning.loaded,
  ))
    problems.escalate(withInstanceLocation(subject, loaded?.resource, error));
}

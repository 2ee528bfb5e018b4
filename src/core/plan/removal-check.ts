/**
 * @module Checks a planned destroy against the host, so that the plan can show anything else that would be removed,
 * such as dependent packages.
 */

import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { listDirectories } from "../../model/created-keys.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { mergeValues, toObjectRequest, withDefaults } from "../../resources/framework/hook-requests.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import type { Ownership } from "../../resources/framework/ownership.ts";
import { asDiagnostic, downgradePersistentErrors } from "../../resources/framework/setting-diagnostics.ts";
import { isDeclaredAbsent } from "../../resources/framework/settings.ts";
import { buildDeleteOperations, checkStep, hasPlanCheck } from "../../resources/framework/step-lifecycle.ts";
import { diffStepFiles } from "../../resources/framework/text/file-edit.ts";
import { decideRemoval, type RemovalFacts } from "../../revision/decide-removal.ts";
import { type Decision, recreatesObject } from "../../revision/plan-decision.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { getPlannedRemovals, withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { forecastRemoval } from "../forecast/forecast-removal.ts";
import { mayBeRolledBack } from "../guards/abandoned-change.ts";
import { withPermissionAdvice } from "../hosts/host-diagnostics.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { getRemovalEvidence } from "../objects/object-removal.ts";
import { type RemovalRequest, readRemovalFacts } from "../objects/removal-facts.ts";
import { releaseClaimedFile } from "../ownership/claiming-package.ts";
import { changesId } from "../ownership/declared-objects.ts";
import { getRemovalOwnership, getStoredOwnership } from "../ownership/get-ownership.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { PlanRequest } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import type { FactReader } from "../read/fact-reader.ts";
import { attributeToRestore } from "../restore/index.ts";
import { type FileRevocation, findRecordedGrants, prepareRevocation } from "../revocation/file-revocation.ts";
import { listGrantFiles } from "../revocation/grant-files.ts";
import { asReleased, decodePrivate, lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withRecoveredSecrets } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { describeKeptAccess, describeRemoval } from "./describe-removal.ts";
import {
  checkRelatedObject,
  checkRelatedToStep,
  emptyCheckResult,
  getRunContext,
  getSideEffects,
  type PlanCheckResult,
} from "./plan-check-result.ts";

type RemovalPlanRequest = Pick<PlanRequest, "prior" | "priorPrivate" | "login" | "forgets" | "mayFollow">;

/**
 * Runs the plan checks for an object that will be deleted. Connection and login failures are ignored, because the
 * refresh has already reported them.
 */
export async function checkRemoval(
  plain: ProviderContext,
  kind: Kind,
  { prior, priorPrivate, login, forgets, mayFollow = false }: RemovalPlanRequest,
  decision: Decision,
  planned: Value,
): Promise<PlanCheckResult> {
  if (kind.role === "action") return emptyCheckResult;
  if (forgets || isNull(prior) || wasSkipped(getFields(prior)) || !endsManagement(decision, planned))
    return emptyCheckResult;
  const context = withOneRemovalRead(plain, kind);
  const stored = plainObject(prior);
  const data = decodePrivate(kind.schema, priorPrivate);
  const evidence = getRemovalEvidence(kind, stored, data, planned);
  const { outcome, reason } = decideRemoval(evidence);
  if (reason === "no_object") return emptyCheckResult;
  const isKept = outcome === "keep";
  const staysByDefault = reason === "default" || reason === "account";
  const mayLeaveAccess =
    staysByDefault && kind.removal?.leavesAccess !== undefined && !isDeclaredAbsent(stored);
  if (isKept && !mayLeaveAccess && !editsDeliveredFile(context, kind, prior, "restoring"))
    return emptyCheckResult;
  // Removing a step that keeps an object absent does not bring the object back.
  const unread = { ...emptyCheckResult, needsNoOperation: isDeclaredAbsent(stored) && !kind.program };
  try {
    const session = getSession(context, login ?? getSshBlock(prior));
    if (context.machines.hasFailed(session)) return unread;
    // Without a refresh, no other query identifies the machine for `Decision.machine`.
    void context.machines.getId(session);
    // A live condition (L3) keeps the access that the kind would revoke.
    const actual = isKept && evidence.declaresAccess ? asReleased(data) : data;
    const leavesAccess = mayLeaveAccess
      ? await describeKeptAccess(context, kind, session, stored, actual)
      : [];
    if (mayLeaveAccess && isKept) return { diagnostics: [], leavesAccess };
    const look = kind.removal?.checkLeftovers?.({ prior: withDefaults(kind, stored) });
    const [checkResult, left, edits, forecast, removalNotes, facts] = await Promise.all([
      checkAbsentState(context, kind, session, {
        instance: prior,
        stored,
        ownership: getPlannedOwnership({ context, session, kind }, prior, data),
        data,
        mayFollow,
      }),
      look === undefined ? [] : checkRelatedObject(context, session, look),
      diffRemoval(context, kind, session, prior, data),
      forecastRemoval(context, kind, session, prior, data),
      describeRemoval(context, kind, session, { prior, priorPrivate }, data).then((lines) =>
        attributeToRestore({ context, session, kind }, prior, lines),
      ),
      readRemovalFacts({ context, session, kind }, toRemovalRequest(decision, prior, planned), data),
    ]);
    const informed = decideRemoval({
      ...evidence,
      facts: { ...facts, needsNoOperation: forecast?.needsNoOperation },
    });
    if (informed.outcome === "keep" && !isKept) {
      const notes = describeKeptFile(informed.reason, facts);
      return { diagnostics: [], keeps: informed.reason, leavesAccess, removalNotes: notes };
    }
    const scope = { context, session, kind };
    const revocation = await prepareRevocation(
      scope,
      { prior, data, evidence: { ...evidence, facts } },
      "plan_removal",
    );
    if (revocation !== undefined) return describeRevocation(revocation, removalNotes);
    const mayRemoveDirectories = listDirectories(data.created).length > 0;
    // The apply first rolls back a removal that a killed run has not confirmed, and then repeats it.
    const isRepeated =
      (forecast ?? edits).needsNoOperation &&
      !unread.needsNoOperation &&
      (await mayBeRolledBack({ context, session, kind }, stored));
    const hasRemainingWork = (edits.needsNoOperation && mayRemoveDirectories) || isRepeated;
    return {
      ...unread,
      ...checkResult,
      ...edits,
      ...forecast,
      ...(hasRemainingWork && { needsNoOperation: false }),
      removalNotes,
      leavesAccess,
      diagnostics: [...checkResult.diagnostics, ...left],
    };
  } catch (error) {
    if (error instanceof HostError || error instanceof InstanceFailure) return emptyCheckResult;
    throw error;
  }
}

const toRemovalRequest = (decision: Decision, prior: Value, planned: Value): RemovalRequest => ({
  prior,
  isRecreated: recreatesObject(decision),
  isReplacedInPlace: decision.action === "replace" && !changesId({ before: prior, after: planned }),
});

/** Returns the ownership for the checks of a removal, which must not report the loss of a grant that another step declares. */
function getPlannedOwnership(scope: StepScope, prior: Value, data: PrivateData): Ownership {
  const realNames = scope.context.names.of(getRoute(scope.session));
  const files = listGrantFiles(scope.kind, plainObject(lastApplied(prior, data)), { realNames });
  return getRemovalOwnership(scope, { prior, data, kept: findRecordedGrants(scope, prior, files) });
}

const describeKeptFile = (reason: Decision["keeps"], facts: RemovalFacts): readonly string[] =>
  reason === "packaged" ? [`belongs to the package ${facts.package}`] : [];

/** Returns the result for a removal that edits its files. The other findings describe a deletion that does not happen. */
function describeRevocation(revocation: FileRevocation, deletionNotes: readonly string[]): PlanCheckResult {
  const { operations, alsoDeletes, isWaiting, notes, warnings } = revocation;
  return {
    diagnostics: warnings,
    removalNotes: alsoDeletes ? [...notes, ...deletionNotes] : notes,
    removalErrors: operations.filter((one) => one.do === "refuse").map(asDiagnostic),
    needsNoOperation: operations.length === 0 && !alsoDeletes && !isWaiting,
    ...(!alsoDeletes && !isWaiting && { revokes: "grants" }),
  };
}

/** Returns a context in which the checks of one removal share their read, whose follow-up query can be slow. */
function withOneRemovalRead(context: ProviderContext, own: object): ProviderContext {
  let shared: Promise<ReadResult<unknown>> | undefined;
  const read: FactReader["read"] = (session, kind, object, look, writes) => {
    if (look !== "plan_removal" || kind !== own)
      return context.facts.read(session, kind, object, look, writes);
    shared ??= context.facts.read(session, kind, object, look);
    return shared as Promise<never>;
  };
  return { ...context, facts: { read } };
}

/** Returns the lines that removing the object changes in the files that its step edits. */
async function diffRemoval(
  context: ProviderContext,
  kind: StepKind,
  session: ReadOnlySession,
  prior: Value,
  data: PrivateData,
): Promise<Pick<PlanCheckResult, "fileDiffs" | "needsNoOperation" | "facts">> {
  if (kind.plan?.editedFiles === undefined) return {};
  const [found, owned] = await Promise.all([
    context.facts.read(session, kind, plainObject(prior), "plan_check"),
    releaseClaimedFile(context, session, kind, plainObject(prior), data),
  ]);
  if (found.state !== "present") return {};
  const stored = withExplicitSettingsOnly(kind, plainObject(lastApplied(prior, data)), data);
  const applied = await withRecoveredSecrets(context.hashes, kind, stored, found.facts, data);
  let needsNoOperation = false;
  const fileDiffs = diffStepFiles(kind, {
    facts: found.facts,
    object: applied,
    getOperations: (known) => {
      const operations = buildDeleteOperations(kind, {
        prior: known,
        found,
        ownership: getStoredOwnership(owned),
      });
      needsNoOperation = operations.length === 0;
      return operations;
    },
  });
  return {
    fileDiffs: fileDiffs.map((diff) => ({ ...diff, isRemoval: true })),
    needsNoOperation,
    facts: found.facts,
  };
}

interface StoredObjectRemoval {
  readonly instance: Value;
  readonly stored: PlainObject;
  readonly ownership: Ownership;
  readonly data: PrivateData;
  readonly mayFollow: boolean;
}

async function checkAbsentState(
  context: ProviderContext,
  kind: StepKind,
  session: ReadOnlySession,
  { instance, stored, ownership, data, mayFollow }: StoredObjectRemoval,
): Promise<PlanCheckResult> {
  if (kind.removal?.asSettings === undefined) return emptyCheckResult;
  const gone = mergeValues(
    kind,
    stored,
    kind.removal.asSettings({ prior: withDefaults(kind, stored), ownership }),
  );
  context.plannedChanges
    .on(getRoute(session))
    .changes.addClaims(
      () => kind.occupies.claims?.({ ...toObjectRequest(kind, gone), realNames: undefined }) ?? [],
    );
  if (!hasPlanCheck(kind)) return emptyCheckResult;
  const found = await context.facts.read(session, kind, gone, "plan_check");
  const removals = getPlannedRemovals({ context, session, kind });
  const prior = withExplicitSettingsOnly(kind, stored, data);
  const findSuccessors = () =>
    found.state === "present"
      ? kind.removal?.findSuccessors?.(found.facts, getRunContext(context, session))
      : undefined;
  // An external engine may plan the successor after the removal.
  if (findSuccessors()?.length === 0) await context.walk.otherPlans?.wait(instance);
  const checked = checkStep(kind, {
    object: gone,
    found,
    context: {
      prior,
      removals,
      hasOtherChanges: mayFollow,
      ...getRunContext(context, session),
    },
  });
  const related = await checkRelatedToStep({ context, session, kind }, gone, found);
  return {
    diagnostics: downgradePersistentErrors(
      [...checked, ...related].map((one) => withPermissionAdvice(session.login, one)),
      mayFollow,
    ),
    ...getSideEffects(kind, found, gone, removals),
    successors: findSuccessors(),
  };
}

/**
 * Checks whether a decision removes the stored object, through a delete, a replacement or a `when` that becomes false.
 */
export const endsManagement = ({ action }: Decision, planned: Value): boolean =>
  action === "delete" || action === "replace" || (action === "update" && wasSkipped(getFields(planned)));

/** @module Builds the response to a plan request from the decision and the results of the plan checks. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { toConfigRequest, toObjectRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import {
  type FileDiff,
  hideFileDiff,
  hideWriteOnlyDiff,
  isContentAttribute,
} from "../../revision/file-diff.ts";
import { isUpToDate } from "../../revision/forecast.ts";
import { type Decision, describeKeptFiles, unrestorableNote } from "../../revision/plan-decision.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { withAdvisorySettings } from "../apply/resource-hook-inputs.ts";
import { withCover } from "../covers/pending-cover.ts";
import { checkGuardedPlan } from "../guards/check-guarded-plan.ts";
import { leavesHostUnchanged } from "../guards/kind-safeguards.ts";
import { findReasonNotToRun, isBeforeAction, planBeforeActionDeletion } from "../handlers/before-action.ts";
import { isReplacedForTriggers } from "../handlers/unchanged-triggers.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { isIsolated } from "../objects/is-isolated.ts";
import { lacksInheritedValue } from "../objects/object-peers.ts";
import { decideStoredRemoval } from "../objects/object-removal.ts";
import { planInheritedDirectories } from "../ownership/created-directories.ts";
import { getOwnerRevision } from "../ownership/host-owners.ts";
import { withPlanFinding } from "../preflight/plan-finding.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { visibleSideEffects } from "../read/untrusted-reads.ts";
import {
  describeReturnedFiles,
  findRestoredMarker,
  getRestoreName,
  hasMigrationRecord,
  isRestoreRequested,
  listRestoringHandlers,
  type RestoringHandler,
  recordHandler,
} from "../restore/index.ts";
import {
  decodePlanned,
  encodePlanned,
  privateDataForCreate,
  privateDataForDelete,
  updatePlanned,
} from "../stored/planned-private-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm, withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { emptyCheckResult, type PlanCheckResult } from "./plan-check-result.ts";
import { reviewDrift } from "./review-drift.ts";

/** An instance whose action has been decided. */
interface DecidedInstance {
  /** The decoded private data of the prior object. */
  readonly data: PrivateData;
  readonly outcome: PlannedValuesAndAction;
  /** Whether the step that delivers a file undoes the edit of this instance. */
  readonly isUndone: boolean;
  /** The context whose reads hide the later edits of the files that the instance delivers. */
  readonly concealed: ProviderContext;
}

/** The results of checking the planned object and the removal of the prior object. */
interface CheckResults {
  readonly checkResult: PlanCheckResult;
  readonly removalResult: PlanCheckResult | undefined;
  /** The errors from obtaining the credentials for the removal. */
  readonly removalErrors: readonly Diagnostic[];
}

/** Returns the notes on the restore of a handler that stem from earlier applies. */
async function describeInheritedFiles(
  context: ProviderContext,
  handler: RestoringHandler,
): Promise<string[]> {
  // The refresh has already reported a host that cannot be read.
  const notes = [...(await describeReturnedFiles(context, handler).catch(() => []))];
  // An external engine plans a handler again during the apply, after the commands that its plan has already reported.
  const followsEarlierMigration =
    !handler.progress.hasMigrationRecord && hasMigrationRecord(context, handler);
  if (followsEarlierMigration && !isRestoreRequested([handler]))
    notes.push(describeKeptFiles("a command of an earlier apply"));
  return notes;
}

/** Runs the checks of the guards, and combines the decision with the results of all checks. */
export async function buildPlanResponse(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  { data, outcome, isUndone, concealed }: DecidedInstance,
  { checkResult, removalResult, removalErrors }: CheckResults,
): Promise<PlanResponse> {
  const { planned, decision, diagnostics } = reviewDrift(request.prior, outcome, checkResult);
  // The current content of a file that an earlier step delivers again does not affect the edit.
  const checked = editsDeliveredFile(context, kind, planned, "pending")
    ? checkResult.diagnostics.filter(({ severity }) => severity !== "error")
    : checkResult.diagnostics;
  const reported = [...diagnostics, ...checked, ...removalErrors, ...(removalResult?.diagnostics ?? [])];
  const guarded = await checkGuardedPlan(concealed, kind, request, data, outcome, reported);
  const notifiesRestore = notifiesRestoringHandlers(kind, planned);
  const session = notifiesRestore ? findSession(context, getSshBlock(planned)) : undefined;
  const handler =
    decision.action === "none" ? undefined : recordHandler(context, kind, { ...request, planned });
  const besides = handler ? await describeInheritedFiles(context, handler) : [];
  besides.push(...(removalResult?.removalNotes ?? []));
  const results = [removalResult, checkResult, ...guarded];
  besides.push(...results.flatMap((one) => visibleSideEffects(one?.besides)));
  if (checkResult.found === "different" && lacksInheritedValue(kind.schema, planned))
    besides.push("may already be up to date, which only the apply can determine");
  const isUnrestorable = notifiesRestore && listRestoringHandlers(planned)!.length === 0;
  if (isUnrestorable && !isUpToDate(checkResult)) besides.push(unrestorableNote);
  const fileDiffs = getVisibleFileDiffs(kind, request, planned, [removalResult, checkResult]);
  const decidedPrivate =
    decision.action === "delete" && isBeforeAction(request.prior)
      ? planBeforeActionDeletion(context, request)
      : withCover(kind, plannedPrivate(context, kind, request, outcome, checkResult), decision);
  const ownPrivate = await withPlanFinding(context, kind, request, checkResult, decidedPrivate);
  const deletesData = applyDeletesData(kind, request.config, outcome, checkResult);
  const isIsolatedChange = decision.action !== "none" && isIsolated(context, kind, { ...request, planned });
  const isRestored =
    session !== undefined &&
    kind.role === "step" &&
    findRestoredMarker({ context, session, kind }, planned) !== undefined;
  return {
    planned: checkResult.planned ?? planned,
    decision: {
      ...decision,
      ...getObjectFindings(checkResult, fileDiffs),
      ...(besides.length === 0 ? {} : { besides }),
      ...getChangeFindings(checkResult),
      ...(isUndone ? {} : getKeepDecision(context, kind, request, data, decision)),
      ...(removalResult && getRemovalFindings(removalResult, isUndone)),
      ...(deletesData && { deletesData }),
      ...(isIsolatedChange && { isIsolated: true }),
      ...(isRestored && { isRestored }),
    },
    diagnostics: [...reported, ...guarded.flatMap((one) => one.diagnostics)],
    requiresReplace: decision.requiresReplace,
    private: withShownSideEffects(
      kind,
      decision.action === "create"
        ? planInheritedDirectories(context, kind, planned, ownPrivate)
        : ownPrivate,
      decision.action === "delete" ? removalResult : checkResult,
    ),
    ...getCurrentFiles(kind, [request.prior, removalResult?.facts], [planned, checkResult.facts]),
    ...getSecretAdder(kind, planned, request.config),
    ...(checkResult.deferredErrors?.length ? { deferredErrors: checkResult.deferredErrors } : {}),
    ...(removalResult?.removalErrors?.length ? { removalErrors: removalResult.removalErrors } : {}),
    ...(checkResult.unseen ? { unseen: true } : {}),
    ...(checkResult.realNames === undefined ? {} : { realNames: checkResult.realNames }),
  };
}

/** Checks whether a step changes its host, and notifies handlers that restore files after a failure. */
function notifiesRestoringHandlers(kind: Kind, planned: Value): boolean {
  if (listRestoringHandlers(planned) === undefined || leavesHostUnchanged(kind.type)) return false;
  const keepsRevision = typeof getOwnerRevision(planned) === "string";
  return !keepsRevision && !wasSkipped(getFields(planned));
}

/** Returns the fields of a decision that describe the object that the plan found on the host. */
function getObjectFindings(checkResult: PlanCheckResult, fileDiffs: readonly FileDiff[]) {
  // Hide existing contents with `-untrusted`. Otherwise, a malicious configuration could target /etc/shadow and read
  // it from the diff.
  const { existing, contents } = isCheckoutUntrusted() ? emptyCheckResult : checkResult;
  return {
    ...(checkResult.found === undefined ? {} : { found: checkResult.found }),
    ...(checkResult.isStock && { isStock: checkResult.isStock }),
    ...(existing === undefined ? {} : { existing }),
    ...(contents === undefined ? {} : { contents }),
    ...(fileDiffs.length === 0 ? {} : { fileDiffs }),
    ...(checkResult.removing === undefined ? {} : { removing: checkResult.removing }),
  };
}

/** Returns the fields of a decision that describe the effects of the change. */
const getChangeFindings = ({ besides, reach, covers, forecast }: PlanCheckResult) => ({
  ...(besides?.keepsVersions && { keepsVersions: true as const }),
  ...(reach && { reach }),
  ...(covers?.length && { covers }),
  ...(forecast && { forecast }),
});

/** Returns the fields of a decision that describe the removal of the prior object. */
const getRemovalFindings = (
  { keeps, revokes, leavesAccess, needsNoOperation, besides }: PlanCheckResult,
  isUndone: boolean,
) => ({
  ...(keeps && { keeps }),
  ...(revokes && { revokes }),
  ...(leavesAccess?.length && { leavesAccess }),
  ...(needsNoOperation && !isUndone && { removesNothing: true as const }),
  ...(besides?.obstacles && { removalObstacles: besides.obstacles }),
});

/** Returns the function that adds the write-only values to an object, if the instance has a secret form. */
export const getSecretAdder = (
  kind: Kind,
  planned: Value,
  config: Value,
): Pick<PlanResponse, "addSecrets"> =>
  hasSecretForm(kind, planned) ? { addSecrets: (object) => withWriteOnly(kind.schema, object, config) } : {};

/**
 * Returns the file diffs that the plan may store. With `-untrusted` there are none, because even the number of changed
 * lines reveals something about a file.
 */
function getVisibleFileDiffs(
  kind: Kind,
  { prior, sensitivePaths = [] }: PlanRequest,
  planned: Value,
  results: readonly (PlanCheckResult | undefined)[],
): readonly FileDiff[] {
  if (isCheckoutUntrusted()) return [];
  const diffs = results.flatMap((result) => result?.fileDiffs ?? []);
  if (hasSecretForm(kind, prior) || hasSecretForm(kind, planned)) return diffs.map(hideWriteOnlyDiff);
  const hasSecret = sensitivePaths.some(
    ([first]) =>
      first === undefined || ("attribute" in first && isContentAttribute(kind.schema, first.attribute)),
  );
  return hasSecret ? diffs.map((diff) => hideFileDiff(diff, "sensitive")) : diffs;
}

/**
 * Returns the reason why an object stays on its host when its instance is deleted, replaced or skipped, or else
 * the access that the removal revokes. The result is empty if there is neither.
 */
function getKeepDecision(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  data: PrivateData,
  { action }: Decision,
) {
  const { config, prior } = request;
  const ends =
    action === "delete" ||
    action === "replace" ||
    (action === "update" && isSkippedByCondition(getFields(config)!));
  if (!ends || wasSkipped(getFields(prior))) return {};
  if (kind.role === "action") {
    if (action === "update" || !isBeforeAction(prior)) return {};
    const keeps = findReasonNotToRun(context, request);
    return keeps === undefined ? {} : { keeps };
  }
  const { outcome, reason } = decideStoredRemoval(kind, plainObject(prior), data, config);
  if (outcome === "keep") return { keeps: reason };
  return outcome === "revoke" ? { revokes: reason } : {};
}

/** Returns the files that the stored and the planned object of a step edit, if the plan has read them. */
function getCurrentFiles(
  kind: Kind,
  ...reads: readonly (readonly [object: Value, facts: unknown])[]
): Pick<PlanResponse, "currentFiles"> {
  if (kind.role === "action" || kind.occupies.editedFile === undefined) return {};
  const { editedFile } = kind.occupies;
  // The cast is safe because only a kind whose facts are a `TextFile` has `editedFile`.
  const files = reads.flatMap(([object, facts]) =>
    facts === undefined
      ? []
      : [[editedFile(toObjectRequest(kind, plainObject(object))), facts as TextFile] as const],
  );
  return files.length === 0 ? {} : { currentFiles: Object.fromEntries(files) };
}

/** Checks whether bringing an object into its planned state deletes data. */
function applyDeletesData(
  kind: Kind,
  config: Value,
  { decision, planned }: PlannedValuesAndAction,
  { facts }: PlanCheckResult,
): boolean {
  if (kind.role === "action" || kind.removal?.dataLoss?.onApply === undefined) return false;
  if (decision.action === "none" || isNull(planned) || wasSkipped(getFields(planned))) return false;
  return kind.removal.dataLoss.onApply({
    ...toConfigRequest(kind, withAdvisorySettings(kind, plainObject(planned), config)),
    facts,
  });
}

/**
 * Saves the side effects that the plan shows, such as the removal of dependent packages, in the private state. Any list from
 * an earlier plan is replaced.
 */
export function withShownSideEffects(
  kind: Kind,
  bytes: Uint8Array,
  result: PlanCheckResult | undefined,
): Uint8Array {
  if (kind.role === "action" || kind.plan?.sideEffects === undefined) return bytes;
  const shown = result?.successors ?? result?.besides?.removes;
  const shownInstalls = result?.besides?.installs;
  const { shown: before, shownInstalls: _, ...planned } = decodePlanned(bytes);
  if (before === undefined && shown === undefined) return bytes;
  return encodePlanned(kind.schema, decodePrivate(kind.schema, bytes), {
    ...planned,
    ...(shown && { shown }),
    ...(shownInstalls && { shownInstalls }),
  });
}

function plannedPrivate(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  { decision, planned }: PlannedValuesAndAction,
  checkResult: PlanCheckResult,
): Uint8Array {
  const { priorPrivate, unsettled } = request;
  if (decision.action === "delete") return privateDataForDelete(kind.schema, priorPrivate);
  if (kind.role === "action") return planHandlerPrivate(context, kind, request, { decision, planned });
  // The apply must renew the revision after an interrupted update, even if it finds the host up to date.
  if (decision.action === "update" && unsettled === true) {
    const data = { ...decodePrivate(kind.schema, priorPrivate), unsettled };
    return encodePlanned(kind.schema, data, decodePlanned(priorPrivate));
  }
  if (decision.action !== "create") return priorPrivate;
  const id = getFields(planned)?.get("id")?.data;
  return privateDataForCreate(
    kind.schema,
    priorPrivate,
    typeof id === "string" ? id : undefined,
    checkResult.existedBefore,
  );
}

function planHandlerPrivate(
  context: ProviderContext,
  { schema }: Kind,
  request: PlanRequest,
  { decision, planned }: Pick<PlannedValuesAndAction, "decision" | "planned">,
): Uint8Array {
  const { priorPrivate } = request;
  const creating = decision.action === "create" ? getRestoreName(planned) : undefined;
  const isTriggered = isReplacedForTriggers(context, request, decision);
  const wasTriggered = decodePlanned(priorPrivate).isTriggered === true;
  if (creating === undefined && isTriggered === wasTriggered) return priorPrivate;
  return updatePlanned(schema, priorPrivate, { ...(creating !== undefined && { creating }), isTriggered });
}

/**
 * @module Plans one instance. `src/revision` decides on the action, and this module fills in the common attributes and
 * runs the plan checks.
 */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { Kind, LocalFiles } from "../../resources/framework/kind.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { type FileDiff, hideFileDiff, isContentAttribute } from "../../revision/file-diff.ts";
import type { Decision, InvalidatedAspect } from "../../revision/plan-decision.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";
import { withAdvisorySettings } from "../apply/resource-hook-inputs.ts";
import { planInheritedDirectories, recordPlannedProvenance } from "../claims/provenance.ts";
import { withRemovalCredentials } from "../credentials/removal-credentials.ts";
import { checkGuardedPlan } from "../guards/check-guarded-plan.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { editsDeliveredFile, recordPlannedRestores } from "../later-edits/plan-edits.ts";
import { withStoredPaths } from "../login/current-login.ts";
import {
  findReasonNotToRun,
  isBeforeAction,
  planBeforeActionDeletion,
} from "../maintenance/before-action.ts";
import { recordPlannedMembers } from "../members/track-list-items.ts";
import { inheritComputedValues, lacksInheritedValue } from "../objects/object-peers.ts";
import { getKeepReason } from "../objects/object-removal.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { inspectLocalFiles, noLocalFiles } from "../read/local-files.ts";
import { visibleSideEffects } from "../read/untrusted-reads.ts";
import { sharesResults } from "../sharing/same-settings.ts";
import { haveSameField } from "../sharing/shared-decision.ts";
import {
  decodePlanned,
  encodePlanned,
  privateDataForCreate,
  privateDataForDelete,
} from "../stored/planned-private-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { hasSecretForm, withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { decideAtOnce, decideChange } from "./decide-change.ts";
import { findInvalidatedAspect, recordInvalidations } from "./invalidated-steps.ts";
import { checkPlan } from "./plan-check.ts";
import { emptyCheckResult, type PlanCheckResult } from "./plan-check-result.ts";
import { checkRemoval } from "./removal-check.ts";

/** Plans the change of one instance. Failures are returned as diagnostics in the response. */
export async function planResource(context: ProviderContext, request: PlanRequest): Promise<PlanResponse> {
  const kind = context.kinds.get(request.type)!;
  try {
    const unchanged = planUnchanged(context, kind, request);
    if (unchanged !== undefined) return unchanged;
    const local: LocalFiles = isNull(request.config)
      ? noLocalFiles
      : await inspectLocalFiles(kind, request.config, () => startLogin(context, request));
    const data = decodePrivate(kind.schema, request.priorPrivate);
    const own = await decideIgnoringPaths(context, kind, request, data, local);
    const aspect = findInvalidatedAspect(context, kind, own, request.config);
    const decided = aspect
      ? asInvalidated(await decideChange(context, kind, { ...request, unsettled: true }, data, local), aspect)
      : own;
    const outcome = withInheritedValues(context, kind, request, decided);
    const { planned, decision, diagnostics } = outcome;
    recordPlanned(context, kind, request, planned, data);
    // The step that delivers the file undoes this edit, whatever the removal of this step does.
    const isUndone = editsDeliveredFile(context, kind, request.prior, "restoring");
    const concealed = concealLaterEdits(context, kind, request.prior, planned, request.priorPrivate);
    const removal = await withRemovalCredentials(context, kind, request, decision);
    const [checkResult, removalResult] = await Promise.all([
      checkPlan(concealed, kind, {
        ...request,
        ...outcome,
        local,
      }),
      hasErrors(diagnostics) ? undefined : checkRemoval(context, kind, removal.request, decision, planned),
    ]);
    recordInvalidations(context, kind, [request.prior, planned], checkResult.facts);
    // The current content of a file that an earlier step delivers again does not affect the edit.
    const checked = editsDeliveredFile(context, kind, planned, "pending")
      ? checkResult.diagnostics.filter(({ severity }) => severity !== "error")
      : checkResult.diagnostics;
    const reported = [...diagnostics, ...checked, ...removal.errors, ...(removalResult?.diagnostics ?? [])];
    const guarded = await checkGuardedPlan(concealed, kind, request, data, outcome, reported);
    const besides = [
      ...(removalResult?.removalNotes ?? []),
      ...[removalResult, checkResult, ...guarded].flatMap((one) => visibleSideEffects(one?.besides)),
      ...(checkResult.found === "different" && lacksInheritedValue(kind.schema, planned)
        ? ["may already be up to date, which only the apply can determine"]
        : []),
    ];
    // Hide existing contents with `-untrusted`. Otherwise, a malicious configuration could target /etc/shadow and read
    // it from the diff.
    const { existing, contents } = isCheckoutUntrusted() ? emptyCheckResult : checkResult;
    const fileDiffs = getVisibleFileDiffs(kind, request, planned, [removalResult, checkResult]);
    const ownPrivate =
      decision.action === "delete" && isBeforeAction(request.prior)
        ? planBeforeActionDeletion(context, request)
        : plannedPrivate(kind, request, outcome, checkResult);
    return {
      planned: checkResult.planned ?? planned,
      decision: {
        ...decision,
        ...(checkResult.found === undefined ? {} : { found: checkResult.found }),
        ...(existing === undefined ? {} : { existing }),
        ...(contents === undefined ? {} : { contents }),
        ...(fileDiffs.length === 0 ? {} : { fileDiffs }),
        ...(checkResult.removing === undefined ? {} : { removing: checkResult.removing }),
        ...(besides.length === 0 ? {} : { besides }),
        ...(checkResult.involvedPackages && { involvedPackages: checkResult.involvedPackages }),
        ...(checkResult.needsNoOperation && { needsNoOperation: true }),
        ...(checkResult.needsNoOperationIfShared && { needsNoOperationIfShared: true }),
        ...(removalResult?.needsNoOperation && !isUndone && { removesNothing: true }),
        ...(removalResult?.besides?.obstacles && { removalObstacles: removalResult.besides.obstacles }),
        ...(checkResult.besides?.pendingPaths && {
          needsNoOperationWithout: checkResult.besides.pendingPaths,
        }),
        ...(applyDeletesData(kind, request.config, outcome, checkResult) && { deletesData: true }),
        ...(isUndone ? {} : getKeepDecision(context, kind, request, data, decision)),
      },
      diagnostics: [...reported, ...guarded.flatMap((one) => one.diagnostics)],
      requiresReplace: decision.requiresReplace,
      private: withShownRemovals(
        kind,
        decision.action === "create"
          ? planInheritedDirectories(context, kind, { planned, facts: checkResult.facts }, ownPrivate)
          : ownPrivate,
        (decision.action === "delete" ? removalResult : checkResult)?.besides?.removes,
      ),
      ...getCurrentFiles(kind, [request.prior, removalResult?.facts], [planned, checkResult.facts]),
      ...getSecretAdder(kind, planned, request.config),
      ...(checkResult.deferredErrors?.length ? { deferredErrors: checkResult.deferredErrors } : {}),
      ...(removalResult?.removalErrors?.length ? { removalErrors: removalResult.removalErrors } : {}),
      ...(checkResult.unseen ? { unseen: true } : {}),
      ...(checkResult.realNames === undefined ? {} : { realNames: checkResult.realNames }),
    };
  } catch (error) {
    return {
      planned: request.prior,
      decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
      requiresReplace: [],
      private: request.priorPrivate,
      diagnostics: [toDiagnostic(error)],
    };
  }
}

/** Starts to identify the host of a new instance, which the plan check will need. That check also reports any failure. */
function startLogin(context: ProviderContext, { prior, config }: PlanRequest): void {
  const fields = getFields(config)!;
  if (!isNull(prior) || isSkippedByCondition(fields) !== false) return;
  const session = findSession(context, fields.get("ssh"));
  if (session !== undefined && !context.failedSessions.has(session)) void context.machines.getId(session);
}

/**
 * Returns the response for an instance that needs no change, if that can be decided without waiting for a file or a
 * hash. Such an instance needs none of the checks, and its temporary data is released before the next one is planned.
 */
function planUnchanged(context: ProviderContext, kind: Kind, request: PlanRequest): PlanResponse | undefined {
  const { config, prior, priorPrivate } = request;
  if (isNull(prior) || isNull(config) || !sharesResults(kind)) return undefined;
  const data = decodePrivate(kind.schema, priorPrivate);
  const outcome = haveSameField("ssh", config, prior)
    ? decideAtOnce(context, kind, request, data)
    : undefined;
  if (outcome?.decision.action !== "none" || findInvalidatedAspect(context, kind, outcome, config))
    return undefined;
  const { planned, decision, diagnostics } = outcome;
  recordPlanned(context, kind, request, planned, data);
  recordInvalidations(context, kind, [prior, planned], undefined);
  return {
    planned,
    decision,
    diagnostics,
    requiresReplace: decision.requiresReplace,
    private: withShownRemovals(kind, priorPrivate, undefined),
    ...getSecretAdder(kind, planned, config),
  };
}

/** Records the effects that an instance has on the plans and the applies of other instances. */
function recordPlanned(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  planned: Value,
  data: PrivateData,
): void {
  recordPlannedMembers(context, kind, request, planned, data);
  recordPlannedProvenance(context, kind, request, planned, data);
  recordPlannedRestores(context, request.prior, planned, data);
}

const getSecretAdder = (kind: Kind, planned: Value, config: Value): Pick<PlanResponse, "addSecrets"> =>
  hasSecretForm(kind, planned) ? { addSecrets: (object) => withWriteOnly(kind.schema, object, config) } : {};

/** Completes the plan of a new, replaced or newly enabled instance from another instance that manages the same object. */
function withInheritedValues(
  context: ProviderContext,
  kind: Kind,
  { prior, config, mayInherit }: PlanRequest,
  outcome: PlannedValuesAndAction,
): PlannedValuesAndAction {
  const isNew = isNull(prior) || wasSkipped(getFields(prior)) || outcome.decision.action === "replace";
  if (!mayInherit || !isNew || !isWhollyKnown(config)) return outcome;
  return { ...outcome, planned: inheritComputedValues(context, kind, outcome.planned) };
}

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
  const hasSecret =
    hasSecretForm(kind, prior) ||
    hasSecretForm(kind, planned) ||
    sensitivePaths.some(
      ([first]) => first === undefined || ("attribute" in first && isContentAttribute(first.attribute)),
    );
  return hasSecret ? diffs.map((diff) => hideFileDiff(diff, "sensitive")) : diffs;
}

/**
 * Returns the reason why an object stays on its host when its instance is deleted, replaced or skipped. The result is
 * empty if there is no such reason.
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
  if (kind.role === "action" && (action === "update" || !isBeforeAction(prior))) return {};
  const keeps =
    kind.role === "action"
      ? findReasonNotToRun(context, request)
      : getKeepReason(kind, plainObject(prior), data);
  return keeps === undefined ? {} : { keeps };
}

/** Returns the files that the stored and the planned object of a step edit, if the plan has read them. */
function getCurrentFiles(
  kind: Kind,
  ...reads: readonly (readonly [object: Value, facts: unknown])[]
): Pick<PlanResponse, "currentFiles"> {
  if (kind.role === "action" || kind.fileEdit === undefined) return {};
  const { getPath } = kind.fileEdit;
  // The cast is safe because only a kind whose facts are a `TextFile` has `fileEdit`.
  const files = reads.flatMap(([object, facts]) =>
    facts === undefined ? [] : [[getPath(plainObject(object)), facts as TextFile] as const],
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
  if (kind.role === "action" || kind.dataLoss?.onApply === undefined) return false;
  if (decision.action === "none" || isNull(planned) || wasSkipped(getFields(planned))) return false;
  return kind.dataLoss.onApply(withAdvisorySettings(kind, plainObject(planned), config), facts);
}

/**
 * Saves the side-effect removals that the plan shows, such as dependent packages, in the private state. Any list from
 * an earlier plan is replaced.
 */
function withShownRemovals(kind: Kind, bytes: Uint8Array, shown: readonly string[] | undefined): Uint8Array {
  if (kind.role === "action" || kind.sideEffects === undefined) return bytes;
  const { shown: before, ...planned } = decodePlanned(bytes);
  if (before === undefined && shown === undefined) return bytes;
  return encodePlanned(kind.schema, decodePrivate(kind.schema, bytes), {
    ...planned,
    ...(shown && { shown }),
  });
}

function plannedPrivate(
  kind: Kind,
  { priorPrivate, unsettled }: PlanRequest,
  { decision, planned }: PlannedValuesAndAction,
  checkResult: PlanCheckResult,
): Uint8Array {
  if (decision.action === "delete") return privateDataForDelete(kind.schema, priorPrivate);
  // The apply must renew the revision after an interrupted update, even if it finds the host up to date.
  if (decision.action === "update" && unsettled === true && kind.role === "step") {
    const data = { ...decodePrivate(kind.schema, priorPrivate), unsettled };
    return encodePlanned(kind.schema, data, decodePlanned(priorPrivate));
  }
  if (decision.action !== "create" || kind.role === "action") return priorPrivate;
  const id = getFields(planned)?.get("id")?.data;
  return privateDataForCreate(
    kind.schema,
    priorPrivate,
    typeof id === "string" ? id : undefined,
    checkResult.existedBefore,
  );
}

/** Gives the update of an invalidated step its reason. It is planned like an update that was interrupted. */
function asInvalidated(outcome: PlannedValuesAndAction, aspect: InvalidatedAspect): PlannedValuesAndAction {
  const own = outcome.decision.reasons.filter(({ kind }) => kind !== "last_apply_failed");
  return {
    ...outcome,
    decision: { ...outcome.decision, reasons: [{ kind: "invalidated", aspect }, ...own] },
  };
}

/** Decides on the change of an instance. New paths of the login's files are only stored together with another change. */
async function decideIgnoringPaths(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  data: PrivateData,
  local: LocalFiles,
): Promise<PlannedValuesAndAction> {
  const config = isNull(request.config) ? undefined : withStoredPaths(context, kind, request, data);
  const outcome = config && (await decideChange(context, kind, { ...request, config }, data, local));
  return outcome?.decision.action === "none" ? outcome : decideChange(context, kind, request, data, local);
}

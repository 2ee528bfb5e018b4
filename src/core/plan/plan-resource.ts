/**
 * @module Plans one instance. `src/revision` decides on the action, and this module fills in the common attributes and
 * runs the plan checks.
 */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isLiveRead, type Kind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import type { Reason } from "../../revision/plan-decision.ts";
import { hasLiveCondition, isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { listRunConditions } from "../../values/schema/attribute-flags.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { haveSameField } from "../caching/cached-decision.ts";
import { cachesResults } from "../caching/same-settings.ts";
import { recordSecretFiles } from "../copies/secret-files.ts";
import { findPendingCover, withoutHiddenObject } from "../covers/pending-cover.ts";
import { withRemovalCredentials } from "../credentials/removal-credentials.ts";
import { mayExpose } from "../exposure/plan-exposure.ts";
import { withStoredPaths } from "../host-lifecycle/current-login.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { editsDeliveredFile, recordPlannedRestores } from "../later-edits/plan-edits.ts";
import { findTaintedPrivate, inheritComputedValues } from "../objects/object-peers.ts";
import { recordPlannedInstance } from "../ownership/step-scope.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { deferFacts, mustDeferFacts } from "../read/facts-after-waits.ts";
import { inspectLocalFiles, noLocalFiles } from "../read/local-files.ts";
import { planLiveRead } from "../read/plan-live-read.ts";
import { readLocalTree } from "../read/scan-local-directory.ts";
import { recordHandler } from "../restore/index.ts";
import { updatePlanned } from "../stored/planned-private-data.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { recordCompletedChange } from "./completed-changes.ts";
import { decideAtOnce, decideChange } from "./decide-change.ts";
import { checkCertificates } from "./expiring-certificates.ts";
import { findInvalidatedAspect } from "./find-invalidated-aspect.ts";
import { checkHeldNeeds } from "./held-needs.ts";
import { checkPlan } from "./plan-check.ts";
import { buildPlanResponse, getSecretAdder, withShownSideEffects } from "./plan-response.ts";
import { checkRemoval } from "./removal-check.ts";

/** Plans the change of one instance. Failures are returned as diagnostics in the response. */
export async function planResource(context: ProviderContext, given: PlanRequest): Promise<PlanResponse> {
  const kind = context.kinds.get(given.type)!;
  const isRepeated = runsOnLiveCondition(kind, given);
  const request = isRepeated ? { ...given, unsettled: true } : given;
  let endDecision: (() => void) | undefined;
  try {
    if (isLiveRead(kind) && !isNull(request.config)) {
      const stored = decodePrivate(kind.schema, request.priorPrivate);
      const decided = await decideIgnoringPaths(context, kind, request, stored, noLocalFiles);
      return await planLiveRead(context, kind, request, decided);
    }
    const defersFacts = mustDeferFacts(context, request);
    const unchanged = defersFacts ? undefined : planUnchanged(context, kind, request);
    if (unchanged !== undefined) return unchanged;
    const session = isNull(request.config) ? undefined : findSession(context, getSshBlock(request.config));
    endDecision = session && context.plannedChanges.on(getRoute(session)).changes.beginDecision();
    const local: LocalFiles = isNull(request.config)
      ? noLocalFiles
      : await inspectLocalFiles(kind, request.config, context.ansibleScans, request.prior, () =>
          startLogin(context, session, request),
        );
    const data = decodePrivate(kind.schema, request.priorPrivate);
    const own = await decideIgnoringPaths(context, kind, request, data, local);
    const held = planHeld(context, kind, request, own, data);
    if (held !== undefined) return held;
    const isNew = isNull(request.prior) && request.priorPrivate.length === 0;
    const tainted = isNew ? findTaintedPrivate(context, kind, own.planned) : undefined;
    // The second plan waits for all open decisions, so this one must end without awaiting it.
    if (tainted !== undefined) return planResource(context, { ...given, priorPrivate: tainted });
    const cover =
      request.cover === undefined ? findPendingCover(context, kind, request, own.planned) : request.cover;
    const reason = findReasonToRepeat(context, kind, request, own, cover);
    let decided = own;
    if (reason !== undefined) {
      const repeated = await decideChange(context, kind, { ...request, unsettled: true }, data, local);
      decided = withReason(repeated, reason);
    } else if (isRepeated && own.decision.action === "update") {
      decided = withReason(own, { kind: "condition" });
    } else if (defersFacts) {
      decided = deferFacts(kind, own);
    }
    const outcome = cover
      ? { ...decided, decision: { ...decided.decision, cover } }
      : withInheritedValues(context, kind, request, decided);
    const { planned, decision, diagnostics } = outcome;
    recordPlanned(context, kind, request, planned, data);
    // The step that delivers the file undoes this edit, whatever the removal of this step does.
    const isUndone = editsDeliveredFile(context, kind, request.prior, "restoring");
    const concealed = concealLaterEdits(context, kind, request.prior, planned, request.priorPrivate);
    const removal = await withRemovalCredentials(context, kind, request, decision);
    const checking = Promise.all([
      checkPlan(concealed, kind, {
        ...request,
        ...outcome,
        local,
        cover,
        defersFacts,
      }).then((result) => (cover ? withoutHiddenObject(result, cover) : result)),
      hasErrors(diagnostics) ? undefined : checkRemoval(context, kind, removal.request, decision, planned),
    ]);
    // The check has announced the instance by now, and waits for this call.
    endDecision?.();
    const [checkResult, removalResult] = await checking;
    const tree = isNull(request.config)
      ? undefined
      : await readLocalTree(kind, request.config, context.localTrees);
    const warnings = checkCertificates(kind, request, local, tree);
    const checks = { checkResult, removalResult, removalErrors: removal.errors };
    const response = await buildPlanResponse(
      context,
      kind,
      request,
      { data, outcome, isUndone, concealed },
      checks,
    );
    recordCompletedChange(context, request, response);
    return { ...response, diagnostics: [...response.diagnostics, ...warnings] };
  } catch (error) {
    return {
      planned: request.prior,
      decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
      requiresReplace: [],
      private: request.priorPrivate,
      diagnostics: [toDiagnostic(error)],
    };
  } finally {
    endDecision?.();
  }
}

/** Returns the reason why other changes of the run make an instance run again, if they do. */
function findReasonToRepeat(
  context: ProviderContext,
  kind: Kind,
  { config, joinsRun }: PlanRequest,
  own: PlannedValuesAndAction,
  cover: string | null | undefined,
): Reason | undefined {
  const aspect = findInvalidatedAspect(context, kind, own, config, cover);
  if (aspect) return { kind: "invalidated", aspect };
  if (!joinsRun) return undefined;
  const runsAnyway = isUnknown(getFields(own.planned)!.get("revision")!);
  return runsAnyway ? undefined : { kind: "shared_run" };
}

/** Starts to identify the host of a new instance, which the plan check will need. That check also reports any failure. */
function startLogin(
  context: ProviderContext,
  session: ReadOnlySession | undefined,
  { prior, config }: PlanRequest,
): void {
  if (!isNull(prior) || isSkippedByCondition(getFields(config)!) !== false) return;
  if (session !== undefined && !context.machines.hasFailed(session)) void context.machines.getId(session);
}

/**
 * Returns the response for an instance that needs no change, if that can be decided without waiting for a file or a
 * hash. Such an instance needs none of the checks, and its temporary data is released before the next one is planned.
 */
function planUnchanged(context: ProviderContext, kind: Kind, request: PlanRequest): PlanResponse | undefined {
  const { config, prior, priorPrivate } = request;
  if (isNull(prior) || isNull(config) || !cachesResults(kind) || mayExpose(kind, request)) return undefined;
  const data = decodePrivate(kind.schema, priorPrivate);
  if (!haveSameField("ssh", config, prior)) return undefined;
  const outcome = decideAtOnce(context, kind, request, data);
  if (outcome?.decision.action !== "none") return undefined;
  if (findInvalidatedAspect(context, kind, outcome, config)) return undefined;
  const { planned, decision, diagnostics } = outcome;
  if (findPendingCover(context, kind, request, planned) !== undefined) return undefined;
  recordPlanned(context, kind, request, planned, data);
  return {
    planned,
    decision,
    diagnostics: [...diagnostics, ...checkCertificates(kind, request)],
    requiresReplace: decision.requiresReplace,
    private: withShownSideEffects(kind, priorPrivate, undefined),
    ...getSecretAdder(kind, planned, config),
  };
}

/** Returns the response for a change that a hold limits to the state or prevents, so that it needs no other check. */
function planHeld(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  outcome: PlannedValuesAndAction,
  data: PrivateData,
): PlanResponse | undefined {
  const { isHeld, action, requiresReplace } = outcome.decision;
  const response = { ...outcome, requiresReplace, private: request.priorPrivate };
  // The engine plans the new object of a replacement next.
  if (data.hiddenDrift === "missing" && action === "replace") return response;
  if (!isHeld) {
    if (hasErrors(outcome.diagnostics)) return undefined;
    const error = checkHeldNeeds(context, kind, request.prior, outcome);
    return error === undefined ? undefined : { ...response, diagnostics: [error] };
  }
  recordPlanned(context, kind, request, outcome.planned, data);
  return {
    ...response,
    private: updatePlanned(kind.schema, request.priorPrivate, { isHeld }),
    ...getSecretAdder(kind, outcome.planned, request.config),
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
  recordPlannedInstance(context, kind, request, planned, data);
  recordSecretFiles(context, kind, { ...request, planned });
  recordHandler(context, kind, { ...request, planned });
  recordPlannedRestores(context, request.prior, planned, data);
}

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

/** Checks whether a command that has already run must run again if its live condition is true (rule L3). */
function runsOnLiveCondition({ schema }: Kind, { config, prior }: PlanRequest): boolean {
  const conditions = listRunConditions(schema);
  if (conditions.length === 0 || isNull(config) || isNull(prior)) return false;
  const fields = getFields(config)!;
  const hasCondition = conditions.some((name) => !isNull(fields.get(name)!));
  if (!hasLiveCondition(fields) || hasCondition) return false;
  return !isSkippedByCondition(fields) && !wasSkipped(getFields(prior));
}

/** Gives the reason for an update that was planned like one that had been interrupted. */
function withReason(outcome: PlannedValuesAndAction, reason: Reason): PlannedValuesAndAction {
  const own = outcome.decision.reasons.filter(({ kind }) => kind !== "last_apply_failed");
  return {
    ...outcome,
    decision: { ...outcome.decision, reasons: [reason, ...own] },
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
  if (config !== undefined) {
    const outcome = await decideChange(context, kind, { ...request, config }, data, local);
    if (outcome.decision.action === "none") return outcome;
  }
  return decideChange(context, kind, request, data, local);
}

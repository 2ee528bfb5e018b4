/**
 * @module Reads the host during planning, so that the plan shows existing objects and the problems that would make the
 * apply fail (rule P4).
 *
 * An unreachable host never causes the plan to fail. Neither does a missing prerequisite on a host that has other
 * planned changes, because an earlier step may provide it. The apply checks again.
 */

import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { toConfigRequest, withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import type { HostCheck } from "../../resources/framework/host-check.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import { listRequirements } from "../../resources/framework/requirements/check-requirement.ts";
import { asDiagnostic, selectPlanDiagnostics } from "../../resources/framework/setting-diagnostics.ts";
import { buildApplyOperations, hasPlanCheck } from "../../resources/framework/step-lifecycle.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { upToDate } from "../../revision/forecast.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { nullValue, Unknown, type Value } from "../../values/value.ts";
import { isSkippedByRunCondition } from "../adoption/is-skipped-by-run-condition.ts";
import { withAdvisorySettings } from "../apply/resource-hook-inputs.ts";
import { listClaims } from "../claims/list-claims.ts";
import { listCovers, mayCover } from "../covers/list-covers.ts";
import { checkUnchangedStep, copiesPrivateKey, mayExpose } from "../exposure/plan-exposure.ts";
import { isEnabledObject } from "../forecast/instance-transition.ts";
import { hostError, hostWarning } from "../hosts/host-diagnostics.ts";
import { checkImageSupport, isSkippedInImage } from "../hosts/image-hosts.ts";
import { concealLaterEdits } from "../later-edits/conceal-edits.ts";
import { prefetchRunningCommands } from "../operations/still-running-commands.ts";
import { addPathProblems } from "../path-rule/add-path-problems.ts";
import { checkPaths } from "../path-rule/check-paths.ts";
import type { ObjectExistsRequest, ObjectExistsResponse } from "../provider.ts";
import {
  getSession,
  InstanceFailure,
  type ProviderContext,
  UnknownSshSettingsFailure,
} from "../provider-context.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { checkAgainstHost, type PlanCheckInput } from "./check-against-host.ts";
import { getChangeKey } from "./earlier-changes.ts";
import { describeExistingObject } from "./existing-object.ts";
import { checkRelatedObject, emptyCheckResult, type PlanCheckResult } from "./plan-check-result.ts";

/** Runs the plan checks for a planned instance, and returns their diagnostics and findings. */
export async function checkPlan(
  context: ProviderContext,
  kind: Kind,
  input: PlanCheckInput,
): Promise<PlanCheckResult> {
  const { planned, decision, diagnostics, config, prior } = input;
  const isUnchanged = decision.action === "none";
  if (isUnchanged && !mayExpose(kind, input) && !(await copiesPrivateKey(context, kind, input)))
    return emptyCheckResult;
  if (decision.action === "delete" || hasErrors(diagnostics)) return emptyCheckResult;
  const session = tryGetSession(context, planned);
  if (session === undefined) return emptyCheckResult;
  if ("diagnostics" in session) return session;
  const written = withSensitiveSettings(
    withWriteOnly(kind.schema, plainObject(planned), config),
    input.sensitivePaths,
  );
  const object = kind.role === "action" ? written : withAdvisorySettings(kind, written, config);
  if (isUnchanged && kind.role === "step") {
    if (wasSkipped(getFields(planned)) || context.machines.hasFailed(session)) return emptyCheckResult;
    return checkUnchangedStep({ ...input, context, kind, session, object }).catch((error) =>
      handleHostError(context, session, error),
    );
  }
  const { changes } = context.plannedChanges.on(getRoute(session));
  const instance = getChangeKey(kind.type, object.id);
  changes.announce(instance);
  if (wasSkipped(getFields(planned)) || isSkippedInImage(kind, object)) return emptyCheckResult;
  const unsupported = object.when instanceof Unknown ? undefined : checkImageSupport(kind, object);
  if (unsupported !== undefined) return { diagnostics: [unsupported] };
  if (context.machines.hasFailed(session)) return { diagnostics: [], unseen: true };
  const withPaths = async (checking: Promise<PlanCheckResult>, isNew: boolean) => {
    const [result, paths] = await Promise.all([
      checking,
      checkPaths(context, session, kind.schema, plainObject(config)),
      changes.whenDecided(),
    ]);
    if (!isNew && result.forecast === upToDate) return result;
    return addPathProblems(result, paths, {
      session,
      plannedClaims: changes.listClaims,
      hasOthers: input.followsOtherHosts === true || changes.hasOthers(instance),
      isCertain: !(object.when instanceof Unknown),
    });
  };
  if (kind.role === "action") {
    // A replacement is planned a second time as a create, so it is checked then.
    if (decision.action !== "create") return checkPrivilegeEscalation(context, session);
    // The check only predicts a failure of the action, which is about to report it.
    const look = input.isFinal ? undefined : kind.plan.check?.(toConfigRequest(kind, object));
    const checking = look
      ? changes.whenDecided().then(() => checkAction(context, session, look, changes.hasOthers(instance)))
      : checkPrivilegeEscalation(context, session);
    return withPaths(checking, true).catch((error) => handleHostError(context, session, error));
  }
  if (!(object.id instanceof Unknown && object.when instanceof Unknown))
    changes.addClaims(() => listClaims(kind, planned));
  if (object.id instanceof Unknown) {
    // An unknown `when` hides the ID, but not the claims or the directories that a new object may cover.
    const isNewMount = mayCover(kind.type) && !isEnabledObject(prior) && listClaims(kind, planned).length > 0;
    const result = await checkPrivilegeEscalation(context, session);
    return isNewMount ? { ...result, covers: listCovers(kind.type, planned) } : result;
  }
  return checkStep(context, session, kind, input, { object, instance }, withPaths);
}

/** Checks the run conditions, the requirements and the current object of a step whose ID is known. */
async function checkStep(
  context: ProviderContext,
  session: ReadOnlySession,
  kind: StepKind,
  input: PlanCheckInput,
  { object, instance }: { readonly object: PlainObject; readonly instance: string },
  withPaths: (checking: Promise<PlanCheckResult>, isNew: boolean) => Promise<PlanCheckResult>,
): Promise<PlanCheckResult> {
  const { decision, local, prior } = input;
  const isNew = isObservable(kind.schema) && isNewObject(decision.action, prior, object);
  const needs = listRequirements(kind, object, local);
  try {
    const checksRunConditions = mustCheckRunConditions(input, object);
    const isReplaced = decision.action === "create" && input.priorPrivate.length > 0;
    const mayBeSkipped = checksRunConditions || isReplaced;
    if (mayBeSkipped && (await isSkippedByRunCondition(context, session, kind, object))) {
      if (checksRunConditions) return { diagnostics: [], forecast: upToDate };
      // A replaced command and its stored output are deleted before the new one could refuse to be skipped.
      const found = await context.facts.read(session, kind, object, "refresh");
      const [first] = buildApplyOperations(kind, { object, found });
      if (first?.do === "refuse") return { diagnostics: [asDiagnostic(first)] };
    }
    const hasOwnCheck = hasPlanCheck(kind) || mayExpose(kind, input) || kind.plan?.editedFiles !== undefined;
    const readsHost = hasOwnCheck || needs.length > 0 || isNew;
    const checking = readsHost
      ? checkAgainstHost({ ...input, context, kind, session, object, instance, needs, isNew })
      : checkPrivilegeEscalation(context, session);
    // An update that keeps the revision does not affect the host.
    return await (object.revision instanceof Unknown ? withPaths(checking, isNew) : checking);
  } catch (error) {
    return handleHostError(context, session, error);
  }
}

/** Checks whether the plan evaluates a step's run conditions, to forecast whether the apply will skip it. */
function mustCheckRunConditions(
  { decision, prior, checksRunConditions }: PlanCheckInput,
  { revision }: PlainObject,
): boolean {
  if (decision.action === "update") return isEnabledObject(prior) && revision instanceof Unknown;
  return decision.action === "create" && checksRunConditions === true;
}

/**
 * Checks whether this change starts managing a new object on the host. That is the case if the resource is new, its
 * `when` condition was previously false, or its ID has changed.
 */
const isNewObject = (
  action: PlannedValuesAndAction["decision"]["action"],
  prior: Value,
  { id }: PlainObject,
): boolean =>
  action === "create" ||
  wasSkipped(getFields(prior)) ||
  (action === "replace" && plainObject(prior).id !== id);

async function checkAction(
  context: ProviderContext,
  session: ReadOnlySession,
  look: HostCheck,
  others: boolean,
): Promise<PlanCheckResult> {
  context.machines.skipBecomeCheck(session);
  try {
    const diagnostics = selectPlanDiagnostics(await checkRelatedObject(context, session, look), others);
    // Only the review of the whole plan can tell whether the handler is skipped.
    if (context.engine === "standalone" || !hasErrors(diagnostics)) return { diagnostics };
    return { diagnostics: [], deferredErrors: diagnostics.map((error) => ({ error, dependsOn: [[]] })) };
  } catch (error) {
    return handleHostError(context, session, error);
  }
}

/** Reads the host again just before the apply, to check whether an object that the plan creates already exists. */
export async function findExistingObject(
  context: ProviderContext,
  kind: Kind,
  { config, planned }: ObjectExistsRequest,
): Promise<ObjectExistsResponse> {
  const session = tryGetSession(context, planned);
  if (session === undefined || "diagnostics" in session || context.machines.hasFailed(session)) return {};
  const object = withWriteOnly(kind.schema, plainObject(planned), config);
  const hasHostObject =
    kind.role !== "action" && isObservable(kind.schema) && !wasSkipped(getFields(planned));
  if (!hasHostObject || object.id instanceof Unknown) return {};
  try {
    const { facts } = concealLaterEdits(context, kind, nullValue(planned.type), planned, new Uint8Array());
    prefetchRunningCommands(session, kind);
    const found = await facts.read(session, kind, object, "in_place");
    const { found: is, removing } = describeExistingObject(kind, config, object, found, planned);
    return { ...(is && { found: is }), ...(removing !== undefined && { removing }) };
  } catch (error) {
    if (error instanceof HostError) return {};
    throw error;
  }
}

/**
 * Marks the SSH session as failed and converts the error into a diagnostic. An unreachable host only produces a
 * warning, so that planning can continue.
 */
function handleHostError(
  context: ProviderContext,
  session: ReadOnlySession,
  error: unknown,
): PlanCheckResult {
  if (!(error instanceof HostError)) throw error;
  context.machines.recordFailure(session);
  if (!error.hostDown) return { diagnostics: [hostError(error)] };
  return { diagnostics: [hostWarning(error)], unseen: true };
}

/**
 * Verifies during planning that `become` works, for changes that would not otherwise contact the host. The check runs
 * once per SSH session and is batched with other queries.
 */
async function checkPrivilegeEscalation(
  context: ProviderContext,
  session: ReadOnlySession,
): Promise<PlanCheckResult> {
  try {
    await context.machines.checkBecome(session);
    return emptyCheckResult;
  } catch (error) {
    return handleHostError(context, session, error);
  }
}

/**
 * Returns the SSH session for a planned resource. Returns undefined if the connection settings are not known yet, or an
 * error result if they are invalid.
 */
function tryGetSession(
  context: ProviderContext,
  planned: Value,
): ReadOnlySession | PlanCheckResult | undefined {
  try {
    return getSession(context, getFields(planned)!.get("ssh"));
  } catch (error) {
    if (error instanceof UnknownSshSettingsFailure) return undefined;
    if (error instanceof InstanceFailure) return { diagnostics: [error.diagnostic] };
    throw error;
  }
}

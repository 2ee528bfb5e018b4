/**
 * @module Reads the host during planning, so that the plan shows existing objects and the problems that would make the
 * apply fail (rule P4).
 *
 * An unreachable host never causes the plan to fail. Neither does a missing prerequisite on a host that has other
 * planned changes, because an earlier step may provide it. The apply checks again.
 */

import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import {
  toConfigRequest,
  toObjectRequest,
  toPlanRequest,
  withoutUndefined,
} from "../../resources/framework/hook-requests.ts";
import type { HostCheck, Kind, LocalFiles, Requirement } from "../../resources/framework/kind.ts";
import { reportUnmetRequirement } from "../../resources/framework/requirements/check-requirement.ts";
import { type RequirementFacts, requirementsQuery } from "../../resources/framework/requirements/facts.ts";
import {
  ensureUnsafePathReported,
  selectPlanDiagnostics,
} from "../../resources/framework/setting-diagnostics.ts";
import { buildApplyOperations, checkStep, hasPlanCheck } from "../../resources/framework/step-lifecycle.ts";
import { diffStepFiles } from "../../resources/framework/text/file-edit.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { upToDate } from "../../revision/forecast.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { toSettingChanges } from "../../revision/setting-change.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { pinnedAttributes } from "../../values/schema/attribute-flags.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { isNull, nullValue, Unknown, type Value } from "../../values/value.ts";
import {
  findIgnoredOnAdoption,
  preserveIgnoredSettings,
  withHostValues,
} from "../adoption/ignored-settings.ts";
import { isSkippedByGuard } from "../adoption/is-skipped-by-guard.ts";
import {
  getPlannedRemovals,
  withAdvisorySettings,
  withExplicitSettingsOnly,
} from "../apply/resource-hook-inputs.ts";
import { prefetchRunningCommands } from "../apply/still-running-commands.ts";
import { getReleasedParts } from "../claims/shared-parts.ts";
import {
  deferError,
  deferErrorsIfUsed,
  deferTrustRequirements,
  deferUnmetRequirement,
  forecastOperations,
  listExpectedErrors,
} from "../forecast/forecast-apply.ts";
import { forecastInvolvedPackages } from "../forecast/software-footprint.ts";
import { hostError, hostWarning, withPermissionAdvice } from "../hosts/host-diagnostics.ts";
import {
  concealLaterEdits,
  getEditHistory,
  hasCompleteEdits,
  hasLaterEdits,
} from "../later-edits/conceal-edits.ts";
import type { ObjectExistsRequest, ObjectExistsResponse } from "../provider.ts";
import {
  getSession,
  InstanceFailure,
  type ProviderContext,
  UnknownSshSettingsFailure,
} from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { withholdContents } from "../read/untrusted-reads.ts";
import { decodePlanned, privateDataForCreate } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { describeExistingObject } from "./existing-object.ts";
import {
  checkRelatedObject,
  emptyCheckResult,
  getRunContext,
  getSideEffects,
  type PlanCheckResult,
} from "./plan-check-result.ts";

/** The planned change of an instance, together with the inputs from which it was decided. */
export interface PlanCheckInput extends PlannedValuesAndAction {
  /** The resource's configuration, as passed in the plan request. */
  readonly config: Value;
  readonly local: LocalFiles;
  readonly prior: Value;
  readonly priorPrivate: Uint8Array;
  /** See `PlanRequest.followsOtherHosts`. */
  readonly followsOtherHosts?: boolean;
  /** See `PlanRequest.checksGuards`. */
  readonly checksGuards?: boolean;
}

/** Runs the plan checks for a planned create, update or replacement, and returns their diagnostics and findings. */
export async function checkPlan(
  context: ProviderContext,
  kind: Kind,
  input: PlanCheckInput,
): Promise<PlanCheckResult> {
  const { planned, decision, diagnostics, config, local, prior } = input;
  if (decision.action === "none" || decision.action === "delete" || hasErrors(diagnostics))
    return emptyCheckResult;
  const session = tryGetSession(context, planned);
  if (session === undefined) return emptyCheckResult;
  if ("diagnostics" in session) return session;
  const written = withWriteOnly(kind.schema, plainObject(planned), config);
  const object = kind.role === "action" ? written : withAdvisorySettings(kind, written, config);
  const host = getHostIdentity(session);
  const instance = `${kind.type} ${JSON.stringify(object.id)}`;
  context.plannedChanges.add(host, instance);
  if (wasSkipped(getFields(planned))) return emptyCheckResult;
  if (context.machines.hasFailed(session)) return { diagnostics: [], unseen: true };
  if (kind.role === "action") {
    // A replacement is planned a second time as a create, so it is checked then.
    const look = decision.action === "create" ? kind.plan.check?.(toConfigRequest(kind, object)) : undefined;
    if (look === undefined) return checkPrivilegeEscalation(context, session);
    return checkAction(context, session, look, context.plannedChanges.hasOthers(host, instance));
  }
  if (object.id instanceof Unknown) return checkPrivilegeEscalation(context, session);
  context.plannedChanges.recordRemovals(
    host,
    kind.type,
    kind.occupies.removes?.(toObjectRequest(kind, object)) ?? [],
  );
  context.plannedChanges.provide(
    host,
    kind.type,
    kind.occupies.provides?.(toObjectRequest(kind, object)) ?? [],
  );
  const isEnabledNow = wasSkipped(getFields(prior)) && !(object.when instanceof Unknown);
  const creating = (decision.action === "create" || isEnabledNow) && readsHost(kind);
  const isNew = readsHost(kind) && isNewObject(decision.action, prior, object);
  const needs = kind.plan?.needs?.({ ...toPlanRequest(kind, object), localFiles: local }) ?? [];
  try {
    const checksGuards = input.checksGuards === true && decision.action === "create";
    if (checksGuards && (await isSkippedByGuard(context, session, kind, object)))
      return { diagnostics: [], forecast: upToDate };
    if (!hasPlanCheck(kind) && kind.plan?.editedFiles === undefined && needs.length === 0 && !isNew)
      return await checkPrivilegeEscalation(context, session);
    const [found, warning, ...needed] = await Promise.all([
      context.facts.read(session, kind, object, isNew ? "plan_create" : "plan_check"),
      context.machines.register(session),
      ...needs.map((need) => readNeed(context, session, need)),
    ]);
    const subject = { session, object, instance, needs, creating, isNew };
    return await checkAgainstHost(context, kind, input, subject, { found, warning, needed });
  } catch (error) {
    return handleHostError(context, session, error);
  }
}

/** A step whose object is read for the plan checks. */
interface CheckedStep {
  readonly session: Session;
  /** The planned settings, including the write-only and advisory ones. */
  readonly object: PlainObject;
  /** The key of the instance in `PlannedChanges`. */
  readonly instance: string;
  readonly needs: readonly Requirement[];
  /** Whether the step is created or becomes enabled. */
  readonly creating: boolean;
  /** See {@link isNewObject}. */
  readonly isNew: boolean;
}

/** The results of the reads for one step. */
interface HostFindings {
  readonly found: ReadResult<unknown>;
  /** The warning that the machine is also registered under another address. */
  readonly warning: Diagnostic | undefined;
  /** The facts for each of {@link CheckedStep.needs}. */
  readonly needed: readonly ReadResult<RequirementFacts>[];
}

/** Evaluates the plan checks of a step against the results of its reads. */
async function checkAgainstHost(
  context: ProviderContext,
  kind: AnyStepImplementation,
  { planned, decision, config, local, prior, priorPrivate, followsOtherHosts }: PlanCheckInput,
  { session, object, instance, needs, creating, isNew }: CheckedStep,
  { found, warning, needed }: HostFindings,
): Promise<PlanCheckResult> {
  const host = getHostIdentity(session);
  const removals = getPlannedRemovals(context, host, kind);
  const others = followsOtherHosts === true || context.plannedChanges.hasOthers(host, instance);
  const run = getRunContext(context, session);
  const stored = isNull(prior)
    ? undefined
    : withExplicitSettingsOnly(kind, plainObject(prior), decodePrivate(kind.schema, priorPrivate));
  const changes = isNew ? [] : toSettingChanges(decision.edits, kind.schema);
  const checkObject = (hasOtherChanges: boolean) =>
    withholdContents(
      kind,
      checkStep(kind, {
        object,
        found,
        context: {
          ...(stored && {
            prior: stored,
            createdPriorContainer: decodePrivate(kind.schema, priorPrivate).holderMade === true,
          }),
          changes,
          removals,
          hasOtherChanges,
          ...run,
        },
      }),
    );
  const own = checkObject(others);
  const checked = [
    ...(warning === undefined ? [] : [warning]),
    ...own,
    ...needs.flatMap((need, i) => reportUnmetRequirement(need, needed[i]!, found, others, run.provided)),
  ];
  const created = isNew && privateDataForCreate(kind.schema, priorPrivate, String(object.id), undefined);
  const isResumed = created !== false && decodePlanned(created).begun === true;
  const change = { planned, decision, config, prior, priorPrivate: isResumed ? created : priorPrivate };
  const operations = readsHost(kind) ? await forecastOperations(context, kind, change, found) : undefined;
  const shared =
    decision.action === "update" && !isNew && stored !== undefined && operations?.length
      ? getReleasedParts(kind, [stored, object], found.realNames)
      : undefined;
  const ifShared =
    shared?.isWhole || shared?.keys.length
      ? await forecastOperations(context, kind, { ...change, shared }, found)
      : undefined;
  const unmet = needs.flatMap((need, i) => deferUnmetRequirement(need, needed[i]!, found, run.provided));
  // A kind that only manages paths reports the same problems whether or not other steps change the host.
  const alone = others && kind.occupies.reach !== "paths" ? checkObject(false) : own;
  const expected = listExpectedErrors(alone, unmet.length > 0 ? [] : operations).map((error) =>
    deferError(
      withPermissionAdvice(session.login, error),
      found,
      session,
      kind.occupies.claims?.({ ...toObjectRequest(kind, object), realNames: found.realNames }) ?? [],
    ),
  );
  const ignored =
    isNew && !isResumed ? findIgnoredOnAdoption(kind, planned, object, found) : new Set<string>();
  const effects = getSideEffects(
    kind,
    found,
    isWhollyKnown(config) ? withHostValues(kind, object, found, ignored) : object,
    removals,
    changes,
  );
  const pendingPaths = effects.besides?.pendingPaths;
  // The step that delivers a file applies the later edits, which are not among its own operations.
  const isDone =
    operations?.length === 0 &&
    (!hasLaterEdits(prior, planned) ||
      (await hasCompleteEdits(
        context,
        session,
        getEditHistory(context, kind, prior, planned, priorPrivate),
      )));
  const advised = checked.map((one) => withPermissionAdvice(session.login, one));
  return {
    diagnostics: selectPlanDiagnostics(ensureUnsafePathReported(advised, String(object.id), found), others),
    forecast:
      pendingPaths && (pendingPaths.length === 0 || !isDone)
        ? { outcome: "up_to_date_without", paths: pendingPaths }
        : isDone
          ? upToDate
          : ifShared?.length === 0
            ? { outcome: "up_to_date_if_shared" }
            : undefined,
    involvedPackages: forecastInvolvedPackages(kind, object, found),
    deferredErrors:
      object.when instanceof Unknown
        ? []
        : [
            ...expected,
            ...unmet,
            ...deferTrustRequirements(operations ?? [], session),
            ...deferErrorsIfUsed(kind, object, found),
          ],
    ...effects,
    ...(found.state === "present" && { facts: found.facts }),
    contents:
      found.state === "present" && !ignored.has("sha256")
        ? kind.plan?.contents?.({ ...toPlanRequest(kind, object), facts: found.facts, localFiles: local })
        : undefined,
    fileDiffs:
      found.state === "present" && kind.plan?.editedFiles
        ? diffStepFiles(kind, {
            facts: found.facts,
            object,
            getOperations: (known) =>
              buildApplyOperations(kind, {
                object: preserveIgnoredSettings(kind, known, found.facts, ignored),
                found,
                prior: isNew ? undefined : stored,
                removals,
              }),
          })
        : undefined,
    ...(found.realNames === undefined ? {} : { realNames: found.realNames }),
    ...(isNew ? describeExistingObject(kind, config, object, found, planned, isResumed) : {}),
    ...((creating || lacksPinnedValue(kind, object)) && kind.plan?.predict !== undefined
      ? {
          planned: withPredictedValues(
            kind,
            planned,
            context.plannedChanges.predicted(
              host,
              creating ? instance : `${instance} ${JSON.stringify(stored?.revision)}`,
              withoutUndefined(
                kind.plan.predict({
                  ...toPlanRequest(kind, object),
                  facts: getFacts(found),
                  provided: run.provided,
                }),
              ),
            ),
          ),
        }
      : {}),
  };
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
  session: Session,
  look: HostCheck,
  others: boolean,
): Promise<PlanCheckResult> {
  context.machines.skipBecomeCheck(session);
  try {
    return { diagnostics: selectPlanDiagnostics(await checkRelatedObject(context, session, look), others) };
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
  const hasHostObject = kind.role !== "action" && readsHost(kind) && !wasSkipped(getFields(planned));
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
function handleHostError(context: ProviderContext, session: Session, error: unknown): PlanCheckResult {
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
  session: Session,
): Promise<PlanCheckResult> {
  try {
    await context.machines.checkBecome(session);
    return emptyCheckResult;
  } catch (error) {
    return handleHostError(context, session, error);
  }
}

/** Reads whether the host has a user, a group or the disk space that a step needs. */
export const readNeed = (
  context: ProviderContext,
  session: Session,
  need: Requirement,
): Promise<ReadResult<RequirementFacts>> =>
  context.facts.read(
    session,
    { type: "needs", read: { query: requirementsQuery } },
    need.type === "space" ? { type: need.type, name: need.path } : { type: need.type, name: need.name },
    "plan_check",
  );

/** Checks whether a resource type has any attribute that can be read back from the host. */
const readsHost = (kind: AnyStepImplementation): boolean =>
  attributeEntries(kind.schema).some(([, { observed }]) => observed);

const lacksPinnedValue = ({ schema }: AnyStepImplementation, object: PlainObject): boolean =>
  pinnedAttributes(schema).some((name) => object[name] instanceof Unknown);

/**
 * Fills in unknown attributes of a planned resource with values predicted from the host's current state. Attributes
 * marked `volatile` stay "known after apply".
 */
function withPredictedValues(kind: AnyStepImplementation, planned: Value, wanted: PlainObject): Value {
  const object = plainObject(planned);
  const known = Object.entries(wanted).filter(
    ([name]) => object[name] instanceof Unknown && !kind.schema.attributes[name]?.volatile,
  );
  return withPlain(kind.schema, planned, { ...object, ...Object.fromEntries(known) });
}

/**
 * Returns the SSH session for a planned resource. Returns undefined if the connection settings are not known yet, or an
 * error result if they are invalid.
 */
function tryGetSession(context: ProviderContext, planned: Value): Session | PlanCheckResult | undefined {
  try {
    return getSession(context, getFields(planned)!.get("ssh"));
  } catch (error) {
    if (error instanceof UnknownSshSettingsFailure) return undefined;
    if (error instanceof InstanceFailure) return { diagnostics: [error.diagnostic] };
    throw error;
  }
}

/**
 * @module Reads the object of a changing step, and derives four results: its problems, whether it has anything to do,
 * the details that the plan shows, and the computed attributes that can be predicted.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { hasErrors, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { ownObject } from "../../model/created-keys.ts";
import type { Reach } from "../../model/transition.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import { createIsSet, toPlanRequest, withoutUndefined } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { allAccounts } from "../../resources/framework/reach.ts";
import type { Requirement } from "../../resources/framework/requirements/check-requirement.ts";
import { reportUnmetRequirement } from "../../resources/framework/requirements/check-requirement.ts";
import { type RequirementFacts, requirementsQuery } from "../../resources/framework/requirements/facts.ts";
import {
  asDiagnostic,
  ensureUnsafePathReported,
  selectPlanDiagnostics,
} from "../../resources/framework/setting-diagnostics.ts";
import { buildApplyOperations, checkStep } from "../../resources/framework/step-lifecycle.ts";
import { diffStepFiles } from "../../resources/framework/text/file-edit.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import type { Forecast } from "../../revision/forecast.ts";
import { upToDate } from "../../revision/forecast.ts";
import { toSettingChanges } from "../../revision/setting-change.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { listContentHashes, pinnedAttributes } from "../../values/schema/attribute-flags.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { isNull, Unknown, type Value } from "../../values/value.ts";
import {
  findIgnoredOnAdoption,
  preserveIgnoredSettings,
  withHostValues,
} from "../adoption/ignored-settings.ts";
import { isStockFile } from "../adoption/is-stock-file.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { getDesiredSettings } from "../apply/decoded-step.ts";
import { getPlannedRemovals, withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { listCovers } from "../covers/list-covers.ts";
import { checkExposure } from "../exposure/plan-exposure.ts";
import {
  deferOperationNeeds,
  deferUnmetRequirement,
  forecastOperations,
  listErrorKeys,
  listExpectedErrors,
} from "../forecast/forecast-apply.ts";
import { getDeclaredReach, getExtent } from "../forecast/instance-transition.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import { withPermissionAdvice } from "../hosts/host-diagnostics.ts";
import { getEditHistory, hasCompleteEdits, hasLaterEdits } from "../later-edits/conceal-edits.ts";
import { withoutDigest } from "../objects/without-digest.ts";
import { listReleasedParts } from "../ownership/declared-objects.ts";
import { getStoredOwnership } from "../ownership/get-ownership.ts";
import { listOwnerClaims } from "../ownership/owner-claims.ts";
import { createTrustTest } from "../path-rule/create-trust-test.ts";
import type { PlanRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { hasCopiedContent } from "../read/describe-drift.ts";
import { withholdContents } from "../read/untrusted-reads.ts";
import { decodePlanned, privateDataForCreate } from "../stored/planned-private-data.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { describeExistingObject } from "./existing-object.ts";
import {
  checkRelatedToStep,
  getRunContext,
  getSideEffects,
  type PlanCheckResult,
} from "./plan-check-result.ts";

/** The planned change of an instance, together with the inputs from which it was decided. */
export interface PlanCheckInput extends PlannedValuesAndAction, Pick<PlanRequest, "sensitivePaths"> {
  /** The resource's configuration, as passed in the plan request. */
  readonly config: Value;
  readonly local: LocalFiles;
  readonly prior: Value;
  readonly priorPrivate: Uint8Array;
  /** See `PlanRequest.followsOtherHosts`. */
  readonly followsOtherHosts?: boolean;
  /** See `PlanRequest.isFinal`. */
  readonly isFinal?: boolean;
  /** See `PlanRequest.checksRunConditions`. */
  readonly checksRunConditions?: boolean;
  /** See `Decision.cover`. */
  readonly cover?: string | null | undefined;
  /** Whether the changeable attributes must be read after a pending wait (rule L2). */
  readonly defersFacts?: boolean;
}

/** A step whose object is read for the plan checks. */
interface CheckedStep extends PlanCheckInput {
  readonly context: ProviderContext;
  readonly kind: StepKind;
  readonly session: ReadOnlySession;
  /** The planned settings, including the write-only and advisory ones. */
  readonly object: PlainObject;
  /** The key of the instance in `EarlierChanges`. */
  readonly instance: string;
  readonly needs: readonly Requirement[];
  /** Whether the change starts to manage an object, which may already exist. */
  readonly isNew: boolean;
}

/** A step together with the results of its reads. */
type InspectedStep = Awaited<ReturnType<typeof inspectStep>>;

/** The operations that an apply would perform on the host as it is now, or undefined if they cannot be determined. */
type ExpectedOperations = readonly Operation[] | undefined;

/**
 * Checks the create, update or replacement of a step against its host.
 * @throws HostError if the host cannot be queried
 */
export async function checkAgainstHost(checked: CheckedStep): Promise<PlanCheckResult> {
  const step = await inspectStep(checked);
  const { context, kind, object, found } = step;
  const related = await checkRelatedToStep(step, object, found, step.isNew ? undefined : step.stored);
  const operations = isObservable(kind.schema)
    ? await forecastOperations(context, kind, step.change, found)
    : undefined;
  const reach = getDeclaredReach(kind, object, step.prior, getFacts(found));
  const details = describeChange(step);
  return {
    ...findProblems(step, operations, reach, related, await checkExposure(step, operations)),
    ...details,
    ...(step.isStock && details.found !== undefined && { isStock: true }),
    forecast: await getForecast(step, operations, details.besides?.pendingPaths),
    ...predictAttributes(step),
    reach,
    covers: listCovers(kind.type, step.planned, getFacts(found)),
    ...(found.state === "present" && { facts: found.facts }),
    ...(found.state === "unreadable" && { readFailure: found.cause }),
    ...(found.realNames && { realNames: found.realNames }),
  };
}

/** Reads the host in one round trip. Steps that are planned concurrently have recorded their changes when it ends. */
async function inspectStep(step: CheckedStep) {
  const { context, kind, session, object, isNew, decision, config, prior, priorPrivate } = step;
  const purpose = isNew || hasCopiedContent(kind, prior) ? "plan_create" : "plan_check";
  const isPlannedCreate = decision.action === "create" && context.walk.applyPhase !== "yes";
  const read = () =>
    Promise.all([
      context.facts.read(session, kind, object, purpose),
      context.machines.register(session),
      isPlannedCreate && isStockFile(context, session, kind, object),
      ...step.needs.map((need) => readNeed(context, session, need)),
    ]);
  // An apply plans each step again. The read must not see the half-done work of another step, such as unpacked packages.
  const lock = isWhollyKnown(config) ? lockKey(step, getDesiredSettings(kind, step)) : undefined;
  const [found, machineWarning, isStock, ...needed] = await (lock
    ? context.locks.withLock([], read, [lock])
    : read());
  const host = getRoute(session);
  await context.plannedChanges.on(host).changes.whenDecided();
  const resumed = isNew ? findResumedCreate(step) : undefined;
  return {
    ...step,
    found,
    machineWarning,
    isStock,
    /** The facts for each of `needs`. */
    needed,
    /** Whether an interrupted run began to create the object, so that it is not adopted. */
    isResumed: resumed !== undefined,
    /** The change as the apply will receive it. */
    change: { ...step, priorPrivate: resumed ?? priorPrivate },
    stored: isNull(prior)
      ? undefined
      : withExplicitSettingsOnly(kind, plainObject(prior), decodePrivate(kind.schema, priorPrivate)),
    changes: isNew ? [] : toSettingChanges(decision.edits, kind.schema),
    removals: getPlannedRemovals(step),
    hasOthers:
      step.followsOtherHosts === true || context.plannedChanges.on(host).changes.hasOthers(step.instance),
    run: getRunContext(context, session),
  };
}

/** Returns the private data for a create that an interrupted run has begun, or undefined for any other create. */
function findResumedCreate({ kind, priorPrivate, object }: CheckedStep): Uint8Array | undefined {
  const created = privateDataForCreate(kind.schema, priorPrivate, String(object.id), undefined);
  return decodePlanned(created).begun === true ? created : undefined;
}

/**
 * Returns the problems in two forms. The diagnostics allow for other changes that may resolve a problem first. The
 * deferred errors assume that none does, and the review of the whole plan decides which of them remain.
 */
function findProblems(
  step: InspectedStep,
  operations: ExpectedOperations,
  reach: Reach | undefined,
  related: readonly Diagnostic[],
  exposure: Pick<PlanCheckResult, "diagnostics" | "deferredErrors">,
): Pick<PlanCheckResult, "diagnostics" | "deferredErrors"> {
  const { kind, session, object, found, hasOthers, run } = step;
  // Disk space is only needed for an upload.
  const needs = step.needs
    .map((need, i) => [need, step.needed[i]!] as const)
    .filter(([{ type }]) => type !== "space" || operations?.some((one) => one.do === "put"));
  const own = withPathRefusal(runKindCheck(step, hasOthers), step, operations);
  const problems = [
    ...(step.machineWarning ? [step.machineWarning] : []),
    ...own,
    ...related,
    ...needs.flatMap(([need, facts]) => reportUnmetRequirement(need, facts, hasOthers, run.plannedClaims)),
  ].map((one) => withPermissionAdvice(session.login, one));
  const diagnostics = [
    ...selectPlanDiagnostics(
      ensureUnsafePathReported(problems, withoutDigest(String(object.id)), found),
      hasOthers,
    ),
    ...exposure.diagnostics,
  ];
  // No failure is certain if the step may be skipped.
  if (object.when instanceof Unknown) return { diagnostics };
  // A kind that only manages paths reports the same problems whether or not other steps change the host.
  const alone =
    hasOthers && kind.occupies.reach !== "paths"
      ? withPathRefusal(runKindCheck(step, false), step, operations)
      : own;
  const unmet = needs.flatMap(([need, facts]) => deferUnmetRequirement(need, facts, run.plannedClaims));
  const user = getEffectiveUser(session.login);
  const expected = listExpectedErrors(alone, unmet.length > 0 ? [] : operations).map((error) => {
    const extent = getExtent(kind.type, step.planned, { realNames: found.realNames });
    // Whether another user than root can read a path also depends on that user's groups.
    const access = found.state === "unreadable" && user !== "root" ? allAccounts : [];
    return {
      error: withoutFailureCause(withPermissionAdvice(session.login, error)),
      dependsOn: [...listErrorKeys(error, extent.claims, reach ?? extent.reach), ...access],
      needsRepair: error.failureCause === "unsafe-path",
    };
  });
  return {
    diagnostics,
    deferredErrors: [
      ...expected,
      ...unmet,
      ...(exposure.deferredErrors ?? []),
      ...deferOperationNeeds(operations ?? [], createTrustTest(session)),
    ],
  };
}

/** Adds the refusal of an unsafe path that only the operations reveal, so that the plan at least warns about it. */
function withPathRefusal(
  checked: readonly Diagnostic[],
  { found, hasOthers }: InspectedStep,
  operations: ExpectedOperations,
): readonly Diagnostic[] {
  const refusal = operations?.find((one) => one.do === "refuse");
  if (refusal?.failureCause !== "unsafe-path") return checked;
  // Without other changes, the review always confirms the deferred error.
  const isReported = !hasOthers || hasErrors(checked) || found.state === "unreadable";
  return isReported ? checked : [...checked, asDiagnostic(refusal)];
}

function runKindCheck(step: InspectedStep, hasOtherChanges: boolean): readonly Diagnostic[] {
  const { kind, session, object, found, stored, priorPrivate, changes, removals, run } = step;
  const prior = stored && {
    prior: stored,
    ownership: getStoredOwnership(decodePrivate(kind.schema, priorPrivate)),
  };
  const context = {
    ...prior,
    changes,
    removals,
    hasOtherChanges,
    ...run,
    usesExecCommand: session.login.execCommand !== undefined,
    mayBeTrusted: createTrustTest(session),
    isConfigured: (name: string) => plainObject(step.config)[name] !== null,
    hasDrifted: (name: string) => step.decision.drift.some(({ path }) => getRootName(path) === name),
  };
  return withholdContents(kind, checkStep(kind, { object, found, context }));
}

/** Returns the circumstances in which the change has nothing to do, if there are any. */
async function getForecast(
  step: InspectedStep,
  operations: ExpectedOperations,
  paths: readonly string[] | undefined,
): Promise<Forecast | undefined> {
  // An empty list of pending paths is the stronger forecast, because it also holds after earlier changes.
  if (paths?.length !== 0 && operations?.length === 0 && !(await lacksLaterEdits(step))) return upToDate;
  if (paths !== undefined) return { outcome: "up_to_date_without", paths };
  if (operations === undefined || operations.length === 0) return undefined;
  return (await onlyReleasesParts(step)) ? { outcome: "up_to_date_if_shared" } : undefined;
}

/** The step that delivers a file also applies the later edits, which are not among its own operations. */
const lacksLaterEdits = async ({ context, kind, session, prior, planned, priorPrivate }: InspectedStep) =>
  hasLaterEdits(prior, planned) &&
  !(await hasCompleteEdits(context, session, getEditHistory(context, kind, prior, planned, priorPrivate)));

/** Checks whether all operations of an update remove parts that the step no longer declares. */
async function onlyReleasesParts({
  context,
  kind,
  change,
  isNew,
  stored,
  object,
  found,
}: InspectedStep): Promise<boolean> {
  if (change.decision.action !== "update" || isNew || stored === undefined) return false;
  const getClaims = (value: Value) => listOwnerClaims(kind, value, { realNames: found.realNames });
  const kept = [
    ...(stored.id === object.id ? [] : [ownObject]),
    ...listReleasedParts(getClaims(change.prior), getClaims(change.planned)),
  ];
  if (kept.length === 0) return false;
  return (await forecastOperations(context, kind, { ...change, kept }, found))?.length === 0;
}

/** Returns the details that the plan shows: the object to adopt, the side effects and the diffs. */
function describeChange(step: InspectedStep): Partial<PlanCheckResult> {
  const { kind, config, planned, object, found, isNew, isResumed, removals } = step;
  const existing = isNew ? describeExistingObject(kind, config, object, found, planned, isResumed) : {};
  if (found.state !== "present") return existing;
  const { facts } = found;
  // An adopted object keeps the values of its ignored settings (rule D2), so they must not appear as changes.
  const ignored =
    isNew && !isResumed ? findIgnoredOnAdoption(kind, planned, object, found) : new Set<string>();
  const effective = isWhollyKnown(config) ? withHostValues(kind, object, found, ignored) : object;
  const prior = isNew ? undefined : step.stored;
  const getOperations = (known: PlainObject) =>
    buildApplyOperations(kind, {
      object: preserveIgnoredSettings(kind, known, facts, ignored),
      found,
      prior,
      removals,
    });
  const request = { ...toPlanRequest(kind, object), facts, localFiles: step.local };
  return {
    ...getSideEffects(kind, found, effective, removals, {
      changes: step.changes,
      localFiles: step.local,
      ...(prior && { prior }),
    }),
    contents: listContentHashes(kind.schema).some((name) => ignored.has(name))
      ? undefined
      : kind.plan?.contents?.(request, hasCopiedContent(kind, step.prior)),
    fileDiffs: kind.plan?.editedFiles && diffStepFiles(kind, { facts, object, getOperations }),
    ...existing,
  };
}

/**
 * Fills in the unknown attributes of a new object, or of one that lacks a pinned value, from the host's current state.
 * Attributes marked `volatile` stay "known after apply".
 */
function predictAttributes(step: InspectedStep): Pick<PlanCheckResult, "planned"> {
  const { context, kind, session, instance, object, planned, found, run } = step;
  if (kind.plan?.predict === undefined) return {};
  if (step.cover && context.walk.applyPhase === "no") return {};
  const isEnabledNow = wasSkipped(getFields(step.prior)) && !(object.when instanceof Unknown);
  const isCreated = step.isNew && (step.decision.action === "create" || isEnabledNow);
  if (!isCreated && !pinnedAttributes(kind.schema).some((name) => object[name] instanceof Unknown)) return {};
  const current = withoutUndefined(
    kind.plan.predict({
      ...toPlanRequest(kind, object),
      isSet: createIsSet(plainObject(step.config)),
      facts: getFacts(found),
      plannedClaims: run.plannedClaims,
    }),
  );
  const isDeferred = (name: string) => step.defersFacts && kind.schema.attributes[name]?.changeable;
  // The final plan must repeat the first prediction, even if the host has changed since (rule A2).
  const repeated = context.plannedChanges.predicted(
    getRoute(session),
    isCreated ? instance : `${instance} ${JSON.stringify(step.stored?.revision)}`,
    current,
  );
  const predicted = Object.entries(repeated).filter(([name]) => !isDeferred(name));
  // The wait is over. An unknown value would be rejected if the first plan did not notice a concurrent wait.
  if (context.walk.applyPhase === "yes")
    predicted.push(...Object.entries(current).filter(([name]) => isDeferred(name)));
  const open = plainObject(planned);
  const known = predicted.filter(
    ([name]) => open[name] instanceof Unknown && !kind.schema.attributes[name]?.volatile,
  );
  return { planned: withPlain(kind.schema, planned, { ...open, ...Object.fromEntries(known) }) };
}

/** Reads whether the host has a user, a group or the disk space that a step needs. */
export const readNeed = (
  context: ProviderContext,
  session: ReadOnlySession,
  need: Requirement,
): Promise<ReadResult<RequirementFacts>> =>
  context.facts.read(
    session,
    { type: "needs", read: { query: requirementsQuery } },
    { type: need.type, name: need.name },
    "plan_check",
  );

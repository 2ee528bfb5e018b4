/**
 * @module Plans one resource instance. It calls the provider as OpenTofu core does, then accounts for forced
 * replacements, lifecycle settings and changing dependencies.
 */

import {
  enforcedSettings,
  hasIdentityError,
  type PlanRequest,
  type PlanResponse,
  type Provider,
  privateDataForDelete,
} from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { Decision, DependencyChange, Reason } from "../../revision/plan-decision.ts";
import { isKeptByLiveCondition, isSkippedByCondition, wasSkipped } from "../../revision/skipped-instances.ts";
import type { InstanceKey } from "../../values/address.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { getFields, isWhollyKnown, rebuild, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { findSensitivePaths } from "../../values/schema/sensitive-paths.ts";
import { boolValue, isNull, nullValue, type Value } from "../../values/value.ts";
import type { InputTracer } from "../evaluate/ciphertexts/input-tracer.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { LoadedResource, ResourceTypeInfo } from "../evaluate/load-configuration.ts";
import type { InstanceBindings } from "../evaluate/names/instance-bindings.ts";
import type { ScopeFactory } from "../evaluate/names/scope-factory.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import type { CachingEvaluator } from "../evaluate/resources/cached-evaluation.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import type { RecordedResourceReference } from "../evaluate/resources/resource-values.ts";
import {
  conditionErrors,
  plannedCheckResult,
  unmetPostconditions,
  unmetPreconditions,
} from "./checks/instance-conditions.ts";
import { chooseAction, forcedReplacement } from "./choose-action.ts";
import { blameHost } from "./failed-hosts.ts";
import { type EvaluatedInstanceConfig, evaluateCachedConfig } from "./instance-config.ts";
import { createInstanceReporter, instanceLocation } from "./instance-diagnostics.ts";
import { internLogin, type ValueInterner } from "./objects/value-interner.ts";
import { markedObject, type PlannedInstance } from "./planned-instance.ts";
import { withRequestedRun } from "./requested-handlers.ts";
import { hostAddressChangedWarning } from "./stored/host-address-changes.ts";
import { destroyPreventedError } from "./stored/plan-instance-deletion.ts";
import { isHeldMissing, type RefreshedInstance } from "./stored/refresh.ts";
import { withUnchangedSettings } from "./undecrypted-settings.ts";

/** The inputs for planning one resource instance. */
export interface InstanceToPlan {
  /** The instance's configuration, if it has already been evaluated and validated. */
  readonly validated: EvaluatedInstanceConfig | undefined;
  readonly loaded: LoadedResource;
  readonly subject: InstanceIdentity;
  readonly key: InstanceKey;
  readonly self: InstanceBindings;
  /** The stored instance after the refresh, or undefined if it is not in the state. */
  readonly refreshed: RefreshedInstance | undefined;
  /** The object that an interrupted run had started to create, if any. */
  readonly interruptedCreate: RefreshedInstance | undefined;
  /** Whether an earlier apply was interrupted while updating this object, which may therefore be partly updated. */
  readonly unsettled: boolean;
  /** See `PlanRequest.followsOtherHosts`. */
  readonly followsOtherHosts: boolean;
  /** Whether the configuration refers to a live read, such as `read_file`. */
  readonly usesReads?: boolean;
  readonly removals?: PlanRequest["removals"];
  /** See `PlanRequest.followsWait`. */
  readonly followsWait?: boolean;
  /** See `PlanRequest.checksRunConditions`. */
  readonly checksRunConditions?: boolean;
  readonly recordableAs?: PlanRequest["recordableAs"];
  /** See `PlanRequest.joinsRun`. */
  readonly joinsRun?: boolean;
  /** The reason to replace the object regardless of its configuration: `-replace` or `replace_triggered_by`. */
  readonly replacing: Reason | undefined;
  /** Whether the instance edits a file that an earlier step no longer delivers. See `orphaned-edits.ts`. */
  readonly isOrphanedEdit?: boolean;
  /** Is present only with `-untrusted`, where the values of encrypted files are unknown. */
  readonly inputTracer?: InputTracer | undefined;
  /** Deduplicates SSH settings, so that instances on the same host share one copy in memory. */
  readonly share: ValueInterner;
  /** Returns the planned changes of the instances that this instance refers to. */
  readonly dependencies: (
    referring: Pick<PlannedInstance, "accesses" | "subject">,
  ) => readonly DependencyChange[];
}

/** The objects that all instances of a plan share. */
interface InstancePlanner {
  readonly scopes: ScopeFactory;
  readonly evaluator: CachingEvaluator;
  readonly provider: Provider;
}

/**
 * Evaluates, validates and plans one instance, and checks its conditions.
 *
 * @returns the planned instance, or undefined if errors were reported
 */
export async function planInstance(
  instance: InstanceToPlan,
  { scopes, evaluator, provider }: InstancePlanner,
  problems: DiagnosticCollector,
): Promise<PlannedInstance | undefined> {
  const { loaded, subject, self, refreshed } = instance;
  const { type, resource } = loaded;
  const reportAny = createInstanceReporter(problems, subject, resource.body, resource.range);
  const reportFromHost = (diagnostics: readonly Diagnostic[]): boolean => {
    blameHost(problems, subject, diagnostics);
    return reportAny(diagnostics);
  };
  // An expression such as `jsondecode(step.read.content)` fails because of the content that was read.
  const report = instance.usesReads ? reportFromHost : reportAny;
  // All instances share the source location of a condition, so each diagnostic must name its instance.
  const withLocation = (reported: readonly Diagnostic[]) =>
    reported.map((one) => ({ ...instanceLocation(subject), ...one }));
  const before = unmetPreconditions(loaded, self, scopes);
  if (!report(withLocation(conditionErrors(before)))) return undefined;
  const accesses: RecordedResourceReference[] = [];
  const evaluated = instance.validated ?? evaluateCachedConfig(instance, evaluator, accesses, report);
  if (evaluated === undefined) return undefined;
  const configured = withUnchangedSettings(instance, evaluated);
  const { marks, unchangedSecrets } = configured;
  const config = internLogin(configured.config, subject.host, instance.share);
  const stored = findExistingObject(instance, config);
  const hide = (reported: readonly Diagnostic[]) => withoutSecrets(reported, config, marks);
  if (instance.validated === undefined && !report(hide(provider.validateResourceConfig(type.name, config))))
    return undefined;

  const addressWarning = refreshed === undefined ? undefined : hostAddressChangedWarning(refreshed);
  if (addressWarning !== undefined) problems.report(addressWarning);
  const dependencies = stored === undefined ? [] : instance.dependencies({ accesses, subject });
  const forced = stored && forcedReplacement(stored, getReplaceReason(instance, stored.object, config));
  const input = { forced, instance, config, marks, unchangedSecrets, existing: stored, dependencies };
  const { existing, ...responses } = await requestPlans(provider, input);
  const unmet = [...responses.first.diagnostics, ...responses.final.diagnostics].find(isHeldNeed);
  if (unmet !== undefined) {
    reportAny(hide([{ ...unmet, severity: "warning", summary: "Skipped because of a hold" }]));
    return skipInstance(instance, { config, marks }, { scopes, evaluator, provider }, problems);
  }
  if (
    !reportFromHost(hide(responses.first.diagnostics)) ||
    !reportFromHost(hide(responses.final.diagnostics))
  )
    return undefined;
  const decision = buildDecision(responses, instance, { existing, forced }, dependencies);
  if (decision.action === "replace" && loaded.lifecycle.preventDestroy && !loaded.lifecycle.skipDestroy) {
    reportAny([destroyPreventedError(subject, "replaced")]);
    return undefined;
  }
  const planned = toPlannedInstance(responses, { instance, config, marks, existing, decision, accesses });
  const after =
    loaded.lifecycle.postconditions.length === 0
      ? []
      : unmetPostconditions(loaded, self, markedObject(type, planned.planned, planned.marks), scopes);
  if (!reportFromHost(withLocation(conditionErrors(after)))) return undefined;
  const conditions = plannedCheckResult(loaded, subject.address, [...before, ...after]);
  return conditions === undefined ? planned : { ...planned, conditions };
}

/** The object of an interrupted create counts only if its step is now disabled, so that a replacement removes it. */
function findExistingObject(
  { refreshed, interruptedCreate, loaded }: InstanceToPlan,
  config: Value,
): RefreshedInstance | undefined {
  const fields = getFields(config)!;
  const isAbandoned =
    isSkippedByCondition(fields) && !isKeptByLiveCondition(fields) && isObservable(loaded.type.schema);
  const found = refreshed ?? (isAbandoned ? interruptedCreate : undefined);
  if (found === undefined || isNull(found.object)) return undefined;
  return refreshed ?? { ...found, private: privateDataForDelete(loaded.type.schema, found.private) };
}

const isHeldNeed = ({ code }: Diagnostic): boolean => code === "needs-held-object";

/**
 * Plans an instance that needs a held, missing object (rule D1). A stored one stays as it is, even if its own object is
 * missing, so that its handlers do not run. A new one is planned as if its `when` were false.
 */
function skipInstance(
  instance: InstanceToPlan,
  { config, marks }: EvaluatedInstanceConfig,
  planner: InstancePlanner,
  problems: DiagnosticCollector,
): PlannedInstance | Promise<PlannedInstance | undefined> | undefined {
  const { refreshed } = instance;
  if (refreshed !== undefined) {
    const object = isNull(refreshed.object) ? refreshed.before : refreshed.object;
    return planUnselectedInstance({ ...instance, refreshed: { ...refreshed, object } });
  }
  // The apply would evaluate the condition again if any value were unknown.
  const known = rebuild(config, (value) => (isWhollyKnown(value) ? value : nullValue(value.type)));
  const validated = { config: setPath(known, at("when"), () => boolValue(false)), marks };
  return planInstance({ ...instance, validated, interruptedCreate: undefined }, planner, problems);
}

/**
 * Returns the engine's reason to replace an instance. An orphaned edit that is being disabled is simply removed, and
 * `-replace` is ignored for an instance that stays skipped.
 */
function getReplaceReason(
  { replacing, isOrphanedEdit, loaded }: InstanceToPlan,
  stored: Value,
  config: Value,
): Reason | undefined {
  if (isSkippedByCondition(getFields(config)!) !== true)
    return replacing ?? (isOrphanedEdit ? { kind: "no_longer_delivered" } : undefined);
  const staysSkipped = wasSkipped(getFields(stored)) && !loaded.resource.origin?.runsOnRequest;
  return staysSkipped && replacing?.kind === "requested" ? undefined : replacing;
}

/** An instance with its evaluated configuration and existing object, ready to be sent to the provider. */
interface ProviderPlanInput extends EvaluatedInstanceConfig {
  readonly instance: InstanceToPlan;
  /** The existing object, or undefined if the instance is new or its object has disappeared. */
  readonly existing: RefreshedInstance | undefined;
}

function toPlannedInstance(
  { first, final }: ProviderPlanResponses,
  {
    instance,
    config,
    marks,
    existing,
    decision,
    accesses,
  }: ProviderPlanInput & Pick<PlannedInstance, "decision" | "accesses">,
): PlannedInstance {
  const { loaded, subject, key, self, interruptedCreate, unsettled } = instance;
  const { type, resource } = loaded;
  // An unchanged instance reuses the stored object as its configuration and planned value, which saves memory with
  // thousands of instances.
  const unchanged = decision.action === "none" ? existing!.object : undefined;
  const planned = unchanged ?? final.planned;
  const realNames = final.realNames ?? existing?.realNames;
  return {
    subject,
    resource: resource.address,
    key,
    type,
    loaded,
    existing,
    priorPrivate: priorPrivateData(instance, existing, config),
    unsettled,
    self,
    config: unchanged ?? config,
    planned,
    plannedPrivate: final.private,
    marks: withSchemaMarks(marks, type, planned),
    decision,
    accesses,
    wanted: enforcedSettings(type.schema, config),
    ...(interruptedCreate && { hasInterruptedCreate: true }),
    ...(interruptedCreate && !isNull(interruptedCreate.object) && { resumesCreate: true }),
    ...(realNames && { realNames }),
    ...((first.currentFiles ?? final.currentFiles) && {
      currentFiles: { ...first.currentFiles, ...final.currentFiles },
    }),
    ...(final.addSecrets && { addSecrets: final.addSecrets }),
    ...(final.deferredErrors && { deferredErrors: final.deferredErrors }),
    ...(first.removalErrors && { removalErrors: first.removalErrors }),
    ...(existing === undefined && final.unseen && { unseen: true }),
  };
}

/**
 * Adds the attributes that the schema declares sensitive to an instance's sensitive paths. If the configuration does
 * not add any paths, a shared array is returned to save memory.
 */
function withSchemaMarks(
  marks: readonly ValuePathWithMarks[],
  type: ResourceTypeInfo,
  object: Value,
): readonly ValuePathWithMarks[] {
  const reported = findSensitivePaths(type, object);
  return marks.length === 0 ? reported : [...marks, ...reported];
}

/**
 * Returns a no-op plan for an instance that options such as `-target` exclude, or undefined if the instance is not in
 * the state.
 */
export function planUnselectedInstance({
  loaded,
  subject,
  key,
  self,
  refreshed,
}: Pick<InstanceToPlan, "loaded" | "subject" | "key" | "self" | "refreshed">): PlannedInstance | undefined {
  if (refreshed === undefined) return undefined;
  const { object, marks } = refreshed;
  return {
    subject,
    resource: loaded.resource.address,
    key,
    type: loaded.type,
    loaded,
    existing: refreshed,
    priorPrivate: refreshed.private,
    unsettled: false,
    self,
    config: object,
    planned: object,
    plannedPrivate: refreshed.private,
    marks,
    decision: { action: "none", reasons: [], edits: [], drift: [], requiresReplace: [] },
    accesses: [],
  };
}

interface ProviderPlanResponses {
  /** The provider's response to the first plan request, which normally concerns the existing object. */
  readonly first: PlanResponse;
  /** For a replacement, the provider's plan for the new object. Otherwise it is the same as `first`. */
  readonly final: PlanResponse;
}

const noPrivate = new Uint8Array();

/**
 * Returns the private state to send to the provider. After an interrupted create, the data from that attempt is sent,
 * so that the provider does not treat the half-created object as pre-existing.
 */
function priorPrivateData(
  { refreshed, interruptedCreate }: InstanceToPlan,
  existing: RefreshedInstance | undefined,
  config: Value,
): Uint8Array {
  if (existing !== undefined) return existing.private;
  // A killed run may have removed the object of a disabled step, which must still count as applied for its handlers.
  const isGone = refreshed !== undefined && !refreshed.rebuilt && refreshed.movedFrom === undefined;
  if (isGone && isSkippedByCondition(getFields(config)!) && !isKeptByLiveCondition(getFields(config)))
    return refreshed.stored.private;
  return interruptedCreate === undefined || isNull(interruptedCreate.object)
    ? noPrivate
    : interruptedCreate.private;
}

/**
 * Requests a plan for the existing object from the provider, and a second plan for the new object if a replacement is
 * required.
 */
async function requestPlans(
  provider: Provider,
  input: ProviderPlanInput & {
    readonly forced: Reason | undefined;
    readonly dependencies: readonly DependencyChange[];
  },
): Promise<ProviderPlanResponses & Pick<ProviderPlanInput, "existing">> {
  const { instance, config, marks, existing, forced, dependencies } = input;
  const isMissing = existing !== undefined && isHeldMissing(existing);
  const planCreate = () => requestPlans(provider, { ...input, existing: undefined, forced: undefined });
  if (isMissing && forced !== undefined) return planCreate();
  const createRequest: PlanRequest = {
    type: instance.loaded.type.name,
    config,
    instance: instance.subject,
    prior: nullValue(config.type),
    priorPrivate: priorPrivateData(instance, existing, config),
    dependencies,
    sensitivePaths: marks.map(({ path }) => path),
    ...(instance.followsWait !== undefined && { followsWait: instance.followsWait }),
    ...(instance.followsOtherHosts && { followsOtherHosts: true }),
    ...(instance.removals?.length && { removals: instance.removals }),
    ...(instance.checksRunConditions && { checksRunConditions: true }),
    ...(instance.recordableAs && { recordableAs: instance.recordableAs }),
    ...(input.unchangedSecrets?.length && { unchangedSecrets: input.unchangedSecrets }),
    ...(instance.joinsRun && { joinsRun: true }),
    ...(forced === undefined && { mayInherit: true }),
  };
  if (existing === undefined || forced !== undefined) {
    // A replacement is planned without prior state, which would skip the check that a disk still has the expected UUID.
    // Plan against the existing object first, so that a swapped disk is reported as an error.
    if (existing !== undefined && hasIdentityError(existing.object)) {
      const checked = await provider.planResource({ ...createRequest, prior: existing.object });
      if (hasErrors(checked.diagnostics)) return { first: checked, final: checked, existing };
    }
    const response = await provider.planResource(createRequest);
    return { first: response, final: response, existing };
  }
  const { unsettled } = instance;
  const request = {
    ...createRequest,
    prior: existing.object,
    unsettled,
    ...(existing.unreached && { isUnreached: true }),
  };
  let first = await provider.planResource(request);
  // Only the plugin protocol needs a replacement to create the missing object of a stored instance.
  if (isMissing && first.requiresReplace.length > 0) {
    const created = await planCreate();
    return { ...created, first: { ...created.first, diagnostics: first.diagnostics } };
  }
  // The checks and side effects of a removal do not apply to an object that stays.
  if (first.requiresReplace.length > 0 && instance.loaded.lifecycle.skipDestroy)
    first = await provider.planResource({ ...request, forgets: true });
  const replaces = first.requiresReplace.length > 0 && !hasErrors(first.diagnostics);
  return { first, final: replaces ? await provider.planResource(createRequest) : first, existing };
}

/**
 * Builds the final action and reasons for an instance by combining the provider's plan with forced replacements,
 * `create_before_destroy` and changed dependencies.
 */
function buildDecision(
  { first, final }: ProviderPlanResponses,
  { loaded, refreshed, interruptedCreate }: InstanceToPlan,
  { existing, forced }: Pick<ProviderPlanInput, "existing"> & { readonly forced: Reason | undefined },
  dependencies: readonly DependencyChange[],
): Decision {
  const chosen = chooseAction(first, existing, refreshed, forced);
  // The instances of a step can then share one decision.
  if (chosen.action === "none" && first.decision.action === "none" && first.decision.reasons.length === 0)
    return withRequestedRun(first.decision, loaded.resource.origin, final.planned);
  const { forecast: _, ...decision } = { ...first.decision, ...chosen };
  const { action } = decision;
  const { forecast } = final.decision;
  return {
    ...withRequestedRun(decision, loaded.resource.origin, final.planned),
    // The host cannot show how far the interrupted first run of a command got.
    ...(interruptedCreate &&
      action === "create" &&
      !isObservable(loaded.type.schema) && { reasons: [...decision.reasons, { kind: "last_apply_failed" }] }),
    // The first plan of a replacement inherits unset settings from the old object, which the apply does not enforce.
    ...(forecast && { forecast }),
    ...(action === "replace" &&
      (loaded.lifecycle.skipDestroy
        ? { keeps: "forgotten" }
        : loaded.createBeforeDestroy && { createFirst: true })),
    ...(dependencies.length === 0 || action === "none" ? {} : { dependencies }),
  };
}

/**
 * @module Passes each instance that OpenTofu or Terraform plans to `reviewPlan`. The plugin protocol does not send
 * addresses, so messages describe an instance by its type, ID and settings.
 */
import {
  type Change,
  createAliasSearch,
  createHostChangeCheck,
  createMigrationCheck,
  createObstacleCheck,
  createRepeatedRunCheck,
  describeDataLoss,
  describeObject,
  describeStoredHost,
  enforcedSettings,
  hostAliasError,
  PartialView,
  type PlanRequest,
  type PlanResponse,
  type Provider,
  type RealNames,
  removalDeletesData,
  removesObject,
  reviewPlan,
} from "../../src/core/index.ts";
import { type Diagnostic, hasErrors, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import { getDeclaredRoute } from "../../src/host/login/index.ts";
import { wasSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, getPath } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isConfigurable } from "../../src/values/schema/schema.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { valueKey } from "../../src/values/value-lookup-key.ts";
import { detectDestroy } from "./engine-command.ts";
import { createKeptObjectCheck } from "./kept-object-warnings.ts";
import { withPlanDiagnostics } from "./plan-diagnostics.ts";
import { createWeakeningCheck } from "./weakening-warnings.ts";

/**
 * Wraps a provider that users run through OpenTofu or Terraform directly. Its plans keep the objects that are still
 * declared, or fail. They also report conflicts, and changes that delete data, weaken a host or leave an object behind.
 */
export function withPlanReview(provider: Provider): Provider {
  let view = new PartialView();
  let checkWeakening = createWeakeningCheck();
  let checkRepeatedRun: ReturnType<typeof createRepeatedRunCheck> = () => [];
  const checkAlias = createAliasCheck();
  const checkMigration = createMigrationCheck();
  const checkObstacle = createObstacleCheck();
  let checkHostChange: ReturnType<typeof createHostChangeCheck> = () => [];
  const checkKeptObject = createKeptObjectCheck();
  const namesFromReads = new Map<string, RealNames>();
  const findNames = (type: string, object: Value) => namesFromReads.get(hostObjectKey(type, object));
  const readResource: Provider["readResource"] = async (request) => {
    const response = await provider.readResource(request);
    if (response.realNames !== undefined)
      namesFromReads.set(hostObjectKey(request.type, response.state), response.realNames);
    return response;
  };
  /** Terraform can plan a destroy before the refresh, and `-refresh=false` skips it. */
  const readNamesOfDestroyed = async (
    { type, prior, priorPrivate }: PlanRequest,
    { decision }: PlanResponse,
  ) => {
    const deletes = decision.action === "delete" && decision.keeps === undefined;
    if (!deletes || !removalDeletesData(type, prior)) return undefined;
    const response = await readResource({ type, current: prior, private: priorPrivate, isEnding: true });
    return response.realNames;
  };
  const configure: Provider["configure"] = (config) => {
    // OpenTofu configures the provider again for the apply, in which it plans the same instances a second time.
    view = new PartialView();
    checkWeakening = createWeakeningCheck();
    checkRepeatedRun = createRepeatedRunCheck(config);
    checkHostChange = createHostChangeCheck(config);
    return provider.configure(config);
  };
  const keptKeys = new WeakMap<PlanResponse, Change["kept"]>();
  const describeChange = async (request: PlanRequest, response: PlanResponse): Promise<Change> => ({
    ...toChange(provider, request, response),
    kept: keptKeys.get(response) ?? [],
    realNames: response.realNames ?? findNames(request.type, response.planned),
    priorRealNames: findNames(request.type, request.prior) ?? (await readNamesOfDestroyed(request, response)),
  });
  /** Plans a destroy again if other instances still declare its object. The engine plans most of them after the destroy. */
  const planResource: Provider["planResource"] = async (request) => {
    const response = await provider.planResource(request);
    const { action, keeps } = response.decision;
    if (action !== "delete" || keeps !== undefined) return response;
    // This error may be about another instance, so a second plan of this one would lose it.
    if (response.diagnostics.some(({ code }) => code === "access-removal-ambiguous")) return response;
    const hasObject =
      getPath(request.prior, at("on_remove")) !== undefined && !wasSkipped(getFields(request.prior));
    if (!hasObject || view.removals.isApplying || detectDestroy()) return response;
    await provider.waitForOtherPlans?.(request.prior);
    const kept = view.removals.findKept(await describeChange(request, response));
    if (kept.length === 0) return response;
    const keeping = await provider.planResource({ ...request, kept });
    keptKeys.set(keeping, kept);
    return keeping;
  };
  const applyResource: Provider["applyResource"] = (request) => {
    view.removals.isApplying = true;
    return provider.applyResource(request);
  };
  const checkBeforeApply = (change: Change): readonly Diagnostic[] => [
    ...checkObstacle(change),
    ...checkRepeatedRun(change),
    ...checkHostChange(change),
    ...checkAlias(change),
    ...checkMigration(change),
  ];
  const observed = { ...provider, readResource, planResource, applyResource, configure };
  return withPlanDiagnostics(observed, async (request, response, isApplying) => {
    if (hasErrors(response.diagnostics)) return [];
    const change = await describeChange(request, response);
    const { conflicts, hazards } = reviewPlan([change], view);
    if (hasErrors(conflicts)) return conflicts;
    // The apply plans the destroy of a deposed object, but keeps that object if its replacement has written it.
    const isDeposed = isApplying && response.decision.action === "delete";
    const isReported = ({ severity, code }: Diagnostic): boolean => {
      if (isApplying && code === "authority-stays-trusted") return false;
      return !isDeposed || severity === "error";
    };
    return [
      ...conflicts,
      ...warnAboutDataLoss(change),
      ...hazards.filter(isReported),
      ...(isApplying ? [] : checkBeforeApply(change)),
      ...checkWeakening(change),
      ...checkKeptObject(request, response.decision),
    ];
  });
}

/**
 * Wraps a provider whose complete plan has been reviewed, so that the apply reports conflicts between values that were
 * unknown in that plan.
 *
 * @param getView returns the view that all providers of the run share, or undefined while no check is needed
 */
export const withConflictChecks = (provider: Provider, getView: () => PartialView | undefined): Provider =>
  withPlanDiagnostics(provider, (request, response) => {
    const view = getView();
    if (view === undefined || hasErrors(response.diagnostics)) return [];
    return reviewPlan([toChange(provider, request, response)], view).conflicts;
  });

/** Returns a function to call for each change of a plan. It reports the first result of `createAliasSearch`. */
function createAliasCheck(): (change: Change) => readonly Diagnostic[] {
  const search = createAliasSearch<Change>();
  let found: ReturnType<typeof search>;
  return (change) => {
    if (found !== undefined) return [];
    found = search(change);
    if (found === undefined) return [];
    const { type, before } = found.removed;
    const removed = `${describeObject(type, before)} on ${describeStoredHost(before)}`;
    const advice =
      ' If you renamed a host, add a moved block, which "conn3x plan" prints. Otherwise, set on_host_removed = "forget" in the circuit, or forget the old instances with "state rm".';
    return [
      hostAliasError(removed, `another instance on ${describeStoredHost(found.declared.after)}`, advice),
    ];
  };
}

function toChange(
  { schema }: Provider,
  { type, config, prior, priorPrivate }: PlanRequest,
  { decision, planned, currentFiles, addSecrets, realNames }: PlanResponse,
): Change {
  const kind = schema.resources.get(type)!;
  const wanted = enforcedSettings(kind, config);
  const settings = [...wanted].filter(
    (name) =>
      isConfigurable(kind.attributes[name]!) &&
      kind.attributes[name]!.observed &&
      !isNull(getPath(config, at(name))!),
  );
  const name = describeObject(type, isNull(planned) ? prior : planned);
  return {
    type,
    decision,
    before: prior,
    after: planned,
    marks: [],
    priorPrivate,
    priorMarks: [],
    subject: { address: settings.length === 0 ? name : `${name} (${settings.join(", ")})` },
    // A replacement is planned twice, and both calls have the same configuration.
    resource: valueKey(config),
    wanted,
    currentFiles,
    addSecrets,
    realNames,
  };
}

/** The summary includes the object's name, because OpenTofu and Terraform collapse warnings with the same summary. */
function warnAboutDataLoss(change: Change): readonly Diagnostic[] {
  const loss = describeDataLoss(change);
  if (loss === undefined) return [];
  const removes = change.decision.keeps === undefined && removesObject(change) === "yes";
  return [
    warningDiagnostic(
      "data-will-be-deleted",
      `Data will be deleted: ${describeObject(change.type, removes ? change.before : change.after)}`,
      `When this plan is applied, ${loss}. If you need the data, back it up or do not apply this plan.`,
    ),
  ];
}

/** Returns a key that identifies an object by its type, ID and host. Other settings do not affect the key. */
const hostObjectKey = (type: string, object: Value): string =>
  JSON.stringify([type, getPath(object, at("id"))?.data, getDeclaredRoute(getPath(object, at("ssh")))]);

/** @module Plans a read, such as `stat`. Its results are either those of the host now, or unknown (rules L1, L2). */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { compareHostIds, getSshBlock } from "../../host/login/index.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { mayChangeKey } from "../../model/transition.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { isLiveRead, type LiveReadKind } from "../../resources/framework/kind.ts";
import {
  listRequirements,
  reportUnmetRequirement,
} from "../../resources/framework/requirements/check-requirement.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import { kinds } from "../../resources/index.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { decideDelete } from "../../revision/decide-instance-action.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { isUpToDate, upToDate } from "../../revision/forecast.ts";
import type { Decision } from "../../revision/plan-decision.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { once } from "../../values/memoize.ts";
import { getFields, getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { nullValue, objectValue, unknownValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { getOnboardingRole } from "../adoption/onboarding-role.ts";
import { mayModifyHost, toApply } from "../forecast/instance-transition.ts";
import { hostError, hostWarning } from "../hosts/host-diagnostics.ts";
import { readChecked } from "../path-rule/check-paths.ts";
import { readNeed } from "../plan/check-against-host.ts";
import { listCompletedChanges, toEarlierTransitions } from "../plan/completed-changes.ts";
import type { CompletedChange } from "../plan/earlier-changes.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { noLocalFiles } from "./local-files.ts";
import { estimateEffect, hasKnownSource, type ReadEffect } from "./read-causes.ts";

/** The results that a plan has obtained. `object` is undefined if only the apply can read them. */
interface PlannedResults extends Pick<PlanResponse, "diagnostics" | "unseen"> {
  readonly object?: Value;
}

/**
 * Completes the plan of a read. The caller must have planned all earlier steps of the host, and no later one.
 *
 * @param outcome the decision that the settings alone lead to
 */
export async function planLiveRead(
  context: ProviderContext,
  kind: LiveReadKind,
  request: PlanRequest,
  outcome: PlannedValuesAndAction,
): Promise<PlanResponse> {
  const { prior, config, priorPrivate } = request;
  const { decision } = outcome;
  const respond = (object: Value, { diagnostics, unseen }: PlannedResults): PlanResponse => {
    // Without a revision, a read can neither notify a handler nor start a maintenance.
    const planned = withValues(object, ["revision"], nullValue);
    const isUpdate = decision.action === "none" && !valuesEqual(planned, prior);
    return {
      planned,
      decision: {
        ...decision,
        ...(isUpdate && { action: "update", reasons: [{ kind: "invalidated", aspect: "result" }] }),
        forecast: upToDate,
      },
      requiresReplace: decision.requiresReplace,
      private: priorPrivate,
      diagnostics: [...outcome.diagnostics, ...diagnostics],
      ...(unseen && { unseen }),
    };
  };
  if (isSkippedByCondition(getFields(config)!) === true || hasErrors(outcome.diagnostics))
    return respond(outcome.planned, { diagnostics: [] });
  const { object, ...findings } = await obtainResults(context, kind, request, outcome);
  const deferred = withValues(outcome.planned, [...kind.liveRead.results, "outdated"], unknownValue);
  return respond(object ?? deferred, findings);
}

/** Checks whether a planned object is a read whose results are known, but must still be confirmed by the apply. */
export function hasTentativeResult(type: string, planned: Value): boolean {
  const kind = kinds.get(type);
  const fields = getFields(unmarkDeep(planned).value);
  if (!isLiveRead(kind) || fields === undefined || fields.get("known_in_plan")!.data === true) return false;
  const isKnown = (name: string) => isWhollyKnown(fields.get(name)!);
  return kind.liveRead.results.every(isKnown) && !isKnown("outdated");
}

async function obtainResults(
  context: ProviderContext,
  kind: LiveReadKind,
  request: PlanRequest,
  { planned, decision }: PlannedValuesAndAction,
): Promise<PlannedResults> {
  const { prior, config, priorPrivate, unsettled } = request;
  const stored = decodePrivate(kind.schema, priorPrivate);
  const isSettled = !unsettled && !stored.unsettled;
  const knownInPlan = getFields(config)!.get("known_in_plan")!.data;
  const isPinned = knownInPlan === true;
  // The plan during the apply takes this path too, so that it returns the same results once the address is known.
  if (isPinned && isSettled && !stored.unread && changesOnlyLogin(request, decision)) {
    const refreshed = kind.liveRead.results.map((name) => [name, getFields(prior)!.get(name)!] as const);
    const object = objectValue(new Map([...getFields(planned)!, ...refreshed]));
    return { object: withValues(object, ["outdated"], unknownValue), diagnostics: [] };
  }
  if (!isWhollyKnown(config)) return { diagnostics: [] };
  const { changes, isAssumed } = collectEarlierChanges(context, request);
  const step = toApply({ type: kind.type, decision, before: prior, after: planned });
  const estimate = (object: Value): ReadEffect => {
    // The plan that an external engine repeats during the apply lacks the unchanged steps, but must have the same result.
    const hasSource = () =>
      context.engine === "embedded" ? hasKnownSource(context, kind, object) : stored.hasSource === true;
    return estimateEffect({ kind, object, step, hasSource }, changes);
  };
  const isCurrent = decision.action === "none" && isSettled;
  // OpenTofu and Terraform plan again during the apply, and would reject a result that has changed in between.
  const isDeferred = context.engine !== "embedded";
  const followsChange = once(
    () => estimate(withValues(planned, kind.liveRead.results, nullValue)) !== "none",
  );
  // A refusal is certain unless an earlier change may affect the file.
  const rateRefusals = (diagnostics: readonly Diagnostic[]): readonly Diagnostic[] =>
    diagnostics.map((one) => (isRefusal(one) && !followsChange() ? { ...one, severity: "error" } : one));
  if (!isCurrent && !isPinned && (isDeferred || followsChange())) {
    const checksRefusal = !isCheckoutUntrusted() && mayRefuse(kind, planned);
    const early = checksRefusal ? await readHost(context, kind, planned, config) : undefined;
    return { diagnostics: rateRefusals(early?.diagnostics.filter(isRefusal) ?? []) };
  }
  const found = isCurrent
    ? { object: planned, diagnostics: kind.liveRead.listWarnings(plainObject(planned)) }
    : await readHost(context, kind, planned, config);
  if (found.object === undefined) return { ...found, diagnostics: rateRefusals(found.diagnostics) };
  const effect = estimate(found.object);
  if (effect === "none" && !isAssumed) return found;
  // The other hosts would wait in vain for a host that is down.
  const isUnreached = isCurrent && (request.isUnreached === true || stored.unread === true);
  const isExpected = effect === "likely" || (effect === "possible" && knownInPlan === false);
  if (isExpected && !isPinned && !isUnreached) return { diagnostics: [] };
  return { ...found, object: withValues(found.object, ["outdated"], unknownValue) };
}

/** Checks whether a read returns the content of a file, which it refuses if the file may be secret. */
const mayRefuse = ({ read, liveRead }: LiveReadKind, planned: Value): boolean =>
  read.query.hidesResponse === true &&
  liveRead.listWatchedPaths(plainObject(withValues(planned, liveRead.results, nullValue))) !== undefined;

const isRefusal = ({ code }: Diagnostic): boolean => code === "sensitivity-unset";

/**
 * Checks whether an update only changes the way to reach the host. `host_id` must confirm that the machine is the same
 * (rule C3), and the effective user must stay, because another user can read another result.
 */
function changesOnlyLogin({ prior, config }: PlanRequest, { action, reasons }: Decision): boolean {
  if (action !== "update") return false;
  if (compareHostIds(getSshBlock(prior), getSshBlock(config)) !== "same") return false;
  const keepsUser = ["user", "become", "become_user"].every(
    (name) => getPath(prior, at("ssh", name))?.data === getPath(config, at("ssh", name))?.data,
  );
  return keepsUser && reasons.every(({ paths }) => paths?.every((path) => getRootName(path) === "ssh"));
}

/**
 * Returns the changes that precede a read. The handlers and commands that `-adopt` is expected to record are left out if
 * nothing else changes the host, in which case `isAssumed` is true (rule C18).
 */
function collectEarlierChanges(context: ProviderContext, { config, removals = [] }: PlanRequest) {
  const all: readonly CompletedChange[] = [
    ...listCompletedChanges(context, config),
    ...removals.map(({ type, object }) => ({
      type,
      before: object,
      after: nullValue(object.type),
      decision: decideDelete(object, { kind: "removed" }).decision,
    })),
  ];
  const getRole = ({ recordableAs, type, after }: CompletedChange) =>
    recordableAs && getOnboardingRole(type, after);
  const isConfigured = all.some((one) => getRole(one) === "evidence" && isUpToDate(one.decision));
  const modifying = all.filter(
    (one) =>
      mayModifyHost(one) && toEarlierTransitions(one).some((transition) => mayChangeKey(transition, [])),
  );
  const isRecorded = (change: CompletedChange): boolean =>
    change.recordableAs === "handler" || (isConfigured && getRole(change) === "once");
  const isAssumed = modifying.length > 0 && modifying.every(isRecorded);
  return { changes: isAssumed ? [] : modifying, isAssumed };
}

async function readHost(
  context: ProviderContext,
  kind: LiveReadKind,
  planned: Value,
  config: Value,
): Promise<PlannedResults> {
  const session = findSession(context, getFields(planned)!.get("ssh"));
  if (session === undefined) return { diagnostics: [] };
  if (isCheckoutUntrusted()) return { diagnostics: [untrustedWarning] };
  if (context.machines.hasFailed(session)) return { diagnostics: [], unseen: true };
  const settings = withWriteOnly(kind.schema, plainObject(planned), config);
  try {
    const found = await readChecked(context, session, kind, settings, "plan_check");
    if (found.state !== "present")
      return { diagnostics: await explainFailure(context, session, kind, settings, found) };
    const observed = observeObject(kind, settings, found.facts);
    const results = Object.fromEntries(kind.liveRead.results.map((name) => [name, observed[name]!]));
    const object = withPlain(kind.schema, planned, { ...plainObject(planned), ...results, outdated: false });
    return { object, diagnostics: kind.liveRead.listWarnings(plainObject(object)) };
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    context.machines.recordFailure(session);
    return error.hostDown
      ? { diagnostics: [hostWarning(error)], unseen: true }
      : { diagnostics: [hostError(error)] };
  }
}

/** Returns the warnings for a failed read. A missing user is reported in preference to the failure that it causes. */
async function explainFailure(
  context: ProviderContext,
  session: ReadOnlySession,
  kind: LiveReadKind,
  settings: PlainObject,
  found: Exclude<ReadResult<unknown>, { readonly state: "present" }>,
): Promise<readonly Diagnostic[]> {
  for (const need of listRequirements(kind, settings, noLocalFiles)) {
    const unmet = reportUnmetRequirement(need, await readNeed(context, session, need), false);
    if (unmet.length > 0) return unmet.map((one) => ({ ...one, severity: "warning" }));
  }
  if (found.state === "unreadable" && found.cause === "sensitivity-unset")
    return [refusalWarning(kind, found.why)];
  return [failedReadWarning(kind, found.state === "absent" ? "is missing" : found.why)];
}

/** Replaces attributes of an object with values of the same type. */
function withValues(object: Value, names: readonly string[], create: (type: Value["type"]) => Value): Value {
  const fields = new Map(getFields(object));
  for (const name of names) fields.set(name, create(fields.get(name)!.type));
  return objectValue(fields);
}

const failedReadWarning = ({ name }: LiveReadKind, why: string): Diagnostic =>
  warningDiagnostic(
    "host-read-failed",
    "Failed to read from the host",
    `The result of ${name} ${why}. The apply reads it again, and the step fails if the problem remains.`,
  );

const refusalWarning = ({ name }: LiveReadKind, why: string): Diagnostic =>
  warningDiagnostic(
    "sensitivity-unset",
    'Missing "sensitive" for a private file',
    `The result of ${name} ${why}.`,
  );

const untrustedWarning = warningDiagnostic(
  "untrusted-read",
  "Not read with -untrusted",
  "This step would run a command or read a path that the untrusted configuration specifies, so its results are unknown. Review the checkout, then plan without -untrusted.",
);

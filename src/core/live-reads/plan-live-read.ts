/** @module Plans a read, such as `stat`. Its results are either those of the host now, or unknown (rules L1, L2). */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toPlanRequest } from "../../resources/framework/hook-requests.ts";
import type { LiveReadKind } from "../../resources/framework/kind.ts";
import { reportUnmetRequirement } from "../../resources/framework/requirements/check-requirement.ts";
import { observeObject } from "../../resources/framework/step-lifecycle.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { upToDate } from "../../revision/forecast.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { nullValue, objectValue, unknownValue, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { hostError, hostWarning } from "../hosts/host-diagnostics.ts";
import { readNeed } from "../plan/check-against-host.ts";
import type { PlanRequest, PlanResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { noLocalFiles } from "../read/local-files.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";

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
  for (const { type, object } of request.removals ?? []) context.changedPaths.record(type, object);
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

async function obtainResults(
  context: ProviderContext,
  kind: LiveReadKind,
  request: PlanRequest,
  { planned, decision }: PlannedValuesAndAction,
): Promise<PlannedResults> {
  const { config, priorPrivate, unsettled } = request;
  if (!isWhollyKnown(config)) return { diagnostics: [] };
  const isPinned = getFields(config)!.get("known_in_plan")!.data === true;
  const mayChange = (object: Value) =>
    context.changedPaths.mayAffect(kind.type, config, kind.liveRead.listWatchedPaths(plainObject(object)));
  const isCurrent =
    decision.action === "none" && !unsettled && !decodePrivate(kind.schema, priorPrivate).unsettled;
  // OpenTofu and Terraform plan again during the apply, and would reject a result that has changed in between.
  const isDeferred = !isCurrent && context.engine !== "embedded";
  if (!isPinned && (isDeferred || mayChange(withValues(planned, kind.liveRead.results, nullValue))))
    return { diagnostics: [] };
  const found = isCurrent
    ? { object: planned, diagnostics: [] }
    : await readHost(context, kind, planned, config);
  if (found.object === undefined) return found;
  const isAffected = mayChange(found.object);
  if (isAffected && !isPinned) return { diagnostics: [] };
  return isAffected || context.changedPaths.followsAssumption(kind.type, config)
    ? { ...found, object: withValues(found.object, ["outdated"], unknownValue) }
    : found;
}

async function readHost(
  context: ProviderContext,
  kind: LiveReadKind,
  planned: Value,
  config: Value,
): Promise<PlannedResults> {
  if (isCheckoutUntrusted()) return { diagnostics: [untrustedWarning] };
  const session = findSession(context, getFields(planned)!.get("ssh"));
  if (session === undefined) return { diagnostics: [] };
  if (context.machines.hasFailed(session)) return { diagnostics: [], unseen: true };
  const settings = withWriteOnly(kind.schema, plainObject(planned), config);
  try {
    const found = await context.facts.read(session, kind, settings, "plan_check");
    if (found.state !== "present")
      return { diagnostics: await explainFailure(context, session, kind, settings, found) };
    const observed = observeObject(kind, settings, found.facts);
    const results = Object.fromEntries(kind.liveRead.results.map((name) => [name, observed[name]!]));
    const object = withPlain(kind.schema, planned, { ...plainObject(planned), ...results, outdated: false });
    return { object, diagnostics: [] };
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
  session: Session,
  kind: LiveReadKind,
  settings: PlainObject,
  found: Exclude<ReadResult<unknown>, { readonly state: "present" }>,
): Promise<readonly Diagnostic[]> {
  for (const need of kind.plan?.needs?.({ ...toPlanRequest(kind, settings), localFiles: noLocalFiles }) ??
    []) {
    const unmet = reportUnmetRequirement(
      need,
      await readNeed(context, session, need),
      found,
      false,
      () => new Set(),
    );
    if (unmet.length > 0) return unmet.map((one) => ({ ...one, severity: "warning" }));
  }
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

const untrustedWarning = warningDiagnostic(
  "untrusted-read",
  "Not read with -untrusted",
  "This step would run a command or read a path that the untrusted configuration specifies, so its results are unknown. Review the checkout, then plan without -untrusted.",
);

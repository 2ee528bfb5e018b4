/** @module Plans and applies an instance whose login or machine may have changed since it was stored. */

import { compareHostIds, getSshBlock } from "../host/login/index.ts";
import { getFields } from "../values/nested-values.ts";
import { credentialSettings } from "../values/schema/credential-settings.ts";
import { isNull } from "../values/value.ts";
import { applyResource } from "./apply/apply-resource.ts";
import { deletedResponse, prependDiagnostics } from "./apply/apply-response.ts";
import { listStoredClaims } from "./claims/list-claims.ts";
import { readWithConfiguration } from "./credentials/read-with-configuration.ts";
import { isEnabledObject } from "./forecast/instance-transition.ts";
import { warnAboutAddressChange } from "./host-lifecycle/address-change.ts";
import { checkRemoval } from "./host-lifecycle/check-removal.ts";
import { correctPrior } from "./host-lifecycle/correct-prior.ts";
import { getCurrentLogin } from "./host-lifecycle/current-login.ts";
import { findGoneHost, withGoneHostAdvice } from "./host-lifecycle/forget-gone-host.ts";
import { isOnForgottenHost, warnAboutForgottenHost } from "./host-lifecycle/forget-removed-host.ts";
import { planDestroy } from "./host-lifecycle/plan-revocation.ts";
import { outlivesMachine } from "./objects/kept-result.ts";
import { planDisabling, recordSuccessor } from "./plan/plan-disabling.ts";
import { planResource } from "./plan/plan-resource.ts";
import type { ApplyRequest, ApplyResponse, PlanRequest, PlanResponse } from "./provider.ts";
import { findSession, type ProviderContext } from "./provider-context.ts";
import { formatInstallation } from "./read/machine-registry.ts";
import { expectCheck } from "./read/query-ansible.ts";
import { decodePlanned, extractRemovedPrivateData, updatePrivate } from "./stored/planned-private-data.ts";
import { type AbandonReason, decodePrivate } from "./stored/private-data.ts";

/** Plans an instance against the machine that its configuration names. */
export function planOnCurrentHost(context: ProviderContext, request: PlanRequest): Promise<PlanResponse> {
  const checking = expectCheck(context.stopping, request.type, request.config, () =>
    planOnConfiguredMachine(context, request),
  );
  const planning =
    getFields(request.config)?.get("when")?.data === false
      ? checking.then((response) => planDisabling(context, request, response))
      : checking;
  if (context.engine === "embedded") {
    // This engine refreshes all stored instances first, so they need no identity unless two of their addresses coincide.
    const needsIdentity = isNull(request.prior) || isNull(request.config) || context.machines.hasAliases();
    return needsIdentity ? withMachine(context, request, planning) : planning;
  }
  return withMachine(context, request, planning).then(async (response) => {
    if (!isNull(request.config)) {
      context.walk.removals.recordPlanned(request.prior, response.planned);
      context.walk.otherPlans?.notify(response.planned);
    }
    // An external engine refreshes at the stored address, so only the plan shows that an address is still configured.
    const session = findSession(context, getSshBlock(request.config));
    const isIdentified = session !== undefined && context.machines.isIdentified(session);
    const duplicate = isIdentified ? await context.machines.register(session) : undefined;
    return prependDiagnostics(warnAboutAddressChange(context, request).concat(duplicate ?? []), response);
  });
}

/** Adds the identity of the machine to the decision of a plan. */
async function withMachine(
  context: ProviderContext,
  { type, prior, config, priorPrivate, login, forgets }: PlanRequest,
  planning: Promise<PlanResponse>,
): Promise<PlanResponse> {
  const response = await planning;
  const kind = context.kinds.get(type)!;
  if (kind.role === "action") return response;
  if (isNull(config) && (forgets || isOnForgottenHost(context, prior))) return response;
  const ssh = isNull(config)
    ? (login ?? getCurrentLogin(context, type, prior, priorPrivate) ?? getSshBlock(prior))
    : getSshBlock(config);
  const session = findSession(context, ssh);
  if (session === undefined) return response;
  const machine = await context.machines.findRunningId(session);
  const found = await context.machines.findId(session);
  const isUnidentified = isNull(config) && found === undefined && response.decision.keeps === undefined;
  const stored = isUnidentified ? decodePrivate(kind.schema, priorPrivate).machine : undefined;
  const installation = formatInstallation(session, isNull(prior) ? found : stored);
  if (!machine && !installation && !isUnidentified) return response;
  const decision = {
    ...response.decision,
    ...(machine && { machine }),
    ...(installation && { installation }),
    ...(isUnidentified && { isUnidentified }),
  };
  return { ...response, decision };
}

function planOnConfiguredMachine(context: ProviderContext, original: PlanRequest): Promise<PlanResponse> {
  const { type, prior, config, priorPrivate } = original;
  if (isNull(prior)) return planResource(context, original);
  const login = original.login ?? getCurrentLogin(context, type, prior, priorPrivate);
  const request = login === undefined ? original : { ...original, login };
  if (isNull(config)) return planRemoval(context, request);
  const hasNewHostId = compareHostIds(getSshBlock(prior), getSshBlock(config)) === "different";
  if (hasNewHostId && !outlivesMachine(context, type, prior))
    return planResource(context, abandon(context, request, "host_replaced"));
  // The embedded engine refreshes with the configured login, so only missing credentials can require another read.
  const isPriorFinal =
    context.engine === "embedded" && credentialSettings(context.kinds.get(type)!.schema).length === 0;
  return isPriorFinal ? planResource(context, request) : planWithCorrection(context, request);
}

async function planRemoval(context: ProviderContext, request: PlanRequest): Promise<PlanResponse> {
  const { type, prior, login } = request;
  if (request.forgets) return planResource(context, request);
  if (isOnForgottenHost(context, prior))
    return prependDiagnostics(
      warnAboutForgottenHost(context, prior),
      await planResource(context, { ...abandon(context, request, "host_removed"), forgets: true }),
    );
  const keeps = context.engine === "embedded" ? undefined : context.walk.removals.findKeepReason(type, prior);
  // When Conn3x runs the engine, it decides whether to keep the object once the plan is complete.
  if (keeps === "module_kept") {
    const kept = context.engine === "standalone" ? abandon(context, request, "module_kept") : request;
    return planResource(context, { ...kept, forgets: true });
  }
  if (keeps === "host_replaced") return planResource(context, abandon(context, request, "host_replaced"));
  const warning = await findGoneHost(context, login ?? getSshBlock(prior));
  if (warning !== undefined)
    return prependDiagnostics([warning], await planResource(context, abandon(context, request, "host_gone")));
  const response = await planDestroy(context, request);
  const error = await checkRemoval(context, request, response);
  return error === undefined ? response : prependDiagnostics([error], response);
}

async function planWithCorrection(context: ProviderContext, request: PlanRequest): Promise<PlanResponse> {
  const { config } = request;
  const correction =
    (await readWithConfiguration(context, request)) ?? (await correctPrior(context, request));
  if (correction === undefined) return planResource(context, request);
  context.walk.setCorrection(request, correction);
  const { refreshed, isMissing, unverified, diagnostics } = correction;
  let corrected = request;
  if (refreshed)
    corrected = {
      ...corrected,
      prior: refreshed.state,
      priorPrivate: refreshed.private,
      login: getSshBlock(config)!,
    };
  if (isMissing) corrected = { ...corrected, isMissing };
  const response = await planResource(context, corrected);
  return prependDiagnostics(
    unverified && response.decision.action === "none" ? [unverified] : diagnostics,
    response,
  );
}

/** Applies an instance with the corrections of its plan. A removal logs in with the current file paths. */
export async function applyOnCurrentHost(
  context: ProviderContext,
  request: ApplyRequest,
): Promise<ApplyResponse> {
  const { type, prior, planned, plannedPrivate } = request;
  context.walk.recordApply();
  if (isNull(prior) && context.engine !== "embedded") context.walk.removals.recordCreated(type, planned);
  if (isNull(prior)) return applyResource(context, request);
  if (context.engine === "embedded") {
    // The plan may have been saved, so its read is repeated.
    const read = await readWithConfiguration(context, { ...request, priorPrivate: plannedPrivate });
    context.walk.setCorrection(request, read);
    return applyResource(context, { ...request, prior: read?.refreshed?.state ?? prior });
  }
  if (isNull(planned) && isOnForgottenHost(context, prior)) return deletedResponse(request);
  const login =
    request.login ?? getCurrentLogin(context, type, prior, extractRemovedPrivateData(plannedPrivate));
  const corrected = {
    ...request,
    prior: context.walk.getCorrection(request)?.refreshed?.state ?? prior,
    ...(login && { login }),
  };
  const session = findSession(context, login ?? getSshBlock(prior));
  if (context.engine === "standalone" && isEnabledObject(prior) && !isEnabledObject(planned)) {
    const { withdrawn } = context.walk;
    withdrawn.set(session, (withdrawn.get(session) ?? []).concat(listStoredClaims(type, prior)));
  }
  if (!isNull(planned)) return applyResource(context, corrected);
  // The destroy of a replacement receives the private data of the planned create.
  const { creating, successor } = decodePlanned(plannedPrivate);
  const isRecreated = !successor && creating !== undefined && creating === getFields(prior)!.get("id")?.data;
  const response = await applyResource(context, { ...corrected, isRecreated, keepsAccess: isRecreated });
  recordSuccessor(context, request);
  // The engine destroys instances before it replaces their machine, so later changes must identify the machine again.
  if (session !== undefined) context.machines.forget(session);
  return context.engine === "standalone" ? withGoneHostAdvice(response) : response;
}

/** Records in the private data that the stored object must be left alone when its instance is destroyed. */
function abandon({ kinds }: ProviderContext, request: PlanRequest, removalCause: AbandonReason): PlanRequest {
  const { schema } = kinds.get(request.type)!;
  return { ...request, priorPrivate: updatePrivate(schema, request.priorPrivate, { removalCause }) };
}

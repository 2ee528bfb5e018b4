/** @module Reports in a plan how a step affects the objects that logins and the boot depend on. */

import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { getRoute, getSshBlock } from "../../host/login/index.ts";
import { HostError } from "../../host/ssh/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { Kind, StepKind } from "../../resources/framework/kind.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { SideEffects } from "../../resources/framework/plan-context.ts";
import { downgradePersistentErrors, markPersistent } from "../../resources/framework/setting-diagnostics.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../resources/framework/step-lifecycle.ts";
import { type GuardFinding, needsSshdRestart } from "../../resources/index.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isWithin } from "../../values/host-path.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, Unknown, type Value } from "../../values/value.ts";
import { getSettingsForCreate, withoutUnknowns } from "../adoption/ignored-settings.ts";
import { withAdvisorySettings, withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { getRollbackSettings, unrepeatableError } from "../network/network-load.ts";
import { planNetworkHandler } from "../network/plan-network-handler.ts";
import { decideStoredRemoval, getRemovalEvidence } from "../objects/object-removal.ts";
import { getStoredOwnership } from "../ownership/get-ownership.ts";
import { getChangeKey } from "../plan/earlier-changes.ts";
import { endsManagement } from "../plan/removal-check.ts";
import type { PlanRequest } from "../provider.ts";
import { findSession, InstanceFailure, type ProviderContext } from "../provider-context.ts";
import { listStores, notifiesRemoteHandler, savesFiles } from "../restore/index.ts";
import { prepareRevocation, selectOperations } from "../revocation/file-revocation.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { warnAboutUnconfirmedChange } from "./abandoned-change.ts";
import { findGuardedChange, type GuardedStep } from "./find-guarded-change.ts";
import { accessWarning, invalidContentError, listFindings } from "./guard-diagnostics.ts";
import { hasOwnPrediction, isRestorableObject } from "./kind-safeguards.ts";
import { canLoseHost } from "./pending-change.ts";
import { rehearseChange } from "./rehearse-change.ts";

/** The contribution of the guards to the plan of one instance. */
export interface GuardPlanResult {
  readonly diagnostics: readonly Diagnostic[];
  readonly besides?: SideEffects;
}

const nothingToReport: GuardPlanResult = { diagnostics: [] };

/**
 * Checks the guarded objects that the plan of an instance changes or removes. Call it after the kind's own checks, which
 * resolve the instance's paths and report an unreachable host.
 *
 * @param data the decoded private data of the prior object
 * @param reported the diagnostics of those checks. A lockout that the kind has reported is not reported again.
 */
export async function checkGuardedPlan(
  context: ProviderContext,
  kind: Kind,
  request: PlanRequest,
  data: PrivateData,
  { decision, planned }: PlannedValuesAndAction,
  reported: readonly Diagnostic[],
): Promise<readonly GuardPlanResult[]> {
  if (hasErrors(reported)) return [];
  if (decision.action === "none" && !wasSkipped(getFields(planned))) return [];
  if (kind.role === "action") return [planNetworkHandler(context, kind, request, planned) ?? nothingToReport];
  if (decision.action === "none") return [];
  const { prior, config } = request;
  const stored = isNull(prior) || wasSkipped(getFields(prior)) ? undefined : plainObject(prior);
  const check = (ssh: Value | undefined, proposal: Proposal) =>
    checkProposal(context, kind, ssh, { ...proposal, mayFollow: request.mayFollow === true });
  const checks: Promise<GuardPlanResult>[] = [];
  const mayRemove = stored !== undefined && !request.forgets && endsManagement(decision, planned);
  if (mayRemove && decideStoredRemoval(kind, stored, data, planned).outcome !== "keep") {
    const applied = withExplicitSettingsOnly(kind, plainObject(lastApplied(prior, data)), data);
    const evidence = getRemovalEvidence(kind, stored, data, planned);
    const operate: Proposal["operate"] = async (found, step) => {
      const revocation = await prepareRevocation(step, { prior, data, evidence }, "plan_removal");
      return selectOperations(revocation, (spared) => {
        const ownership = getStoredOwnership({ ...data, kept: [...(data.kept ?? []), ...spared] });
        return buildDeleteOperations(kind, { prior: applied, found, ownership });
      });
    };
    checks.push(
      check(request.login ?? getSshBlock(prior), {
        instance: prior,
        isRemoval: isNull(planned),
        object: stored,
        operate,
      }),
    );
  }
  // A replacement is planned a second time as a create, so its new object is checked then.
  if (decision.action !== "delete" && decision.action !== "replace" && !wasSkipped(getFields(planned))) {
    const object = withAdvisorySettings(
      kind,
      withWriteOnly(kind.schema, plainObject(planned), config),
      config,
    );
    const before = stored && withExplicitSettingsOnly(kind, stored, data);
    const operate: Proposal["operate"] = async (found) => {
      if (!isWhollyKnown(config)) return undefined;
      const known = withoutUnknowns(object);
      return buildApplyOperations(kind, {
        object: stored ? known : getSettingsForCreate(kind, planned, known, found),
        found,
        prior: before,
      });
    };
    if (!(object.id instanceof Unknown))
      checks.push(check(getSshBlock(planned), { instance: planned, object, operate }));
  }
  const isReported = reported.some(({ code }) => code === "login-access-removed");
  return (await Promise.all(checks)).map((result) => ({
    ...result,
    diagnostics: result.diagnostics.filter(
      ({ code }) => !isReported || code === "guarded-file-rejected" || code === "handler-not-repeatable",
    ),
  }));
}

/** A planned change or removal of one object. */
interface Proposal {
  readonly instance: Value;
  /** Whether the step has left the configuration. */
  readonly isRemoval?: boolean;
  readonly object: PlainObject;
  /** Returns the operations that the apply would run now, or undefined if they depend on unknown values. */
  readonly operate: (
    found: ReadResult<unknown>,
    step: GuardedStep,
  ) => Promise<readonly Operation[] | undefined>;
}

type ProposalInRun = Proposal & { readonly mayFollow: boolean };

async function checkProposal(
  context: ProviderContext,
  kind: StepKind,
  ssh: Value | undefined,
  proposal: ProposalInRun,
): Promise<GuardPlanResult> {
  if (hasOwnPrediction(kind, proposal.object)) return nothingToReport;
  const session = findSession(context, ssh);
  if (session === undefined || context.machines.hasFailed(session)) return nothingToReport;
  try {
    return await checkOnHost({ context, session, kind }, proposal);
  } catch (error) {
    if (!(error instanceof HostError || error instanceof InstanceFailure)) throw error;
    // The kind's own checks report a host that cannot be reached.
    if (error instanceof HostError && error.code !== "timeout" && error.code !== "too_much")
      return nothingToReport;
    const text =
      "The plan could not check whether this step affects the login, because the host did not return a complete response.";
    const change = { subject: "a protected file", affectsLogin: false };
    return { diagnostics: [accessWarning({ type: "unverified", text }, change)] };
  }
}

async function checkOnHost(
  step: GuardedStep,
  { instance, isRemoval, object, operate, mayFollow }: ProposalInRun,
): Promise<GuardPlanResult> {
  const { context, session, kind } = step;
  if ((await findGuardedChange(step, object)) === undefined) return nothingToReport;
  const operations = await operate(await context.facts.read(session, kind, object, "plan_create"), step);
  const { changes } = context.plannedChanges.on(getRoute(session));
  const ownKey = getChangeKey(kind.type, object.id);
  const hasOthers = mayFollow || changes.hasOthers(ownKey);
  // A step that is refused now can only be applied if an earlier step removes the cause.
  const isRefused = operations?.some((one) => one.do === "refuse") === true;
  if (isRefused && !hasOthers) return nothingToReport;
  if (operations?.length === 0) return { diagnostics: await warnAboutUnconfirmedChange(session) };
  const change = await findGuardedChange(step, object, operations);
  if (change === undefined) return nothingToReport;
  const isNetwork = change.guards.every(({ protects }) => protects === "network");
  if (isNetwork && canLoseHost(session) && notifiesRemoteHandler(instance))
    return { diagnostics: [unrepeatableError("this step notifies a handler with run_on")] };
  const stores = isNetwork && savesFiles(kind, instance) ? listStores(instance) : [];
  for (const store of stores) context.restores.getHandler(session, store).loadsNetwork = true;
  // The handler's rollback covers every doubt about such a file, but the handler may be removed together with its step.
  const isConfirmed = stores.length > 0 && !isRemoval;
  const hasTimer = isNetwork && getRollbackSettings(session, object) !== undefined;
  const isHeld = hasTimer && isRestorableObject(kind, instance);
  // The operations of a later edit depend on the delivered content, so the edited result cannot be rehearsed.
  const isEditedLater = parseLaterEdits(object.later_edits).some(({ path }) =>
    change.paths.some((guarded) => isWithin(path, guarded)),
  );
  const canRehearse = operations !== undefined && !isEditedLater && !isCheckoutUntrusted();
  const inspected = canRehearse ? await rehearseChange(step, change, operations) : undefined;
  if (inspected === undefined) {
    if (isConfirmed) return nothingToReport;
    const text = `This step can change ${change.subject}, and the plan cannot determine the result.`;
    return { diagnostics: [accessWarning({ type: "unverified", text }, change, { isHeld })] };
  }
  const all = listFindings(change, inspected);
  const closed = isNetwork ? all.find(({ type }) => type === "lockout") : undefined;
  if (closed !== undefined && (isConfirmed || object.rollback_timeout !== 0)) {
    const error = closedLoginError(closed, isConfirmed);
    // Only a step that moves sshd or edits the same file can resolve this. The apply then checks the rules again.
    const mayResolve = (key: string) =>
      key.includes("ssh") || change.paths.some((path) => key.includes(path));
    const isUncertain = changes.listOthers(ownKey).some(mayResolve);
    return { diagnostics: downgradePersistentErrors([markPersistent(error)], isUncertain) };
  }
  const findings = all.filter(({ type }) => !isConfirmed || type === "invalid");
  const invalid = findings.filter(({ type }) => type === "invalid");
  const outcome = describeInvalidOutcome(isNetwork, isConfirmed);
  const errors = invalid
    .map(invalidContentError)
    .map((error) => markPersistent({ ...error, detail: `${error.detail}\n${outcome}` }));
  if (errors.length > 0) {
    const isLoadedLater = isNetwork && !isConfirmed;
    return { diagnostics: downgradePersistentErrors(errors, hasOthers || isLoadedLater) };
  }
  // One lockout usually causes others, such as the loss of sudo for a user who no longer exists.
  const lockout = findings.find(({ type }) => type === "lockout");
  const shown = lockout === undefined ? findings : [lockout];
  const diagnostics = shown.map((one) => accessWarning(one, change, { isHeld }));
  if (!needsSshdRestart(inspected)) return { diagnostics };
  return { diagnostics, besides: { text: ["restarts sshd to test a new login"], removes: [] } };
}

/** Returns the error for rules that certainly block the login, whichever step, handler or boot loads them. */
function closedLoginError(finding: GuardFinding, hasHandler: boolean): Diagnostic {
  const optOut = hasHandler ? "" : " To write these rules anyway, set rollback_timeout = 0 in this step.";
  const text = `${finding.text} Accept that port in the file.${optOut}`;
  return invalidContentError({ ...finding, text });
}

/** Describes what the apply does with content that its program rejects. */
function describeInvalidOutcome(isNetwork: boolean, isConfirmed: boolean): string {
  if (!isNetwork)
    return "Unless an earlier step resolves this, the change is rolled back and the step fails.";
  if (isConfirmed) return "Unless another step resolves this, the apply fails and the file is restored.";
  return "No handler loads the file under a rollback, so it can make the host unreachable at the next start.";
}

/** @module Builds the response of a step that has succeeded, and records its result for later steps and handlers. */

import { getRoute } from "../../host/login/index.ts";
import { raw } from "../../host/shell/script.ts";
import { getFacts } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { warnAboutLostAccess } from "../../resources/framework/text/secret-form.ts";
import { getDriftMode } from "../../revision/drift-policy.ts";
import { assignRevision } from "../../revision/revision.ts";
import { getFields, rebuild } from "../../values/nested-values.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { getOnboardingRole } from "../adoption/onboarding-role.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { declaresAbsence } from "../guards/kind-safeguards.ts";
import { findServiceStart } from "../handlers/deferred-start.ts";
import { recordUnchangedStep } from "../handlers/unchanged-triggers.ts";
import { editsDeliveredFile } from "../later-edits/plan-edits.ts";
import { withdrawMigration } from "../migrations/record-migrations.ts";
import { recordPeer } from "../objects/object-peers.ts";
import type { ApplyResponse } from "../provider.ts";
import { recordNewVersions } from "../restore/index.ts";
import { encodePrivate } from "../stored/private-data.ts";
import { hashAppliedSecrets } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { resolveId } from "./apply-response.ts";
import { type ConvergeResult, writesChangedFile } from "./converge.ts";
import { asCreate, type DecodedStep } from "./decoded-step.ts";
import { requestFinalCheck } from "./final-checks.ts";
import { listExplicitSettings } from "./resource-hook-inputs.ts";
import type { StartedStep } from "./started-step.ts";
import { buildPrivateData, recordResult } from "./step-private-data.ts";
import { isUnchangedCreate } from "./unchanged-create.ts";
import { isUnchangedUpdate } from "./unchanged-update.ts";

/** @throws HostError if a change record cannot be written */
export async function buildStepResponse(step: StartedStep, after: ConvergeResult): Promise<ApplyResponse> {
  const { context, kind, desired, request } = step;
  const local = step.recreate ? asCreate(step) : step;
  recordServiceStart(local, after);
  requestFinalCheck(step, after);
  const data = buildPrivateData(step);
  const filled = fillUnknownValues(kind, request.planned, after);
  const priorRevision = local.isCreate ? undefined : getFields(request.prior)!.get("revision")!.data;
  // An unchanged update keeps its revision, so that its handlers are not triggered.
  const keepsRevision = typeof priorRevision === "string" && (await isUnchangedUpdate(local, after, filled));
  if (after.idle && !keepsRevision && isUnknown(getFields(filled)!.get("revision")!))
    await recordIndirectChange(step);
  const isUnchanged = leavesHostUnchanged(step, after, filled);
  const hasDrift = data.applied.size > 0 && getDriftMode(filled) === "warn";
  const result = { isIdle: after.idle !== undefined, hasDrift };
  const revised = assignRevision(filled, {
    kept: keepsRevision ? priorRevision : undefined,
    onboarding: isUnchanged ? request.decision?.onboarding : undefined,
  });
  const reverted = await recordNewVersions(step, revised, result);
  const state = reverted === undefined ? revised : assignRevision(filled, { kept: reverted });
  const ignored = step.creation.preserved ?? local.ignored;
  const secrets = await hashAppliedSecrets(
    context.hashes,
    kind,
    { desired, facts: after.facts },
    data,
    ignored,
  );
  const privateData = encodePrivate(kind.schema, {
    ...recordResult(step, state, data, local.isCreate && after.idle ? "adopted" : "applied"),
    secrets,
    claimed: listExplicitSettings(kind, request.config, step.stored, plainObject(state)),
    exact: after.exact,
    editedFiles: after.editedFiles,
    changeRecords: step.changeRecord.acknowledge("applied"),
  });
  recordPeer(context, kind, { state, private: privateData, isApplied: true });
  const idle = isUnchanged && declaresAbsence(kind.type, state) ? "not_needed" : getIdleReason(after);
  if (idle === "no_change_reported") await withdrawMigration(step, getHousekeepingWriter);
  const diagnostics = [
    ...step.progress.warnings,
    ...warnAboutLostAccess(desired, getFacts(step.found), after.facts),
  ];
  const response = { state, private: privateData, diagnostics, report: step.progress.report };
  const isHostUntouched = finishCreate(step, after, state);
  return { ...response, ...(idle && { idle }), ...(isHostUntouched && { isHostUntouched }) };
}

/** Records a new step that has changed nothing, and checks whether no earlier run has applied its settings either. */
function finishCreate(step: StartedStep, after: ConvergeResult, state: Value): boolean {
  if (step.isCreate) step.changeRecord.finishCreate();
  if (!isUnchangedCreate(step, after)) return false;
  const earlier = step.changeRecord.findEarlier();
  recordUnchangedStep(step, state, earlier);
  return earlier.length === 0;
}

/** Checks whether a step has changed nothing on its host, either itself or through the step that delivers its file. */
function leavesHostUnchanged(
  { context, kind, request }: StartedStep,
  { idle }: ConvergeResult,
  state: Value,
): boolean {
  if (idle !== undefined && !editsDeliveredFile(context, kind, state, "restored")) return true;
  if (request.decision?.onboarding?.outcome === "output_only") return true;
  return getOnboardingRole(kind.type, state) === "read";
}

function getIdleReason({ idle, outcome }: ConvergeResult): ApplyResponse["idle"] {
  if (idle !== undefined) return idle;
  return outcome?.changed === false ? "no_change_reported" : undefined;
}

function recordServiceStart(step: StartedStep, { facts, transactionSize }: ConvergeResult): void {
  const start = findServiceStart(step, facts);
  if (start === undefined) return;
  step.context.restarts.recordStart(getRoute(step.session), start, step.changeCount, transactionSize);
}

/** Writes the record of a step that gets a new revision without an operation, because an earlier step may have made its change. */
async function recordIndirectChange(step: DecodedStep): Promise<void> {
  const { context, session } = step;
  const mayBeChanged = step.isCreate
    ? writesChangedFile(step)
    : context.writes.changeCount(getRoute(session)) > 0;
  if (!mayBeChanged) return;
  const record = step.changeRecord.begin();
  if (record === undefined) return;
  const writer = getHousekeepingWriter(session);
  writer.runBeforeNextChange?.(record);
  await writer.mutate(raw(":"), { purpose: "write the step's change record" });
}

/** Returns the planned resource state with its unknown values replaced by the values observed after the apply. */
function fillUnknownValues(kind: StepKind, planned: Value, { observed, outcome }: ConvergeResult): Value {
  return rebuild(planned, (value, step) => {
    if (!isUnknown(value) || !("attribute" in step) || step.attribute === "revision") return value;
    const name = step.attribute;
    const attribute = kind.schema.attributes[name];
    if (attribute === undefined) return value;
    const result = attribute.observed ? observed[name] : outcome?.attributes[name];
    return fromPlain(name === "id" ? resolveId(kind, plainObject(planned)) : result, attribute.type);
  });
}

/**
 * @module Keeps evidence of a change on its host, in case the run ends before its state is saved (rule C19). After a
 * drift repair, the old state, the configuration and the host are equal, so nothing else shows that a handler is pending.
 *
 * The key of a record must be a value that the old state has. An update uses the revision that it supersedes. A step that
 * creates a missing object receives no prior state, so a repair uses the hash of the step's settings instead. That key
 * also reaches the other steps that declare the same object with the same settings.
 */
import { getHostIdentity } from "../../host/login/index.ts";
import { deleteChangeRecords, writeChangeRecord } from "../../host/shell/change-records.ts";
import { raw } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/index.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { attributeEntries, isObservable } from "../../values/schema/schema.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import type { ApplyRequest } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { findChangeRecords, isKnownRecord, listRecordKeys } from "../read/unsaved-changes.ts";
import type { KnownChangeRecords } from "../stored/known-change-records.ts";
import { decodePrivate, type PrivateData } from "../stored/private-data.ts";
import { getSshBlock } from "./apply-response.ts";
import { isCreate, isPartOfChangedFile, type StepApplyContext } from "./converge.ts";

/** Returns the keys of an instance, including that of its last record. */
const listAllKeys = (stored: Value, known: KnownChangeRecords | undefined): readonly string[] => [
  ...new Set([...listRecordKeys(stored, known), ...(known?.names.map((name) => name.split(".")[0]!) ?? [])]),
];

/** Hashes the configured settings that affect the host, and the guards of a command. Secret settings are omitted. */
function hashSettings({ kind, request }: StepApplyContext): string {
  const config = getFields(request.config)!;
  const settings = attributeEntries(kind.schema)
    .filter(
      ([, { hostEffect, writeOnly, sensitive }]) =>
        (hostEffect !== false || !isObservable(kind.schema)) && !writeOnly && !sensitive,
    )
    .map(([name]) => [name, config.get(name)!] as const)
    .filter(([, value]) => !isNull(value));
  const digest = valueKey(objectValue({ [kind.type]: objectValue(new Map(settings)) }));
  return Buffer.from(digest, "base64").toString("hex", 0, 8);
}

const needsRecord = ({ context, request }: StepApplyContext): boolean =>
  context.engine !== "embedded" || request.mayLoseJournal === true;

/** Adds the step's record to the next request that changes the host. Only the first call has an effect. */
export function recordChange(work: StepApplyContext): void {
  const { context, session, kind, request, changeRecord } = work;
  if (!needsRecord(work) || changeRecord.name !== undefined) return;
  const { applied, changeRecords: known } = decodePrivate(kind.schema, request.plannedPrivate);
  const settings = hashSettings(work);
  // A command without guards is never missing. Its record would make all identical commands run again.
  const mayBeRepair = isNull(request.prior)
    ? isObservable(kind.schema) || work.creation.wasMissing
    : applied.size > 0 && known?.settings === settings;
  const [key] = mayBeRepair ? [settings] : listRecordKeys(request.prior, undefined);
  if (key === undefined) return;
  changeRecord.name = `${key}.${settings}.${context.walk.id}`;
  session.runBeforeNextChange?.(
    writeChangeRecord(changeRecord.name, [key, ...listAllKeys(request.prior, known)]),
  );
}

/**
 * Writes the record of a step that gets a new revision without an operation, because an earlier step may have made its change.
 *
 * @throws HostError if the host cannot be reached
 */
export async function recordIndirectChange(work: StepApplyContext): Promise<void> {
  const { context, session, request, changeRecord } = work;
  if (!needsRecord(work) || changeRecord.name !== undefined) return;
  const mayBeChanged = isCreate(request)
    ? isPartOfChangedFile(work)
    : context.restarts.changeCount(getHostIdentity(session)) > 0;
  if (!mayBeChanged) return;
  recordChange(work);
  if (changeRecord.name !== undefined)
    await session.mutate(raw(":"), { purpose: "write the step's change record" });
}

/**
 * Returns the records that the result of an apply accounts for. A run that writes no records stores this too, because
 * the next run may use another engine or backend, and the record of its repair can only be found by the stored hash.
 *
 * @param outcome `failed` if the instance keeps its prior settings
 */
export function acknowledgeRecords(
  work: StepApplyContext,
  outcome: "applied" | "failed",
): KnownChangeRecords {
  const { context, session, kind, request, changeRecord } = work;
  const { changeRecords: known, unsettled } = decodePrivate(kind.schema, request.plannedPrivate);
  const earlier = findChangeRecords(context, session, listRecordKeys(request.prior, known));
  const settings = (outcome === "failed" && known?.settings) || hashSettings(work);
  const own = changeRecord.name === undefined ? (known?.names ?? []) : [changeRecord.name];
  const found = [
    // A plan without a refresh has not seen the other records, so they remain evidence for the next plan.
    ...earlier.filter((name) => unsettled || isKnownRecord(name, known)),
    ...(settings === known?.settings && !isCreate(request)
      ? []
      : findChangeRecords(context, session, [settings])),
  ];
  const run = needsRecord(work) ? context.walk.id : known?.run;
  return { settings, ...(run !== undefined && { run }), names: [...new Set([...own, ...found])] };
}

/** Deletes the records of a removed instance. A host that cannot be reached keeps them, which is harmless. */
export async function removeChangeRecords(
  context: ProviderContext,
  { prior, login = getSshBlock(prior) }: ApplyRequest,
  { changeRecords: known, abandoned, unread }: PrivateData,
): Promise<void> {
  if (!known?.names.length || abandoned !== undefined || unread) return;
  const session = findSession(context, login);
  if (session?.runBeforeNextChange === undefined || context.machines.hasFailed(session)) return;
  try {
    await session.mutate(deleteChangeRecords(listAllKeys(prior, known)), {
      purpose: "delete the step's change record",
    });
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
  }
}

/**
 * @module Keeps evidence of a change on its host, in case the run ends before its state is saved (rule C19). After a
 * drift repair, the old state, the configuration and the host are equal, so nothing else shows that a handler is pending.
 *
 * The key of a record must be a value that the old state has. An update uses the revision that it supersedes. A step that
 * creates a missing object receives no prior state, so a repair uses the hash of the step's settings instead. That key
 * also reaches the other steps that declare the same object with the same settings.
 */
import { deleteChangeRecords, writeChangeRecord, writeRecords } from "../../host/shell/change-records.ts";
import { lines, type Script } from "../../host/shell/script.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries, type BlockSchema, isObservable } from "../../values/schema/schema.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { deleteOnceSaved, type StepScope } from "../ownership/step-scope.ts";
import type { ApplyRequest } from "../provider.ts";
import {
  findChangeRecords,
  getUnsavedCreateName,
  hasUnsavedCreate,
  isKnownRecord,
  listRecordKeys,
  unsavedCreateKey,
} from "../read/unsaved-changes.ts";
import type { KnownChangeRecords } from "../stored/known-change-records.ts";
import { isAbandoned, type PrivateData } from "../stored/private-data.ts";

interface RecordedStep extends StepScope {
  readonly request: ApplyRequest;
  readonly data: PrivateData;
  readonly isCreate: boolean;
  readonly creation: { readonly wasMissing?: boolean };
}

/** Returns the keys of an instance, including that of its last record. */
const listAllKeys = (stored: Value, known: KnownChangeRecords | undefined): readonly string[] => [
  ...new Set([...listRecordKeys(stored, known), ...(known?.names.map((name) => name.split(".")[0]!) ?? [])]),
];

/** Returns the names of the settings that affect the host, and the guards of a command. Secret settings are omitted. */
const listHashedSettings = memoize((schema: BlockSchema): readonly string[] =>
  attributeEntries(schema).flatMap(([name, { hostEffect, writeOnly, sensitive }]) => {
    if (writeOnly || sensitive) return [];
    return hostEffect !== false || !isObservable(schema) ? name : [];
  }),
);

/** Hashes the configured values of {@link listHashedSettings}. */
function hashSettings({ kind, request }: RecordedStep): string {
  const config = getFields(request.config)!;
  const settings = listHashedSettings(kind.schema)
    .map((name) => [name, config.get(name)!] as const)
    .filter(([, value]) => !isNull(value));
  const digest = valueKey(objectValue({ [kind.type]: objectValue(new Map(settings)) }));
  return Buffer.from(digest, "base64").toString("hex", 0, 8);
}

/** The change record of one create or update. */
export class ChangeRecord {
  /** The name of the record, once the step has begun to change the host. */
  name: string | undefined;
  /** Returns the script that records the keys that the step is about to create, if it has to. */
  recordOrigins: (() => Script | undefined) | undefined;
  readonly #step: RecordedStep;
  readonly #isNeeded: boolean;

  constructor(step: RecordedStep) {
    this.#step = step;
    this.#isNeeded = step.context.engine !== "embedded" || step.request.mayLoseJournal === true;
  }

  /** Returns the script that writes the record, or undefined if the run needs no record or already has it. */
  begin(): Script | undefined {
    if (!this.#isNeeded || this.name !== undefined) return undefined;
    const { context, kind, request, data, creation } = this.#step;
    const settings = hashSettings(this.#step);
    // A command without guards is never missing. Its record would make all identical commands run again.
    const mayBeRepair = isNull(request.prior)
      ? isObservable(kind.schema) || creation.wasMissing
      : data.applied.size > 0 && data.changeRecords?.settings === settings;
    const [key] = mayBeRepair ? [settings] : listRecordKeys(request.prior, undefined);
    const others = this.#beginCreate();
    if (key === undefined) return others.length === 0 ? undefined : writeRecords(others);
    this.name = `${key}.${settings}.${context.walk.id}`;
    const record = writeChangeRecord(
      this.name,
      [key, ...listAllKeys(request.prior, data.changeRecords)],
      others,
    );
    const origins = this.recordOrigins?.();
    return origins === undefined ? record : lines([record, origins]);
  }

  /** Returns the record that takes the place of the journal's entry for a new step, which external engines lack. */
  #beginCreate(): readonly string[] {
    const { context, isCreate } = this.#step;
    if (!isCreate || context.engine === "embedded") return [];
    deleteOnceSaved(this.#step, [context.walk.id]);
    return [getUnsavedCreateName(context)];
  }

  /** Ends the evidence of a killed run's new steps once the engine has saved this one, which notifies its handlers. */
  finishCreate(): void {
    const { context, session } = this.#step;
    if (hasUnsavedCreate(context, session)) deleteOnceSaved(this.#step, [unsavedCreateKey]);
  }

  /** Returns the records of the steps that have changed the host with the same settings. */
  findEarlier(): readonly string[] {
    const { context, session } = this.#step;
    return findChangeRecords(context, session, [hashSettings(this.#step)]);
  }

  /**
   * Returns the records that the result of the apply accounts for. A run that writes no records stores this too, because
   * the next run may use another engine or backend, and the record of its repair can only be found by the stored hash.
   *
   * @param outcome `failed` if the instance keeps its prior settings
   */
  acknowledge(outcome: "applied" | "failed"): KnownChangeRecords {
    const { context, session, request, data, isCreate } = this.#step;
    const { changeRecords: known, unsettled } = data;
    const earlier = findChangeRecords(context, session, listRecordKeys(request.prior, known));
    const priorSettings = outcome === "failed" ? known?.settings : undefined;
    const settings = priorSettings ?? hashSettings(this.#step);
    const own = this.name === undefined ? (known?.names ?? []) : [this.name];
    // A plan without a refresh has not seen the other records, so they remain evidence for the next plan.
    const found = earlier.filter((name) => unsettled || isKnownRecord(name, known));
    const hasNewSettings = isCreate || settings !== known?.settings;
    if (hasNewSettings) found.push(...findChangeRecords(context, session, [settings]));
    const run = this.#isNeeded ? context.walk.id : known?.run;
    return { settings, ...(run !== undefined && { run }), names: [...new Set([...own, ...found])] };
  }
}

/** Returns the script that deletes the records of a removed instance, or undefined if its host has none or is out of reach. */
export function buildRecordDeletion(prior: Value, data: PrivateData): Script | undefined {
  const { changeRecords: known, unread } = data;
  if (known === undefined || known.names.length === 0) return undefined;
  if (isAbandoned(data) || unread) return undefined;
  return deleteChangeRecords(listAllKeys(prior, known));
}

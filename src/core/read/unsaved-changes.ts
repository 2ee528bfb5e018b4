/** @module Compares the change records on a host with those that a stored instance accounts for (rule C19). */

import { originSuffix } from "../../host/shell/change-records.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { isRevision } from "../../revision/revision.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { KnownChangeRecords } from "../stored/known-change-records.ts";
import type { PrivateData } from "../stored/private-data.ts";

/** Each write deletes the older records of its key, so only a hostile host has more. */
const maxRecordsPerKey = 8;

/** Returns the names of the records with the given keys. */
export const findChangeRecords = (
  { machines }: ProviderContext,
  session: ReadOnlySession,
  keys: readonly string[],
) => keys.flatMap((key) => machines.getChangeRecords(session).get(key)?.slice(0, maxRecordsPerKey) ?? []);

/** Checks whether a stored instance accounts for a record. */
export const isKnownRecord = (name: string, known: KnownChangeRecords | undefined): boolean =>
  known !== undefined && (name.split(".").at(-1) === known.run || known.names.includes(name));

/** Returns the keys under which the host can have evidence about a stored instance. */
export const listRecordKeys = (stored: Value, known: KnownChangeRecords | undefined): readonly string[] =>
  [getFields(stored)?.get("revision")?.data, known?.settings].filter(
    (key): key is string => typeof key === "string" && isRevision(key),
  );

/** The key of the record that a run keeps on a host until the engine has saved its new steps. */
export const unsavedCreateKey = "c".repeat(16);

/** Returns the name of that record. With its suffix, it is deleted together with the run's records of created keys. */
export const getUnsavedCreateName = ({ walk }: ProviderContext): string =>
  `${unsavedCreateKey}.${unsavedCreateKey}.${walk.id}${originSuffix}`;

/** Checks whether a killed run has changed the host for a new step, which may have had other settings then. */
export const hasUnsavedCreate = (context: ProviderContext, session: ReadOnlySession): boolean =>
  findChangeRecords(context, session, [unsavedCreateKey]).some(
    (name) => name !== getUnsavedCreateName(context),
  );

/** Checks whether the host has a record of a change that a stored instance does not account for. */
export function hasUnsavedChange(
  context: ProviderContext,
  session: ReadOnlySession,
  stored: Value,
  { changeRecords: known }: PrivateData,
): boolean {
  return (
    context.machines.getChangeRecords(session).size > 0 &&
    findChangeRecords(context, session, listRecordKeys(stored, known)).some(
      (name) => !isKnownRecord(name, known) && !name.endsWith(context.walk.id),
    )
  );
}

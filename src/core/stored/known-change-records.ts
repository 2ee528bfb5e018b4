/** @module Describes the change records on the host that a stored instance already accounts for (rule C19). */
import { asObject, isStringArray, type Json } from "../../values/json/json-tree.ts";

export type KnownChangeRecords = {
  /** The hash of the settings of the last apply, which is the key of a repair's record. */
  readonly settings: string;
  /** The ID of the run that applied the instance, unless it wrote no records. All records of that run are known. */
  readonly run?: string;
  /** The names of the instance's records that the last apply wrote or found. */
  readonly names: string[];
};

const isName = (value: unknown): value is string =>
  typeof value === "string" && /^[\da-f]{16}(\.[\da-f]{16})*$/.test(value);

/** Returns undefined for invalid data, because the strings become file names on the host. */
export function knownChangeRecordsFromJson(json: Json): KnownChangeRecords | undefined {
  const { settings, run, names } = asObject(json);
  return isName(settings) && isStringArray(names) && names.every(isName)
    ? { settings, ...(isName(run) && { run }), names: [...names] }
    : undefined;
}

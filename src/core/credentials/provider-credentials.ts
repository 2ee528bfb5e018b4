/** @module Indexes the provider's `credentials` and `circuit_credentials` settings. */

import { isEntries } from "../../values/compact-entries.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { Type } from "../../values/type.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";

/** The write-only values in the provider's configuration. Null, unknown and ill-typed values count as missing. */
export interface ProviderCredentials {
  /** Returns a setting of the named entry. A hand-written entry takes precedence over a generated one. */
  find(entry: string, setting: string, type: Type): Value | undefined;
  /** Returns the distinct values that any entry has for a setting, starting with the hand-written entries. */
  list(setting: string, type: Type): readonly Value[];
  /** Checks whether the named entry has an unknown value for a setting. Without a name, checks all entries. */
  hasUnknown(setting: string, entry?: string): boolean;
}

const noEntries: ReadonlyMap<string, Value> = new Map();

const getEntries = (value: Value | undefined): ReadonlyMap<string, Value> =>
  value !== undefined && isEntries(value.data) ? value.data : noEntries;

/** @param maps values of the form `{ ENTRY = { SETTING = VALUE } }`, in order of precedence */
export function indexCredentials(...maps: readonly (Value | undefined)[]): ProviderCredentials {
  const lists = new Map<string, readonly Value[]>();
  return {
    find: (entry, setting, type) =>
      maps.flatMap((map) => readSetting(getEntries(map).get(entry), setting, type))[0],
    hasUnknown: (setting, entry) =>
      maps.some((map) => {
        if (map !== undefined && isUnknown(map)) return true;
        if (entry !== undefined) return isUnknownSetting(getEntries(map).get(entry), setting);
        return [...getEntries(map).values()].some((one) => isUnknownSetting(one, setting));
      }),
    list(setting, type) {
      return lists.getOrInsertComputed(setting, () => {
        const entries = maps.flatMap((map) => [...getEntries(map).values()]);
        const values = entries.flatMap((entry) => readSetting(entry, setting, type));
        return [...new Map(values.map((value) => [valueKey(value), value])).values()];
      });
    },
  };
}

function isUnknownSetting(entry: Value | undefined, setting: string): boolean {
  const value = entry !== undefined && isUnknown(entry) ? entry : getEntries(entry).get(setting);
  return value !== undefined && !isWhollyKnown(value);
}

function readSetting(entry: Value | undefined, setting: string, type: Type): readonly Value[] {
  const value = getEntries(entry).get(setting);
  if (value === undefined || isNull(value) || !isWhollyKnown(value)) return [];
  const converted = convert(value, type);
  return isConversionError(converted) ? [] : [converted.value];
}

/** @module Determines which settings of an instance an apply enforces. */

import { listIgnoredSettings, parseDriftPolicy } from "../../revision/drift-policy.ts";
import { memoize } from "../../values/memoize.ts";
import { getFields } from "../../values/nested-values.ts";
import { attributeEntries, type ResourceSchema } from "../../values/schema/schema.ts";
import { isNull, type Value } from "../../values/value.ts";

/**
 * Returns the results of {@link enforcedSettings}, by the names of the ignored and the configured settings. There may be
 * thousands of instances, but each resource type has only a few distinct sets.
 */
const getSettingSets = memoize((_: ResourceSchema) => new Map<string, ReadonlySet<string>>());

/**
 * Returns the names of the settings that an apply enforces on the host: those that are configured or have a default,
 * plus attributes derived from them. Settings whose drift is ignored are excluded.
 */
export function enforcedSettings(schema: ResourceSchema, config: Value): ReadonlySet<string> {
  const fields = getFields(config);
  if (fields === undefined) return new Set();
  if (parseDriftPolicy(fields).mode !== "enabled") return new Set();
  const ignore = listIgnoredSettings(schema, fields);
  const sets = getSettingSets(schema);
  let key = ignore.size === 0 ? "" : JSON.stringify([...ignore]);
  fields.forEach((value, name) => {
    if (!isNull(value)) key += ` ${name}`;
  });
  const known = sets.get(key);
  if (known !== undefined) return known;
  const isEnforced = (name: string): boolean => {
    const value = fields.get(name);
    const defaultValue = schema.attributes[name]?.default;
    return !ignore.has(name) && value !== undefined && (!isNull(value) || defaultValue !== undefined);
  };
  const names = attributeEntries(schema)
    .filter(([name, { follows }]) => isEnforced(name) || follows?.some(isEnforced))
    .map(([name]) => name);
  const set = new Set(names);
  sets.set(key, set);
  return set;
}

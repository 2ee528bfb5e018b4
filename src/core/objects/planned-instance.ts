/** @module Describes a planned instance for the purpose of conflict detection. */

import type { SourceRange } from "../../diagnostics/source.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import type { EditedFiles } from "../../resources/framework/text/file-diffs.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import type { Forecast } from "../../revision/forecast.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { attributeEntries, type ResourceSchema } from "../../values/schema/schema.ts";
import type { StepIdentity } from "../../values/step-name.ts";
import { isNull, type Value } from "../../values/value.ts";

/** The information about a planned instance that is needed to detect conflicts with other instances. */
export interface PlannedInstance {
  readonly type: { readonly name: string; readonly schema: ResourceSchema };
  /** The planned value of the resource, with sensitivity marks removed. */
  readonly planned: Value;
  /** The sensitive paths of the planned object. */
  readonly marks: readonly ValuePathWithMarks[];
  /** The address of the instance, or another name for use in messages if the address is unknown. */
  readonly subject: StepIdentity;
  /**
   * The resource's source location, and the addresses of all resources that are applied before it. Undefined if the
   * configuration files are not available.
   */
  readonly loaded?:
    | {
        readonly resource: { readonly address: string; readonly range: SourceRange };
        readonly allPredecessors: readonly string[];
      }
    | undefined;
  /** The refreshed object with sensitivity marks removed, or undefined if there is none. */
  readonly existing?: { readonly object: Value } | undefined;
  /** The planned action, or undefined if the instance has not been planned yet. */
  readonly decision?: {
    readonly action: string;
    readonly found?: string;
    readonly forecast?: Forecast | undefined;
  };
  /**
   * The canonical names that the host reported, such as `/run/x` for `/var/run/x`. Only set if they differ from the
   * configured names.
   */
  readonly realNames?: RealNames;
  /**
   * The names of the settings that an apply enforces, from {@link enforcedSettings}. If omitted, they are derived from
   * the planned value.
   */
  readonly wanted?: ReadonlySet<string>;
  /** See `PlanResponse.currentFiles`. */
  readonly currentFiles?: EditedFiles | undefined;
  /** See `PlanResponse.addSecrets`. */
  readonly addSecrets?: ((planned: PlainObject) => PlainObject) | undefined;
  /** See `Provider.listDeliveredFiles`. It is only set if another instance may replace one of the files. */
  readonly deliveredFiles?: ReadonlySet<string> | undefined;
}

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
  const { mode, ignore } = parseDriftPolicy(fields);
  if (mode !== "enabled") return new Set();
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

export const isSkipped = (object: Value): boolean => getFields(object)?.get("skipped")?.data === true;

/** @module Converts resource objects and output values to and from their representation in a state. */

import type { InstanceKey } from "../../values/address.ts";
import { mapEntries } from "../../values/compact-entries.ts";
import { isConversionError } from "../../values/convert.ts";
import { fromJson, parseJson, typeFromJson } from "../../values/json/json.ts";
import { type ValuePathWithMarks, withMark } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { concealedMarks } from "../../values/schema/sensitive-paths.ts";
import type { Type } from "../../values/type.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { serializeSensitivePaths } from "./sensitive-paths.ts";
import { serializeType, serializeValue } from "./serialize-value.ts";
import type { StateInstance, StateOutput } from "./state.ts";
import { storeDivisions } from "./stored-divisions.ts";

export interface InstanceToStore {
  readonly key: InstanceKey;
  readonly tainted: boolean;
  readonly schema: ResourceSchema;
  /** The attribute values to store. They must all be known, and marks such as `sensitive` must already be removed. */
  readonly object: Value;
  /** The paths of sensitive values. Paths that do not exist in the object are skipped. */
  readonly marks: readonly ValuePathWithMarks[];
  /**
   * The object type from the resource's schema. Unlike the value's own type, it shows which attributes are dynamically
   * typed.
   */
  readonly type: Type;
  readonly private: Uint8Array;
  readonly dependencies: readonly string[];
  readonly createBeforeDestroy: boolean;
  readonly skipDestroy?: boolean | undefined;
}

/**
 * Serialises the paths of sensitive attributes. The result is cached, because most instances of a resource type have
 * the same paths. Concealed attributes are added, because OpenTofu plans an update without them if it skips the refresh.
 */
const pathsText = memoize((schema: ResourceSchema) =>
  memoize((marks: readonly ValuePathWithMarks[]) =>
    serializeSensitivePaths([...marks, ...concealedMarks(schema)]),
  ),
);

/**
 * Converts an object to a state instance.
 *
 * @throws RangeError if the object contains an unknown value or an infinite number
 */
export function encodeInstance(from: InstanceToStore): StateInstance {
  const { schema, object, marks } = from;
  const present = marks.filter(({ path }) => getPath(object, path) !== undefined);
  return {
    key: from.key,
    tainted: from.tainted,
    schemaVersion: schema.version,
    attributes: serializeValue(object, from.type, true),
    sensitivePaths: pathsText(schema)(present.length === marks.length ? marks : present),
    private: storeDivisions(from),
    dependencies: from.dependencies,
    createBeforeDestroy: from.createBeforeDestroy,
    ...(from.skipDestroy && { skipDestroy: true }),
  };
}

/** Converts a value to a state output. Returns undefined for null and unknown values, which are not stored. */
export function encodeOutput(value: Value, sensitive: boolean): StateOutput | undefined {
  if (isNull(value) || !isWhollyKnown(value)) return undefined;
  return { value: serializeValue(value, value.type), type: serializeType(value.type), sensitive };
}

/** Decodes a stored output. Returns undefined if it is invalid, in which case the output is evaluated again. */
export function outputValue(output: StateOutput): Value | undefined {
  const type = typeFromJson(parseJson(output.type));
  const read = type === undefined ? undefined : fromJson(parseJson(output.value), type);
  if (read === undefined || isConversionError(read)) return undefined;
  return output.sensitive ? withMark(read.value, "sensitive") : read.value;
}

/** Decodes the stored outputs, skipping any that are invalid. */
export function outputValues(outputs: ReadonlyMap<string, StateOutput>): ReadonlyMap<string, Value> {
  const values = new Map<string, Value>();
  for (const [name, output] of outputs) {
    const value = outputValue(output);
    if (value !== undefined) values.set(name, value);
  }
  return values;
}

/** Returns a copy of an object in which every attribute that is not fully known is null. */
export const withUnknownsAsNull = ({ type, data }: Value): Value => ({
  type,
  data: mapEntries(data as ReadonlyMap<string, Value>, (value) =>
    isWhollyKnown(value) ? value : nullValue(value.type),
  ),
});

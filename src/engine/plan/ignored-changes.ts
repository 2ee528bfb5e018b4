/**
 * @module Implements `ignore_changes` by replacing configured values with stored values.
 * Source: https://opentofu.org/docs/language/meta-arguments/lifecycle/#ignore_changes, and the behaviour of `tofu plan`
 * 1.12 for map elements that exist only in the configuration or only in the state.
 */

import { isEntries } from "../../values/compact-entries.ts";
import { getStep, rebuild } from "../../values/nested-values.ts";
import type { Path, PathStep } from "../../values/path.ts";
import { type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { nullValue, objectValue, type Value } from "../../values/value.ts";

/**
 * Applies `ignore_changes`: returns the configuration with each ignored attribute replaced by its value in the state.
 * @param stored the object in the state, which must conform to the schema
 */
export function applyIgnoreChanges(
  schema: BlockSchema,
  config: Value,
  stored: Value,
  ignored: readonly Path[] | "all",
): Value {
  if (ignored === "all") return storedAsConfig(schema, stored);
  return ignored.reduce((object, path) => copyStoredValue(object, stored, path), config);
}

/** Returns the stored object with its read-only attributes set to null, so that it can serve as a configuration. */
function storedAsConfig(schema: BlockSchema, stored: Value): Value {
  const entries = [...(stored.data as ReadonlyMap<string, Value>)].map(([name, value]) => {
    const attribute = Object.hasOwn(schema.attributes, name) ? schema.attributes[name] : undefined;
    const isReadOnly = attribute !== undefined && !isConfigurable(attribute);
    return [name, isReadOnly ? nullValue(attribute.type) : value] as const;
  });
  return objectValue(new Map(entries));
}

/**
 * Copies the value at `path` from `stored` into `value`. Returns `value` unchanged if either of them lacks the path.
 */
function copyStoredValue(value: Value, stored: Value, path: Path): Value {
  const [step, ...rest] = path;
  if (step === undefined) return stored;
  if (value.type.kind === "map" && rest.length === 0) return copyStoredElement(value, stored, step);
  const inner = getStep(stored, step);
  if (inner === undefined) return value;
  return rebuild(value, (child, at) => (isSameStep(at, step) ? copyStoredValue(child, inner, rest) : child));
}

/**
 * Applies `ignore_changes` to one map key by copying its value from the state. If the state lacks the key, it is
 * removed from the result.
 */
function copyStoredElement(map: Value, stored: Value, step: PathStep): Value {
  const name = stepKey(step);
  if (name === undefined || (map.data !== null && !isEntries(map.data))) return map;
  const entries = new Map(map.data === null ? [] : map.data);
  const before = isEntries(stored.data) ? stored.data.get(name) : undefined;
  if (before === undefined && !entries.has(name)) return map;
  if (before === undefined) entries.delete(name);
  else entries.set(name, before);
  return { ...map, data: entries };
}

const stepKey = (step: PathStep): string | undefined =>
  "attribute" in step ? step.attribute : "key" in step ? step.key : undefined;

function isSameStep(a: PathStep, b: PathStep): boolean {
  return "index" in a || "index" in b
    ? "index" in a && "index" in b && a.index === b.index
    : stepKey(a) === stepKey(b);
}

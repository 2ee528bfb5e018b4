/** @module Serialises values as JSON for state files, with object keys in the same order as in OpenTofu. */

import { BigFloat } from "../../values/big-float.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { jsonText, typeToJson } from "../../values/json/json.ts";
import { memoize, minMemoizedEntries } from "../../values/memoize.ts";
import { isElements } from "../../values/nested-values.ts";
import { compareText } from "../../values/set-order.ts";
import { type Type, typeEquals } from "../../values/type.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";

/**
 * Serialises a value as JSON, without marks such as `sensitive`. If `type` is dynamic (`any`), the actual type is
 * stored next to the value.
 *
 * @param isInstance whether the value is a resource instance, whose `ssh` block is stored without its unset settings
 * @throws RangeError if the value contains an unknown value or an infinite number
 */
export function serializeValue(value: Value, type: Type, isInstance = false): string {
  const { data } = value;
  if (type.kind === "dynamic" && value.type.kind !== "dynamic") {
    return `{"value":${serializeValue(value, value.type)},"type":${serializeType(value.type)}}`;
  }
  if (data === null || typeof data === "boolean") return String(data);
  if (typeof data === "string") return JSON.stringify(data);
  if (data instanceof BigFloat) return serializeNumber(data);
  if (isElements(data))
    return `[${data.map((element, i) => serializeValue(element, elementType(type, i, element))).join(",")}]`;
  if (!isEntries(data)) throw new RangeError("An unknown value cannot be stored in the state");
  if (type.kind === "map" && data.size >= minMemoizedEntries && typeEquals(type, value.type))
    return serializeLargeMap(value);
  return serializeEntries(value, data, type, isInstance);
}

/** Serialises a large map only once, because a map such as the `files` of a tree is shared between all hosts. */
const serializeLargeMap = memoize((value: Value): string =>
  serializeEntries(value, value.data as ReadonlyMap<string, Value>, value.type, false),
);

function serializeEntries(
  value: Value,
  data: ReadonlyMap<string, Value>,
  type: Type,
  isInstance: boolean,
): string {
  let head = "";
  const parts = ["{"];
  const members =
    value.type.kind === "object" ? attributeLabels(value.type.attributes) : labels([...data.keys()]);
  for (const { name, label, unset } of members) {
    const inner = data.get(name)!;
    const wanted = memberType(type, name, inner);
    // Most settings are null. In a dynamic attribute, a null may have to be stored with its type.
    if (inner.data === null && wanted.kind !== "dynamic") {
      parts.push(unset);
      continue;
    }
    parts.push(label);
    // The `ssh` block is often the same for many instances. Concatenating
    // with `+` lets V8 share that string in memory, whereas `join` would copy it.
    if (isInstance && name === "ssh" && typeEquals(wanted, inner.type))
      head = parts.splice(0).join("") + serializeLogin(inner);
    else parts.push(serializeValue(inner, wanted));
  }
  parts.push("}");
  return head + parts.join("");
}

/** Sorts the keys of an object. Each gets its JSON prefix, such as `,"name":`, and that prefix followed by `null`. */
const labels = (names: readonly string[]) =>
  names.toSorted(compareText).map((name, i) => {
    const label = `${i === 0 ? "" : ","}${JSON.stringify(name)}:`;
    return { name, label, unset: `${label}null` };
  });

const attributeLabels = memoize((attributes: object) => labels(Object.keys(attributes)));

/**
 * Serialises an `ssh` block without its unset settings, which would be a third of an instance. Every engine reads a
 * missing attribute as null. The result is cached, because resources on the same host share their SSH settings.
 */
const serializeLogin = memoize((login: Value): string => {
  if (!isEntries(login.data)) return serializeValue(login, login.type);
  const settings = objectValue(new Map([...login.data].filter(([, setting]) => !isNull(setting))));
  return serializeValue(settings, settings.type);
});

/** Serialises a type as JSON, such as `["list","string"]`. */
export const serializeType = (type: Type): string => jsonText(typeToJson(type));

function serializeNumber(number: BigFloat): string {
  if (!number.isFinite) throw new RangeError("An infinite number cannot be stored in the state");
  return number.toString();
}

function elementType(type: Type, index: number, element: Value): Type {
  if (type.kind === "tuple") return type.elements[index] ?? element.type;
  return "element" in type ? type.element : element.type;
}

function memberType(type: Type, name: string, member: Value): Type {
  if (type.kind === "map") return type.element;
  return type.kind === "object" && Object.hasOwn(type.attributes, name)
    ? type.attributes[name]!
    : member.type;
}

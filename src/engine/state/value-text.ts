/**
 * @module Values in the JSON of state files, in the order of members in which OpenTofu writes them.
 */

import { BigFloat } from "../../values/big-float.ts";
import { jsonText, typeToJson } from "../../values/json/json.ts";
import { memoize } from "../../values/memoize.ts";
import { compareText } from "../../values/set-order.ts";
import type { Type } from "../../values/type.ts";
import type { Value } from "../../values/value.ts";
import { isElements, isEntries } from "../../values/walk.ts";

/**
 * JSON text of a value that has the type `type`, or fits it where that is dynamic. Marks are left out.
 *
 * @throws RangeError for an unknown or an infinity: neither can be stored
 */
export function valueText(value: Value, type: Type): string {
  const { data } = value;
  if (type.kind === "dynamic" && value.type.kind !== "dynamic") {
    return `{"value":${valueText(value, value.type)},"type":${typeText(value.type)}}`;
  }
  if (data === null || typeof data === "boolean") return String(data);
  if (typeof data === "string") return JSON.stringify(data);
  if (data instanceof BigFloat) return numberText(data);
  if (isElements(data))
    return `[${data.map((element, i) => valueText(element, elementType(type, i, element))).join(",")}]`;
  if (!isEntries(data)) throw new RangeError("An unknown value cannot be stored in the state");
  let head = "";
  const parts = ["{"];
  for (const [name, label] of value.type.kind === "object"
    ? attributeLabels(value.type.attributes)
    : labels([...data.keys()])) {
    const inner = data.get(name)!;
    const wanted = memberType(type, name, inner);
    parts.push(label);
    // `+` refers to the text of the login, which is half of the whole; `join` would copy it.
    if (name === "ssh" && wanted === inner.type) head = parts.splice(0).join("") + loginText(inner);
    else parts.push(valueText(inner, wanted));
  }
  parts.push("}");
  return head + parts.join("");
}

/** Names in order, each with what stands before its value. */
const labels = (names: readonly string[]) =>
  names
    .toSorted(compareText)
    .map((name, i) => [name, `${i === 0 ? "" : ","}${JSON.stringify(name)}:`] as const);

const attributeLabels = memoize((attributes: object) => labels(Object.keys(attributes)));

/** The instances on a host share their login. */
const loginText = memoize((login: Value): string => valueText(login, login.type));

/** JSON text of a type: `["list","string"]`. */
export const typeText = (type: Type): string => jsonText(typeToJson(type));

function numberText(number: BigFloat): string {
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

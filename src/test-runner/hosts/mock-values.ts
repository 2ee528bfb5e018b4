/** @module Converts the facts and results that a test file gives to the types of their attributes. */

import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { fromPlain, isPlainObject, type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { dynamicType, type Type } from "../../values/type.ts";

/** The types of attributes, by name. */
type AttributeTypes = Readonly<Record<string, Type>>;

/** Returns the attributes that only the host can provide. */
export const listResultTypes = ({ attributes }: BlockSchema): AttributeTypes =>
  Object.fromEntries(
    Object.entries(attributes)
      .filter(([, { computed, observed }]) => computed && observed)
      .map(([name, { type }]) => [name, type]),
  );

/** A complete object, which is usable only if there are no problems. Each problem consists of whole sentences. */
export interface CompletedObject {
  readonly object: PlainObject;
  readonly problems: readonly string[];
}

/**
 * Converts a partial object to the given attributes. At every depth, a missing boolean is false, a missing collection is
 * empty, and any other missing attribute is null.
 *
 * @param name the expression that names the object in problems, such as `reads.version`
 */
export function completeObject(given: PlainObject, types: AttributeTypes, name: string): CompletedObject {
  const problems: string[] = [];

  const completeAttributes = (plain: PlainObject, attributes: AttributeTypes, path: string): PlainObject => {
    const names = Object.keys(attributes);
    for (const key of Object.keys(plain).filter((one) => !names.includes(one)))
      problems.push(`${path} has no attribute ${JSON.stringify(key)}. ${suggestOrListChoices(key, names)}`);
    return Object.fromEntries(
      names.map((key) => [key, complete(plain[key], attributes[key]!, `${path}.${key}`)]),
    );
  };

  const complete = (plain: Plain | undefined, type: Type, path: string): Plain => {
    if (plain === undefined) return emptyValues[type.kind] ?? null;
    if (type.kind === "object" && isPlainObject(plain))
      return completeAttributes(plain, type.attributes, path);
    if (type.kind === "map" && isPlainObject(plain))
      return Object.fromEntries(
        Object.entries(plain).map(([key, one]) => [key, complete(one, type.element, `${path}.${key}`)]),
      );
    if (type.kind === "list" && Array.isArray(plain))
      return plain.map((one, index) => complete(one, type.element, `${path}[${index}]`));
    const converted = convert(fromPlain(plain, dynamicType), type);
    if (!isConversionError(converted)) return toPlain(converted.value);
    problems.push(`The value of ${path} is invalid: ${converted.error}.`);
    return null;
  };

  return { object: completeAttributes(given, types, name), problems };
}

const emptyValues: Partial<Record<Type["kind"], Plain>> = { bool: false, list: [], set: [], map: {} };

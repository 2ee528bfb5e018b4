/** @module Formats types, so that tests can compare them as strings. */
import { isIdentifier } from "../lexical-rules.ts";
import { compareText } from "../set-order.ts";
import type { Type } from "../type.ts";

/** Formats a type as a type expression, such as `object({a=string,b=optional(number)})`. */
export function typeText(type: Type): string {
  switch (type.kind) {
    case "list":
    case "set":
    case "map":
      return `${type.kind}(${typeText(type.element)})`;
    case "dynamic":
      return "any";
    case "tuple":
      return `tuple([${type.elements.map(typeText).join(",")}])`;
    case "object": {
      const attributes = Object.keys(type.attributes)
        .sort(compareText)
        .map((name) => {
          const text = typeText(type.attributes[name]!);
          const key = isIdentifier(name) ? name : JSON.stringify(name);
          return `${key}=${type.optional?.has(name) ? `optional(${text})` : text}`;
        });
      return `object({${attributes.join(",")}})`;
    }
    default:
      return type.kind;
  }
}

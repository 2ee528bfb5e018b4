/** @module Formats types for messages and as type expressions. */

import { isIdentifier } from "./lexical-rules.ts";
import { compareText } from "./set-order.ts";
import type { Type } from "./type.ts";

/**
 * Returns the name of a type as it appears in OpenTofu's messages, such as `list of string` or `object`. `any` is
 * called `dynamic`.
 */
export function friendlyTypeName(type: Type): string {
  return formatTypeName(type, "dynamic");
}

/**
 * Returns the name of a type constraint for a "… required" message. `any` is called `any type`, or `any single type`
 * inside a collection.
 */
export function friendlyConstraintName(type: Type): string {
  return type.kind === "dynamic" ? "any type" : formatTypeName(type, "any single type");
}

function formatTypeName(type: Type, dynamic: string): string {
  switch (type.kind) {
    case "list":
    case "set":
    case "map":
      return `${type.kind} of ${formatTypeName(type.element, dynamic)}`;
    case "dynamic":
      return dynamic;
    default:
      return type.kind;
  }
}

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

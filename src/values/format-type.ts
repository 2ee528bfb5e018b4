/** @module Formats types for messages. */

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

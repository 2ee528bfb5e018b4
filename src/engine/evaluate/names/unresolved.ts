/**
 * @module Errors about references to something that does not exist.
 */

import { nearest, suggestName } from "../../../diagnostics/nearest.ts";
import type { Resolution } from "../../../lang/eval/scope.ts";
import type { InstanceKey } from "../../../values/address.ts";

export const outside = (root: string, argument: string): Resolution => ({
  code: "reference-not-allowed",
  summary: `"${root}" has no meaning here`,
  detail: `"${root}" is there only in a resource that has ${argument}.`,
});

export const incomplete = (root: string): Resolution => ({
  code: "incomplete-reference",
  summary: `"${root}" is not a value`,
  detail: `Name what is meant: ${root}.NAME.`,
});

export function missing(what: string, name: string, names: Iterable<string>): Resolution {
  const near = nearest(name, names);
  return {
    code: "undeclared-reference",
    summary: `There is no ${what} "${name}"`,
    detail: near === undefined ? "Declare it, or remove the reference." : suggestName(near),
  };
}

/** The error for an attribute that a name does not have: it has only `names`. */
export function noAttribute(root: string, name: string, names: readonly string[]): Resolution {
  const near = nearest(name, names);
  const all = names.map((one) => `${root}.${one}`).join(", ");
  return {
    code: "unsupported-attribute",
    summary: `"${root}" has no attribute "${name}"`,
    detail: near === undefined ? `There is only ${all}.` : suggestName(near),
  };
}

export const noSuchInstance = (address: string, key: InstanceKey): Resolution => ({
  code: "unknown-instance-key",
  summary: `${address} has no such instance`,
  detail: `There is no instance with the key ${JSON.stringify(key)}.`,
});

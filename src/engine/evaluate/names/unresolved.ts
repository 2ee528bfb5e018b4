/**
 * @module Errors about references to something that does not exist.
 */

import { nearest, suggestName } from "../../../diagnostics/nearest.ts";
import type { Resolution } from "../../../lang/eval/scope.ts";
import type { InstanceKey } from "../../../values/address.ts";

export const outside = (root: string, argument: string): Resolution => ({
  code: "reference-not-allowed",
  summary: `Invalid reference to "${root}"`,
  detail: `The "${root}" object is available only in a resource that sets ${argument}.`,
});

export const incomplete = (root: string): Resolution => ({
  code: "incomplete-reference",
  summary: `Incomplete reference to "${root}"`,
  detail: `"${root}" cannot be used on its own. Follow it with a name, as in ${root}.NAME.`,
});

export function missing(what: string, name: string, names: Iterable<string>): Resolution {
  const near = nearest(name, names);
  return {
    code: "undeclared-reference",
    summary: `Reference to undeclared ${what} "${name}"`,
    detail: near === undefined ? `Declare "${name}", or remove the reference.` : suggestName(near),
  };
}

/** The error for an attribute that a name does not have: it has only `names`. */
export function noAttribute(root: string, name: string, names: readonly string[]): Resolution {
  const near = nearest(name, names);
  const all = names.map((one) => `${root}.${one}`).join(", ");
  return {
    code: "unsupported-attribute",
    summary: `"${root}" has no attribute "${name}"`,
    detail: near === undefined ? `The "${root}" object supports only ${all}.` : suggestName(near),
  };
}

export const noSuchInstance = (address: string, key: InstanceKey): Resolution => ({
  code: "unknown-instance-key",
  summary: `Unknown instance of ${address}`,
  detail: `${address} has no instance with the key ${JSON.stringify(key)}.`,
});

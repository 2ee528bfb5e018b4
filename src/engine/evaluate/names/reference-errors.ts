/** @module Builds the errors for references that cannot be resolved. */

import { findClosestName, suggestName } from "../../../diagnostics/suggestions.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import type { InstanceKey } from "../../../values/address.ts";

/** Returns the error for using `each` or `count` in a resource that does not set the corresponding meta-argument. */
export const missingRepetitionError = (root: string, argument: string): ReferenceResolution => ({
  code: "reference-not-allowed",
  summary: `Invalid reference to "${root}"`,
  detail: `The "${root}" object is available only in a resource that sets ${argument}.`,
});

export const incompleteReferenceError = (root: string): ReferenceResolution => ({
  code: "incomplete-reference",
  summary: `Incomplete reference to "${root}"`,
  detail: `"${root}" cannot be used on its own. Follow it with a name, as in ${root}.NAME.`,
});

/** Returns the error for a reference to an undeclared object, and suggests the most similar of `names`. */
export function undeclaredReferenceError(
  noun: string,
  name: string,
  names: Iterable<string>,
): ReferenceResolution {
  const near = findClosestName(name, names);
  return {
    code: "undeclared-reference",
    summary: `Reference to undeclared ${noun} "${name}"`,
    detail: near === undefined ? `Declare "${name}", or remove the reference.` : suggestName(near),
  };
}

/** Returns the error for an unsupported attribute of a built-in object. `names` lists the supported attributes. */
export function unsupportedAttributeError(
  root: string,
  name: string,
  names: readonly string[],
): ReferenceResolution {
  const near = findClosestName(name, names);
  const all = names.map((one) => `${root}.${one}`).join(", ");
  return {
    code: "unsupported-attribute",
    summary: `"${root}" has no attribute "${name}"`,
    detail: near === undefined ? `The "${root}" object supports only ${all}.` : suggestName(near),
  };
}

export const unknownInstanceError = (address: string, key: InstanceKey): ReferenceResolution => ({
  code: "unknown-instance-key",
  summary: `Unknown instance of ${address}`,
  detail: `${address} has no instance with the key ${JSON.stringify(key)}.`,
});

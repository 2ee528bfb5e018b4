/** @module Represents a value by a digest of everything that determines it, with a ciphertext in place of each secret. */
import { hash } from "node:crypto";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { memoize, once } from "../../../values/memoize.ts";
import { isWhollyKnown } from "../../../values/nested-values.ts";
import { isPlainObject, type Plain } from "../../../values/plain-data.ts";
import { findUnevaluated } from "../../../values/unevaluated-value.ts";
import type { Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";

/** The inputs of a value. Two values with the same digest are equal. */
export interface Inputs {
  /** Returns undefined if an input is unknown, or is a secret that has no ciphertext. */
  digest(): string | undefined;
  /** Returns the inputs of one attribute or map entry, if they can be separated from the others. */
  find?(key: string): Inputs | undefined;
}

export const unknownInputs: Inputs = { digest: () => undefined };

/** Returns the inputs of a value that an operation computes from others. */
export const combineInputs = (operation: string, listOperands: () => readonly Inputs[]): Inputs => ({
  digest: once(() => {
    const digests = listOperands().map((operand) => operand.digest());
    return digests.includes(undefined) ? undefined : hashJson([operation, ...digests]);
  }),
});

export const selectInputs = (inputs: Inputs, key: string): Inputs =>
  inputs.find?.(key) ?? combineInputs(`select ${key}`, () => [inputs]);

/** Like {@link combineInputs}, for an operation that converts each attribute separately. */
export const convertInputs = (operation: string, inputs: Inputs): Inputs => ({
  ...combineInputs(operation, () => [inputs]),
  find: (key) => convertInputs(JSON.stringify([operation, key]), selectInputs(inputs, key)),
});

/** Returns the inputs of a known value. A secret has none, because a digest of it would confirm a guess. */
export function valueInputs(value: Value | undefined): Inputs {
  if (value === undefined || !isPublic(value)) return unknownInputs;
  return { digest: () => hashJson([value.type, valueKey(value)]) };
}

/** Checks whether a value is known and not secret. An unevaluated Jinja template could still read any file. */
export const isPublic = memoize(
  (value: Value): boolean =>
    isWhollyKnown(value) && !containsAnyMark(value) && findUnevaluated(value) === undefined,
);

/** Returns the inputs of a decrypted document, given the same document with its values still encrypted. */
export function ciphertextInputs(ciphertext: Plain | undefined): Inputs {
  if (ciphertext === undefined) return unknownInputs;
  return {
    digest: () => hashJson(["ciphertext", ciphertext]),
    find: (key) =>
      isPlainObject(ciphertext) && Object.hasOwn(ciphertext, key)
        ? ciphertextInputs(ciphertext[key])
        : undefined,
  };
}

const layoutFields = new Set(["file", "start", "end", "nameRange", "comments"]);

/** Returns a digest of an expression's syntax, which does not depend on its position, spacing or comments. */
export const hashSyntax = memoize((expression: Expression): string =>
  hash(
    "sha256",
    JSON.stringify(expression, (name, value) => (layoutFields.has(name) ? undefined : value)),
  ),
);

const hashJson = (data: unknown): string => hash("sha256", JSON.stringify(data));

/**
 * @module Validates the values of all settings at any depth. It rejects null if a value is required, and numbers or
 * characters that would not reach the host unchanged. Unknown values are accepted.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { getFields, isElements, isWhollyFinite } from "../../values/nested-values.ts";
import { formatPath, type Path } from "../../values/path.ts";
import { toPlain } from "../../values/plain-data.ts";
import {
  type AttributeSchema,
  attributeEntries,
  type BlockSchema,
  isConfigurable,
} from "../../values/schema/schema.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";

/** Checks whether an optional setting is unset. That applies to most settings, so validation skips them early. */
export const isOmitted = (attribute: AttributeSchema, value: Value): boolean =>
  isNull(value) && !attribute.required;

/** Returns the first error in the value of one setting, or undefined if the value is valid. */
export function findValueError(attribute: AttributeSchema, value: Value, path: Path): Diagnostic | undefined {
  if (isNull(value))
    return attribute.required ? invalidValueError(path, "is required, but its value is null") : undefined;
  if (attribute.type.kind !== "dynamic") return findNestedError(value, path, attribute.anyCharacter === true);
  return isWhollyFinite(value) ? undefined : invalidValueError(path, infinityProblem);
}

/**
 * Returns the first error in the configurable settings of a block and its nested blocks, or undefined if all values are
 * valid.
 */
export function findBlockError(schema: BlockSchema, block: Value, path: Path = []): Diagnostic | undefined {
  if (isElements(block.data)) {
    return firstError(block.data.entries(), ([index, one]) =>
      findBlockError(schema, one, [...path, { index }]),
    );
  }
  const fields = getFields(block);
  if (fields === undefined) return undefined;
  return (
    firstError(attributeEntries(schema), ([name, one]) =>
      isConfigurable(one) && !isOmitted(one, fields.get(name)!)
        ? findValueError(one, fields.get(name)!, [...path, { attribute: name }])
        : undefined,
    ) ??
    firstError(Object.entries(schema.blocks), ([name, one]) =>
      findBlockError(one, fields.get(name)!, [...path, { attribute: name }]),
    )
  );
}

const infinityProblem = "must be a finite number, not infinity";

function findNestedError(value: Value, path: Path, anyCharacter: boolean): Diagnostic | undefined {
  const { data } = value;
  if (isElements(data)) {
    return firstError(data.entries(), ([index, element]) => {
      const attribute = [...path, { index }];
      return isNull(element)
        ? invalidValueError(attribute, "must not be null")
        : findNestedError(element, attribute, anyCharacter);
    });
  }
  if (isEntries(data)) {
    return firstError(data, ([key, inner]) => {
      const attribute = [...path, value.type.kind === "map" ? { key } : { attribute: key }];
      return hasNul(key) && !anyCharacter
        ? invalidValueError(path, `${nulProblem} in its keys`)
        : findNestedError(inner, attribute, anyCharacter);
    });
  }
  if (typeof data === "string")
    return hasNul(data) && !anyCharacter ? invalidValueError(path, nulProblem) : undefined;
  return value.type.kind === "number" ? findNumberError(value, path) : undefined;
}

/**
 * Returns an error if a number is too large for a JavaScript `number`, which resource implementations use for
 * arithmetic.
 */
function findNumberError(value: Value, path: Path): Diagnostic | undefined {
  if (isUnknown(value)) return undefined;
  if (!isWhollyFinite(value)) return invalidValueError(path, infinityProblem);
  const plain = toPlain(value);
  return typeof plain === "number" && Number.isFinite(plain)
    ? undefined
    : invalidValueError(path, "is too large to be represented as a number");
}

/**
 * Checks whether a string contains a NUL character. A host's shell would drop the character or truncate the string at
 * it.
 */
const hasNul = (text: string): boolean => text.includes("\0");
const nulProblem = "must not contain a NUL character (\\u0000)";

function firstError<T>(
  parts: Iterable<T>,
  find: (part: T) => Diagnostic | undefined,
): Diagnostic | undefined {
  for (const part of parts) {
    const found = find(part);
    if (found !== undefined) return found;
  }
  return undefined;
}

const invalidValueError = (attribute: Path, problem: string): Diagnostic =>
  errorDiagnostic("invalid-value", "Invalid value", `${formatPath(attribute)} ${problem}.`, { attribute });

/**
 * @module Defines a common representation of SSH settings before and after HCL evaluation, so that the same code can
 * validate both.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { friendlyTypeName } from "../../values/format-type.ts";
import { unmark } from "../../values/marks.ts";
import { isElements } from "../../values/nested-values.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";

/** A host entry or SSH setting to validate. It comes either from unevaluated HCL or from an evaluated value. */
export interface UnvalidatedSshSettingValue {
  readonly kind: "unknown" | "null" | "string" | "list" | "object" | "other";
  /** A description of the input's type for use in messages, such as `a number`. */
  readonly description: string;
  /** Whether the input was derived from source text rather than from an evaluated value. */
  readonly isFromSource: boolean;
  /** The content of a string, or the source text of a number. */
  readonly text?: string;
  /** The elements, if the input is a list. */
  readonly items?: readonly UnvalidatedSshSettingValue[];
  /** The attributes, if the input is an object. */
  readonly entries?: readonly UnvalidatedSshAttribute[];
  readonly range: SourceRange;
}

export interface UnvalidatedSshAttribute {
  /** The name of the attribute, or undefined if the name is not a literal. */
  readonly name: string | undefined;
  readonly nameRange: SourceRange;
  readonly value: UnvalidatedSshSettingValue;
}

/**
 * Converts an evaluated value to an input for validation.
 *
 * @param range the range of the whole expression. It is also used for nested values, whose locations are unknown.
 */
export function loginInputFromValue(marked: Value, range: SourceRange): UnvalidatedSshSettingValue {
  const value = unmark(marked);
  const { data, type } = value;
  const name = friendlyTypeName(type);
  const description = isNull(value) ? "null" : `${name === "object" ? "an" : "a"} ${name}`;
  const common = { description, isFromSource: false, range };
  if (isUnknown(value)) return { kind: "unknown", ...common };
  if (data === null) return { kind: "null", ...common };
  if (typeof data === "string") return { kind: "string", text: data, ...common };
  if (isElements(data))
    return { kind: "list", items: data.map((element) => loginInputFromValue(element, range)), ...common };
  if (!isEntries(data)) return { kind: "other", ...common };
  const entries = [...data].map(([name, entry]) => ({
    name,
    nameRange: range,
    value: loginInputFromValue(entry, range),
  }));
  return { kind: "object", entries, ...common };
}

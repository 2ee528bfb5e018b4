/** @module Converts values to JSON for display, with sensitive parts redacted. */
import type { Json } from "../../engine/json/index.ts";
import { BigFloat } from "../../values/big-float.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { isElements } from "../../values/nested-values.ts";
import { isUnknown, type Value } from "../../values/value.ts";
import { isHidden } from "../render/value-lines.ts";

/**
 * Converts a value to JSON. Sensitive parts become `"(sensitive value)"`, unknown values become null, and numbers that
 * a double cannot represent become strings.
 */
export function toRedactedJson(value: Value | undefined): Json {
  if (value === undefined || isUnknown(value)) return null;
  if (isHidden(value)) return "(sensitive value)";
  const { data } = value;
  if (data === null || typeof data === "string" || typeof data === "boolean") return data;
  if (data instanceof BigFloat) {
    const number = data.toNumber();
    return String(number) === data.toString() ? number : data.toString();
  }
  if (isElements(data)) return data.map(toRedactedJson);
  if (!isEntries(data)) return null;
  return Object.fromEntries([...data].map(([name, inner]) => [name, toRedactedJson(inner)]));
}

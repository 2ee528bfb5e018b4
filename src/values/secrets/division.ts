/**
 * @module Divides a sensitive string into its public text and its secrets, so that a plan can show the public text.
 *
 * Only the code that concatenates a string can divide it. `withMarks` drops the division, so the result of every other
 * operation is wholly sensitive.
 */
import type { Division, Value } from "../value-representation.ts";

/** Checks whether a position in a division holds a secret. */
export const isSecretPart = (index: number): boolean => index % 2 === 1;

/** Checks whether a division is a secret without any public text. */
export const isOneSecret = (division: Division): boolean =>
  division.length === 3 && division[0] === "" && division[2] === "";

/** Returns the division of a sensitive string, unless it describes another text, such as the text before a drift. */
export const getDivision = ({ data, division }: Value): Division | undefined =>
  division !== undefined && division.join("") === data ? division : undefined;

/** Returns the parts of any known string. A marked string without a division is a single secret. */
export function divideString(value: Value): Division {
  const text = String(value.data);
  return value.marks?.size ? (getDivision(value) ?? ["", text, ""]) : [text];
}

/** Concatenates divided strings. Adjacent secrets become one. */
export function concatenateDivisions(divisions: Iterable<Division>): Division {
  const parts = [""];
  for (const division of divisions)
    for (const [index, text] of division.entries()) {
      if (!isSecretPart(index)) parts[parts.length - 1] += text;
      else if (parts.length > 1 && parts.at(-1) === "") parts[parts.length - 2] += text;
      else parts.push(text, "");
    }
  return parts;
}

/**
 * Attaches a division to a sensitive string. The value is returned as it is if it is ephemeral, if it has no public text,
 * or if the parts do not add up to it, for example because Unicode normalisation has merged two of them.
 */
export function withDivision(value: Value, division: Division | undefined): Value {
  const isOnlySensitive = value.marks?.size === 1 && value.marks.has("sensitive");
  if (!isOnlySensitive || division === undefined || division.join("") !== value.data) return value;
  return isOneSecret(division) ? value : { ...value, division };
}

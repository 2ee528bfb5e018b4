/**
 * @module Treats the values that a step reads from a private file like the content of that file. Plans and the state get
 * placeholders. The hooks that check and write the file get the real values back, so they can keep an ignored one.
 */
import { isDeepStrictEqual } from "node:util";
import { containsPlaceholder, toContentPlaceholder } from "../../../revision/content-placeholder.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../../values/plain-data.ts";
import { listSecretForms } from "../../../values/schema/attribute-flags.ts";
import { type AttributeSchema, isConfigurable } from "../../../values/schema/schema.ts";
import { mergeValues, toReadRequest, withDefaults } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";
import type { Refusal } from "../operation.ts";
import { isPrivateText } from "./text-file.ts";

/** Returns the observed object with a placeholder for each value from a private file that the object does not have. */
export function hidePrivateValues(
  kind: StepKind,
  object: PlainObject,
  observed: PlainObject,
  facts: unknown,
): PlainObject {
  // An import has no values to compare with, so it hides only those of kinds that are meant to hold secrets.
  if (!kind.plan?.editedFiles || (object.id === null && listSecretForms(kind.settings).length === 0))
    return observed;
  const files = Object.values(kind.plan.editedFiles(toReadRequest(kind, object, facts)));
  const isPrivate = files.some(isPrivateText);
  const known = withDefaults(kind, object);
  const hide = ([name, found]: [string, Plain]) => {
    const expected = known[name] ?? null;
    // A stored placeholder stays one if the file becomes readable, because an apply compares it with the host.
    const isHidden = isHideable(kind, name) && (isPrivate || containsPlaceholder(expected));
    return [name, isHidden ? hideValue(kind.schema.attributes[name]!, expected, found) : found];
  };
  return Object.fromEntries(Object.entries(observed).map(hide));
}

function isHideable({ schema }: StepKind, name: string): boolean {
  const attribute = schema.attributes[name];
  return attribute?.observed === true && !attribute.identity && isConfigurable(attribute) && name !== "state";
}

/** Keeps the elements of a list or map that are expected. Only a dynamic setting can hide a number or a boolean. */
function hideValue({ computed, equivalent, type }: AttributeSchema, expected: Plain, found: Plain): Plain {
  if (found === null) return found;
  if (expected === null ? computed : isDeepStrictEqual(expected, found) || equivalent?.(expected, found))
    return found;
  const hide = (value: Plain, shown: readonly Plain[]) =>
    typeof value === "string" && !shown.includes(value) ? toContentPlaceholder(Buffer.from(value)) : value;
  if (type.kind === "dynamic") return hide(typeof found === "string" ? found : JSON.stringify(found), []);
  const shown = Object.values(typeof expected === "object" ? (expected ?? []) : []);
  if (Array.isArray(found)) return found.map((element) => hide(element, shown));
  if (!isPlainObject(found)) return hide(found, []);
  return Object.fromEntries(Object.entries(found).map(([key, element]) => [key, hide(element, shown)]));
}

/** Returns the names of the settings that hold a placeholder for a value in a file. */
export const listHiddenSettings = (kind: StepKind, object: PlainObject): readonly string[] =>
  kind.plan?.editedFiles === undefined
    ? []
    : Object.keys(object).filter((name) => isHideable(kind, name) && containsPlaceholder(object[name]!));

/** Returns an object with the host's values in place of its placeholders. It must not be stored. */
export function revealPrivateValues(kind: StepKind, object: PlainObject, facts: unknown): PlainObject {
  const hidden = listHiddenSettings(kind, object);
  if (hidden.length === 0) return object;
  const found = kind.read.values(toReadRequest(kind, object, facts));
  return mergeValues(kind, object, Object.fromEntries(hidden.map((name) => [name, found[name]])));
}

/** Returns a refusal for each placeholder that {@link revealPrivateValues} has left, because it must never be written. */
export const refusePlaceholders = (kind: StepKind, object: PlainObject): readonly Refusal[] =>
  listHiddenSettings(kind, object).map((name) => ({
    do: "refuse",
    code: "private-file-hidden",
    summary: "Private file is not shown",
    detail: `"${name}" is only a placeholder for a value in a private file, and the file does not have that value. Set the real value in the configuration, and create a new plan.`,
  }));

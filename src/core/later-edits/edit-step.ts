/** @module Converts an element of `later_edits` back into the kind and the settings of the step that it stands for. */

import { formatId } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LaterEdit } from "../../resources/framework/later-edits.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { impliedValue } from "../../values/json/implied-value.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { getPathOccupant } from "../../values/schema/file-roles.ts";
import type { AttributeSchema, Occupant } from "../../values/schema/schema.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** A step that changes part of a file, in the form that the hooks of its kind expect. */
interface EditStep {
  readonly kind: AnyStepImplementation;
  readonly object: PlainObject;
  readonly amends: NonNullable<Occupant["amends"]>;
}

/** Returns the step that an edit stands for, or undefined if the edit is invalid, which the step itself reports. */
export function toEditStep(kinds: ReadonlyMap<string, Kind>, edit: LaterEdit): EditStep | undefined {
  const kind = kinds.get(edit.type);
  const amends = kind && getPathOccupant(kind.schema)?.amends;
  if (kind?.role !== "step" || amends === undefined) return undefined;
  const written = { ...edit.options, ...edit.settings };
  const object: Record<string, Plain> = {};
  for (const name of Object.keys(kind.schema.blocks)) object[name] = null;
  for (const [name, attribute] of Object.entries(kind.schema.attributes)) {
    const value = convertSetting(written[name] ?? null, attribute);
    if (value === undefined || (value === null && attribute.required)) return undefined;
    object[name] = value;
  }
  return { kind, amends, object: { ...object, id: formatId(kind, object) } };
}

/** Converts a value to the type of its setting, as the engine does. Returns undefined if that is not possible. */
function convertSetting(json: Json, { type }: AttributeSchema): Plain | undefined {
  if (json === null) return null;
  const converted = convert(impliedValue(json), type);
  return isConversionError(converted) ? undefined : toPlain(converted.value);
}

/** @module Converts an element of `later_edits` back into the step that it stands for. */
import type { Claim } from "../../model/claim.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { LaterEdit } from "../../resources/framework/later-edits.ts";
import { getPathTraits, type PathTraits } from "../../resources/framework/paths/path-traits.ts";
import { kinds } from "../../resources/index.ts";
import { decide, type PlannableResourceType } from "../../revision/decide-instance-action.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { impliedValue } from "../../values/json/implied-value.ts";
import type { Json, JsonObject } from "../../values/json/json-tree.ts";
import { memoize } from "../../values/memoize.ts";
import { fromPlain, type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { type AttributeSchema, schemaType } from "../../values/schema/schema.ts";
import { nullValue, type Value } from "../../values/value.ts";
import { withoutUnknowns } from "../adoption/ignored-settings.ts";
import { listClaims } from "../claims/list-claims.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** A step that changes a delivered file, in the form that the hooks of its kind expect. */
interface EditStep {
  readonly kind: StepKind;
  readonly object: PlainObject;
  readonly amends: NonNullable<PathTraits["amends"]>;
  /** They ignore `LaterEdit.options`, so that equal edits override the same keys. */
  readonly claims: readonly Claim[];
}

/** Returns the step that an edit stands for, or undefined if the edit is invalid, which the step itself reports. */
export const toEditStep = memoize(({ type, settings, options }: LaterEdit): EditStep | undefined => {
  const kind = kinds.get(type);
  if (kind?.role !== "step") return undefined;
  const traits = getPathTraits(kind.schema);
  const amends = traits.amends ?? (traits.overrides ? "permissions" : undefined);
  if (amends === undefined) return undefined;
  const planned = planCreation(kind, { ...options, ...settings });
  if (planned === undefined) return undefined;
  const object = withoutUnknowns(plainObject(planned));
  const claims = listClaims(kind, planCreation(kind, settings) ?? planned);
  return { kind, amends, claims, object: { ...object, id: formatId(kind, object) } };
});

/** Checks whether an edit sets an owner, a mode or an ACL. */
export const setsPermissions = (edit: LaterEdit): boolean => toEditStep(edit)?.amends === "permissions";

function planCreation({ type, role, schema, plan }: StepKind, written: JsonObject): Value | undefined {
  const object: Record<string, Plain> = {};
  for (const [name, attribute] of Object.entries(schema.attributes)) {
    const value = convertSetting(written[name] ?? null, attribute);
    if (value === undefined || (value === null && attribute.required)) return undefined;
    object[name] = value;
  }
  const config = fromPlain(object, schemaType(schema));
  const prior = nullValue(config.type);
  const modify: PlannableResourceType["plan"] = (diff) =>
    plan?.modify?.({ diff, localFiles: new Map(), localTree: undefined });
  return decide({ type, role, schema, plan: modify }, { config, prior, lastApplied: prior }).planned;
}

/** Converts a value to the type of its setting, as the engine does. Returns undefined if that is not possible. */
function convertSetting(json: Json, { type }: AttributeSchema): Plain | undefined {
  if (json === null) return null;
  const converted = convert(impliedValue(json), type);
  return isConversionError(converted) ? undefined : toPlain(converted.value);
}

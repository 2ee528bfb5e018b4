/**
 * @module Builds the sensitive and unknown masks of OpenTofu's JSON format. A mask is `true` at each matching path, and
 * omits object attributes that do not match.
 * Source: https://opentofu.org/docs/internals/json-format/#change-representation, and the output of `tofu show -json`
 * 1.12.
 */

import { isEntries } from "../../values/compact-entries.ts";
import { isElements, isWhollyKnown } from "../../values/nested-values.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { isMarked, isUnknown, type Value } from "../../values/value.ts";
import type { Json } from "./snapshot.ts";

/**
 * Builds a mask such as `after_sensitive` in a JSON plan, which is `true` for each sensitive part of a value.
 * @param schema the object's schema. Attributes that it declares sensitive are flagged even if they are null.
 */
export const sensitiveMask = (value: Value, schema?: BlockSchema): Json =>
  buildMask(value, (inner) => isMarked(inner, "sensitive"), schema);

/**
 * Builds the `after_unknown` mask of a JSON plan, which is `true` for each unknown part of a value. Returns `{}` if the
 * value is fully known.
 */
export const unknownMask = (value: Value): Json => (isWhollyKnown(value) ? {} : buildMask(value, isUnknown));

function buildMask(value: Value, matches: (value: Value) => boolean, schema?: BlockSchema): Json {
  if (matches(value)) return true;
  const { data } = value;
  if (isElements(data)) return data.map((inner) => buildMask(inner, matches, schema));
  if (!isEntries(data)) return false;
  const found: [string, Json][] = [];
  data.forEach((inner, name) => {
    const mask =
      schema?.attributes[name]?.sensitive === true || buildMask(inner, matches, schema?.blocks[name]);
    if (mask !== false) found.push([name, mask]);
  });
  return Object.fromEntries(found);
}

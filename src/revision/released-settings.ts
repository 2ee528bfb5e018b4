/**
 * @module Detects edits that release a setting or a part of it. A released value is no longer managed, and the apply
 * leaves it on the host (rule C14).
 */

import type { ResourceAttributesAndBlocks } from "../values/nested-values.ts";
import { isWhollyKnown } from "../values/nested-values.ts";
import { fromPlain, type Plain, toPlain } from "../values/plain-data.ts";
import type { AttributeSchema, ReleasedParts } from "../values/schema/schema.ts";
import { isNull, type Value } from "../values/value.ts";

/** The part of a setting that an edit releases. */
export interface Release {
  /** The old value without the released parts. It is null if the whole setting is released. */
  readonly remaining: Value;
  /** The names of the released elements or members. The list is empty if the whole setting is released. */
  readonly parts: readonly string[];
}

/**
 * Returns the part of a setting's old value that stays on the host although the planned value lacks it, or undefined if
 * there is no such part.
 */
export function findRelease(
  { keepsOnHost, type }: AttributeSchema,
  name: string,
  before: Value,
  planned: ResourceAttributesAndBlocks,
): Release | undefined {
  const after = planned.get(name);
  if (keepsOnHost === undefined || after === undefined || isNull(before)) return undefined;
  if (!isWhollyKnown(before) || !isWhollyKnown(after)) return undefined;
  if (isNull(after)) return { remaining: after, parts: [] };
  if (keepsOnHost === "value") return undefined;
  const readSetting = (other: string): Plain | undefined => {
    const value = planned.get(other);
    return value !== undefined && isWhollyKnown(value) ? toPlain(value) : undefined;
  };
  const [old, now] = [toPlain(before), toPlain(after)];
  const released =
    keepsOnHost === "elements"
      ? findRemovedElements(old as readonly string[], now as readonly string[])
      : keepsOnHost(old, now, readSetting);
  return released === undefined || released.parts.length === 0
    ? undefined
    : { remaining: fromPlain(released.remaining, type), parts: released.parts };
}

const findRemovedElements = (before: readonly string[], after: readonly string[]): ReleasedParts => ({
  remaining: before.filter((element) => after.includes(element)),
  parts: before.filter((element) => !after.includes(element)),
});

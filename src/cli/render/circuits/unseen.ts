/**
 * @module Lines for differences whose values no object holds: the content of a local file, a write-only secret.
 */
import type { PlannedChange } from "../../../engine/index.ts";
import { kinds } from "../../../resources/index.ts";
import type { ResourceSchema } from "../../../values/schema/schema.ts";
import { isNull, type Value } from "../../../values/value.ts";
import { type Line, line } from "../line.ts";
import { entriesOf } from "../value-lines.ts";

export const isHash = (value: Value | undefined): boolean =>
  typeof value?.data === "string" && /^[0-9a-f]{64}$/.test(value.data);

export const secretDiffers = (name: string): Line => line(0, "~", `${name} (sensitive) differs on the host`);

/**
 * Whether an import has taken what is on the host for the value of this write-only setting, so as not to fetch it, and the
 * configuration has no such setting: nobody has written or edited it.
 */
export function isWithheld({ type, before, after, decision }: PlannedChange, name: string): boolean {
  const witness = kinds.get(type)?.schema.attributes[name]?.writeOnly;
  if (witness === undefined || !decision.reasons.some(({ imported }) => imported)) return false;
  return entriesOf(before).get(witness)?.data === true && entriesOf(after).get(witness)?.data === null;
}

/** @param shown settings that have a line already */
export function unseenLines(
  { attributes }: ResourceSchema,
  before: Value,
  after: Value,
  shown: readonly string[],
): readonly Line[] {
  const [old, now] = [entriesOf(before), entriesOf(after)];
  const isSet = (name: string): boolean => now.has(name) && !isNull(now.get(name)!);
  return Object.entries(attributes).flatMap(([name, { writeOnly, follows = [] }]) => {
    if (shown.includes(name) || follows.some((setting) => shown.includes(setting))) return [];
    if (writeOnly !== undefined && old.get(writeOnly)?.data === false && now.get(writeOnly)?.data === true)
      return [secretDiffers(name)];
    const origin = follows.find(isSet);
    const differs = isHash(now.get(name)) && now.get(name)?.data !== old.get(name)?.data;
    return differs && origin !== undefined
      ? [line(0, "~", `the content on the host does not match "${origin}"`)]
      : [];
  });
}

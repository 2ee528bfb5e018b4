/** @module Rejects the settings that only the compiler may write. */
import { getGeneratedSetting } from "../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";

/** Returns the advice for a setting that a circuit must not contain, or undefined for any other name. */
export function findGeneratedSettingAdvice({ attributes }: BlockSchema, name: string): string | undefined {
  const generated = getGeneratedSetting(attributes[name]);
  if (generated === undefined || generated.isWritable) return undefined;
  return "Remove this setting. Conn3x sets it automatically.";
}

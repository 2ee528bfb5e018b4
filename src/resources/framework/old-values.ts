/** @module Finds the previous value of a setting among the edits to a configuration. */
import type { SettingChange } from "../../revision/setting-change.ts";

/** Returns the previous value of a string setting as a list, which is empty if it is unchanged, unset or sensitive. */
export const listOldValues = (
  changes: readonly SettingChange[] | undefined,
  setting: string,
): readonly string[] =>
  (changes ?? []).flatMap(({ path: [first], before, sensitive }) =>
    first !== undefined &&
    "attribute" in first &&
    first.attribute === setting &&
    typeof before === "string" &&
    !sensitive
      ? [before]
      : [],
  );

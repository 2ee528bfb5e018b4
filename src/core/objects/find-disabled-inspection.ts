/** @module Finds the steps whose objects a drift check does not inspect. */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";

/** Returns the setting without which the refresh does not inspect an instance. */
export function findDisabledInspection(change: {
  readonly type: string;
  readonly before: Value;
}): string | undefined {
  const kind = kinds.get(change.type);
  if (kind === undefined) return undefined;
  const [name] = listFlaggedSettings(kind, "enablesInspection");
  if (name === undefined) return undefined;
  const fields = getFields(change.before);
  if (fields === undefined || isSkippedByCondition(fields)) return undefined;
  const isEnabled = fields.get(name)?.data === true;
  return isEnabled ? undefined : name;
}

/** @module Finds the steps whose objects a drift check has not looked at. */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { isSkippedByCondition } from "../../revision/skipped-instances.ts";
import { getFields } from "../../values/nested-values.ts";
import type { PlannedChange } from "../plan.ts";

/** Returns the setting without which the refresh has not looked at an instance. */
export function findDisabledInspection(change: PlannedChange): string | undefined {
  const kind = kinds.get(change.type);
  const [name] = kind ? listFlaggedSettings(kind, "enablesInspection") : [];
  const fields = name === undefined ? undefined : getFields(change.before);
  return fields === undefined || isSkippedByCondition(fields) || fields.get(name!)?.data === true
    ? undefined
    : name;
}

/** @module Finds the settings that a row does not have to repeat below its title. */
import type { PlannedChange } from "../../../engine/index.ts";
import { getIdHooks } from "../../../resources/framework/instance-id.ts";
import { kinds } from "../../../resources/index.ts";
import { withMark } from "../../../values/marks.ts";
import { isElements } from "../../../values/nested-values.ts";
import { isNull, isUnknown } from "../../../values/value.ts";
import { getEntries } from "../value-lines.ts";
import { formatCompactValue } from "./setting-lines.ts";
import { objectTitle } from "./step-title.ts";

/** Returns the names of the settings whose values the title of a new object shows in full, such as the port of a rule. */
export function listSettingsInTitle(change: PlannedChange): readonly string[] {
  const kind = kinds.get(change.type);
  if (kind === undefined) return [];
  const settings = getEntries(change.after);
  return getIdHooks(kind).from.filter((name) => {
    const value = settings.get(name);
    if (value === undefined || isNull(value) || isUnknown(value)) return false;
    if (kind.schema.attributes[name]?.identity) return true;
    const title = objectTitle(change);
    const parts = isElements(value.data) ? value.data : [value];
    if (!parts.every((part) => title.includes(formatCompactValue(part)))) return false;
    // Masking the value reveals a coincidence, such as a container that is named after its image.
    const data = new Map(settings).set(name, withMark(value, "sensitive"));
    return objectTitle({ ...change, after: { ...change.after, data } }) !== title;
  });
}

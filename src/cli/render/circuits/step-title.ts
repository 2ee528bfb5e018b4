/**
 * @module Formats the title that a plan shows next to a step or handler name, such as `file /etc/web.conf`,
 * `command bin/migrate --up` or `service nginx reload`.
 */

import type { PlannedChange } from "../../../engine/index.ts";
import { toObjectRequest } from "../../../resources/framework/hook-requests.ts";
import { getIdHooks } from "../../../resources/framework/instance-id.ts";
import type { Kind } from "../../../resources/framework/kind.ts";
import { kinds } from "../../../resources/index.ts";
import { wasSkipped } from "../../../revision/skipped-instances.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { getFields } from "../../../values/nested-values.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { toPlain } from "../../../values/plain-data.ts";
import { isNull, isUnknown } from "../../../values/value.ts";
import { knownAfterApply } from "../value-lines.ts";

/**
 * Returns a title such as `file /etc/web.conf` for the resource that is being changed. Sensitive values are redacted.
 */
export function objectTitle({ type, before, after, deposed, decision, description }: PlannedChange): string {
  if (description?.replacesScript) return description.text;
  const kind = kinds.get(type);
  const name = kind?.name ?? type.replace(/^[^_]*_/, "");
  // In a drift report, `after` holds the actual values, but the title should use the expected ones.
  const isDriftReport = decision.action === "none" && decision.drift.length > 0;
  const isDisabled = wasSkipped(getFields(after)) && !isNull(before) && !wasSkipped(getFields(before));
  const object = toRedactedObject(isNull(after) || isDriftReport || isDisabled ? before : after);
  // Build the title from the resource's settings. Fall back to the ID if the settings are unavailable because the
  // resource is gone from both the host and the configuration.
  const hasSettings = Object.keys(object).length > 0;
  const id = kind !== undefined && hasSettings ? formatSettings(kind, object) : String(object.id ?? "");
  const text = id === name || id === "" ? name : `${name} ${id}`;
  return `${text}${deposed === undefined ? "" : " (deposed object)"}`;
}

/** Returns the title that a kind derives from settings. Those of a skipped step may be null or invalid (rule L4). */
function formatSettings(kind: Kind, object: PlainObject): string {
  const format = () => (kind.display?.title ?? getIdHooks(kind).format)(toObjectRequest(kind, object));
  if (object.skipped !== true) return format();
  try {
    return object.id === "" ? "" : (format() ?? "");
  } catch {
    return "";
  }
}

/** Converts an object to plain values, and replaces each sensitive or unknown setting with a placeholder. */
export function toRedactedObject({ data }: PlannedChange["after"]): PlainObject {
  if (!isEntries(data)) return {};
  return Object.fromEntries(
    [...data].map(([name, value]) => [
      name,
      containsAnyMark(value) ? "(sensitive)" : isUnknown(value) ? knownAfterApply : toPlain(value),
    ]),
  );
}

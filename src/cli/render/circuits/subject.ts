/**
 * @module What a step or handler is about, for people: `file /etc/web.conf`, `command bin/migrate --up`, `service nginx reload`.
 */

import type { PlannedChange } from "../../../engine/index.ts";
import { kinds } from "../../../resources/index.ts";
import { containsHidden } from "../../../values/marks.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { toPlain } from "../../../values/plain.ts";
import { isNull, isUnknown } from "../../../values/value.ts";
import { isEntries } from "../../../values/walk.ts";
import { knownAfterApply } from "../value-lines.ts";

/** The object of the change in one line. Nothing sensitive is in it. */
export function objectTitle({ type, before, after, deposed, decision }: PlannedChange): string {
  const kind = kinds.get(type);
  const name = kind?.name ?? type.replace(/^[^_]*_/, "");
  // Where drift is shown, `after` is what was found: the step is named by what was expected.
  const isFound = decision.action === "none" && decision.drift.length > 0;
  const object = shownObject(isNull(after) || isFound ? before : after);
  // An object that is neither on the host nor in the configuration has no settings from which a kind could format a title.
  const hasSettings = Object.keys(object).length > 0;
  const id = kind !== undefined && hasSettings ? (kind.title ?? kind.id.of)(object) : String(object.id ?? "");
  const text = id === name || id === "" ? name : `${name} ${id}`;
  return `${text}${deposed === undefined ? "" : " (deposed object)"}`;
}

/** The settings as plain values: a stand-in for each that is sensitive or not known yet. */
export function shownObject({ data }: PlannedChange["after"]): PlainObject {
  if (!isEntries(data)) return {};
  return Object.fromEntries(
    [...data].map(([name, value]) => [
      name,
      containsHidden(value) ? "(sensitive)" : isUnknown(value) ? knownAfterApply : toPlain(value),
    ]),
  );
}

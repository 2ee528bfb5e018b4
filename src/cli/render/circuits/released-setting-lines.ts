/** @module Renders the settings that are no longer managed and stay on the host (rule C14). */
import type { PlannedChange } from "../../../engine/index.ts";
import { kinds } from "../../../resources/index.ts";
import { findRelease } from "../../../revision/released-settings.ts";
import { nullValue, type Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { getEntries } from "../value-lines.ts";
import { asString, formatCompactValue, hasHiddenValue, isMultiLineText } from "./setting-lines.ts";

/** The plan lines for the released part of a setting, and the part of the old value that is still managed. */
interface RenderedRelease {
  readonly lines: readonly PlanOutputLine[];
  readonly remaining: Value;
}

const releaseLine = (subject: string): PlanOutputLine =>
  line(0, " ", `${subject} is no longer managed and stays unchanged on the host`);

/** Describes the part of a setting that an update releases. Returns undefined if the update releases nothing. */
export function renderRelease(change: PlannedChange, name: string): RenderedRelease | undefined {
  const attribute = kinds.get(change.type)?.schema.attributes[name];
  if (attribute?.keepsOnHost === undefined || change.decision.action !== "update") return undefined;
  const [old, now] = [getEntries(change.before), getEntries(change.after)];
  // An object that is removed loses its settings, whether or not they are managed.
  if (now.get("state")?.data === "absent" && attribute.keepsOnHost === "value") return undefined;
  if (attribute.writeOnly !== undefined) {
    const wasSet = typeof old.get(attribute.writeOnly)?.data === "boolean";
    return wasSet && now.get(attribute.writeOnly)?.data === null
      ? { lines: [releaseLine(name)], remaining: nullValue(attribute.type) }
      : undefined;
  }
  const before = old.get(name);
  const release = before && findRelease(attribute, name, before, now);
  if (before === undefined || release === undefined) return undefined;
  const { parts, remaining } = release;
  const isHidden = hasHiddenValue(before) || hasHiddenValue(now.get(name));
  if (parts.length === 0) {
    const showsValue = !isHidden && !isMultiLineText(asString(before));
    return { lines: [releaseLine(showsValue ? `${name} (${formatCompactValue(before)})` : name)], remaining };
  }
  // The remaining value has lost its sensitivity marks, so it must not replace a sensitive value.
  return isHidden
    ? { lines: [releaseLine(`a part of ${name}`)], remaining: before }
    : { lines: parts.map((part) => releaseLine(`${JSON.stringify(part)} in ${name}`)), remaining };
}

/**
 * @module The lines of a plan for what a purge removes. Its warning has no names under another engine, which is given no values.
 */
import type { PlainObject } from "../../../values/plain.ts";
import type { Detail } from "../../framework/shown.ts";
import { onOneLine } from "./contents.ts";

/** None where the names are sensitive, or where what is spared is edited: they were listed by the old settings. */
export function purgedNames(before: PlainObject, after: PlainObject): readonly Detail[] {
  const isEdited = ["path", "keep", "exclude", "managed"].some(
    (name) => String(before[name]) !== String(after[name]),
  );
  if (isEdited || !Array.isArray(before.extra) || !Array.isArray(after.extra) || after.extra.length > 0)
    return [];
  return before.extra.map((name) => ["-", onOneLine(String(name))]);
}

import { isUtf8 } from "node:buffer";
import { getStringAt } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import type { Value } from "../values/value.ts";
import { formatContentPlaceholder, parsePlaceholderSize } from "./content-placeholder.ts";

/** The setting that has the text of a file, and the only one whose public parts a plan shows. */
export const textPath = at("content");

/** Returns the text in the `content` or `content_base64` of a file, or a placeholder if it is not UTF-8. */
export function getInlineText(object: Value): string | undefined {
  const base64 = getStringAt(object, at("content_base64"));
  if (base64 === undefined || parsePlaceholderSize(base64)) return base64 ?? getStringAt(object, textPath);
  const bytes = Buffer.from(base64, "base64");
  return isUtf8(bytes) ? bytes.toString("utf8") : formatContentPlaceholder(bytes.length);
}

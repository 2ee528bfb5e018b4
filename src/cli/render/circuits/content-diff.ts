/** @module Compares the content of a file, whichever setting supplies it on each side. */
import type { PlannedChange } from "../../../engine/index.ts";
import { changesHost } from "../../../engine/json/index.ts";
import { parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { getInlineText } from "../../../revision/inline-text.ts";
import { isUnknown, type Value } from "../../../values/value.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { getEntries, knownAfterApply } from "../value-lines.ts";
import { describeHiding, formatContentSize, sensitiveChange } from "./hidden-content-summary.ts";
import { asString, hasHiddenValue, nullToUndefined, renderTextChange, textLines } from "./setting-lines.ts";
import { isWithheldByImport } from "./write-only-and-file-diffs.ts";

/**
 * Returns the text of one version of a file, or a placeholder, or undefined if the plan has neither.
 * @param read the same version from `Decision.contents`
 */
export const getFileText = (object: Value, read: string | undefined): string | undefined =>
  read === undefined || parsePlaceholderSize(read) ? (getInlineText(object) ?? read) : read;

/**
 * Returns the diff of a file's content, or undefined if the changes of its settings already describe it.
 * @param before the stored file, or the existing one that is adopted
 */
export function renderContentDiff(change: PlannedChange, before: Value): PlanOutputLine[] | undefined {
  const { type, after, decision } = change;
  const get = (name: string) => [before, after].map((one) => nullToUndefined(getEntries(one).get(name)));
  if (type !== "conn3x_file" || get("content").every(Boolean)) return undefined;
  const [[hadSecret, hasSecret], [oldHash, newHash]] = [get("secret_intact"), get("sha256")];
  if (hasSecret) return getInlineText(before) === undefined ? undefined : [];
  if (!changesHost(change) || (asString(oldHash) && oldHash?.data === newHash?.data)) return [];
  const isImported = isWithheldByImport(change, "secret_content");
  const contents = hadSecret && !isImported ? undefined : decision.contents;
  const [old, now] = [getFileText(before, contents?.before), getFileText(after, contents?.after)];
  if ((old ?? now) === undefined) return undefined;
  const summarize = (text: string) => [line(0, "~", `content ${text}`)];
  if (now === undefined) return summarize(newHash && isUnknown(newHash) ? knownAfterApply : "changes");
  // The hash is sensitive whenever one of its inputs is.
  if (["sha256", "content", "content_base64"].flatMap(get).some(hasHiddenValue))
    return summarize(sensitiveChange);
  if (parsePlaceholderSize(now)) {
    const found = contents?.before ?? old;
    const size = found === undefined ? "" : `${formatContentSize(found)} `;
    return summarize(`(${describeHiding(found ?? "")}): ${size}-> ${formatContentSize(now)}`);
  }
  if (old !== undefined) return renderTextChange(old, now, undefined);
  return [isImported ? withheldLine : line(0, "-", "(current content not shown)"), ...textLines(now, "+")];
}

/** The line for the content of an imported file that was not downloaded. */
export const withheldLine = line(
  0,
  "-",
  "(current content not shown because the file is not world-readable)",
);

/**
 * @module Summarizes file content that cannot be displayed, such as a secret. The summary gives only the size and the
 * number of added and removed lines.
 */
import { isBinary } from "../../../diagnostics/terminal-text.ts";
import { isPrivatePlaceholder, parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { isUnknown, type Value } from "../../../values/value.ts";
import { formatCount } from "../format-count.ts";
import { textDiff } from "../text-diff.ts";
import { knownAfterApply } from "../value-lines.ts";

/** Formats the size of a string, such as `120 bytes` or `4 lines`. */
export function formatContentSize(text: string): string {
  const unfetched = parsePlaceholderSize(text);
  // A private value without a line break may be a password, and its length would help an attacker to guess it.
  if (unfetched !== undefined) return /^[1-9].*, 0 lines$/.test(unfetched) ? "another value" : unfetched;
  if (isBinary(text) || !text.includes("\n")) return formatCount(Buffer.byteLength(text), "byte");
  return formatCount(text.split("\n").length - (text.endsWith("\n") ? 1 : 0), "line");
}

/** Returns `not shown`, with the reason if the placeholder stands for a private file. */
export const describeHiding = (placeholder: string): string =>
  isPrivatePlaceholder(placeholder) ? `not shown because ${privateReason}` : "not shown";

export const privateReason = "the file is not world-readable; see plan -show-private";

/**
 * Describes a change to a sensitive value without revealing it, such as `(sensitive): 4 lines -> 5 lines, 2 added, 1
 * removed`.
 */
export function describeSensitiveChange(before: Value | undefined, after: Value | undefined): string {
  const [old, now] = [before?.data, after?.data];
  if (after !== undefined && isUnknown(after)) return `(sensitive) -> ${knownAfterApply}`;
  if (before === undefined) return "(sensitive) is added";
  if (after === undefined) return "(sensitive) is removed";
  // The size of a single-line value is not shown, because it would help an attacker to guess a password.
  const isText =
    typeof old === "string" && typeof now === "string" && (old.includes("\n") || now.includes("\n"));
  if (!isText) return "(sensitive) changes";
  const lines = [old, now].some(parsePlaceholderSize) ? undefined : textDiff(old, now, 0);
  if (lines === undefined) return `(sensitive): ${formatContentSize(old)} -> ${formatContentSize(now)}`;
  const [added, removed] = ["+", "-"].map((mark) => lines.filter((each) => each.mark === mark).length);
  return `(sensitive): ${formatContentSize(old)} -> ${formatContentSize(now)}, ${added} added, ${removed} removed`;
}

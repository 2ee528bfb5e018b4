/** @module Summarizes content that cannot be displayed, such as a secret or a private file. */
import { isBinary } from "../../../diagnostics/terminal-text.ts";
import { isPrivatePlaceholder, parsePlaceholderSize } from "../../../revision/content-placeholder.ts";
import { isUnknown, type Value } from "../../../values/value.ts";
import { formatCount } from "../format-count.ts";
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

/** The description of a changed secret. Its size and its number of lines would help an attacker to guess it. */
export const sensitiveChange = "(sensitive) changes; see -show-sensitive";

/** Describes a change to a sensitive value without revealing anything about it. */
export function describeSensitiveChange(before: Value | undefined, after: Value | undefined): string {
  if (after !== undefined && isUnknown(after)) return `(sensitive) -> ${knownAfterApply}`;
  if (before === undefined) return "(sensitive) is added";
  return after === undefined ? "(sensitive) is removed" : sensitiveChange;
}

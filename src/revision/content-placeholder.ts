/**
 * @module Defines the placeholder for content that differs on the host but is not shown because it is private, large or
 * binary. The placeholder is never written to a host. It is stored in the state, so its wording must not change.
 */
import type { Plain } from "../values/plain-data.ts";
import type { Value } from "../values/value.ts";

/** Returns the text that is shown in place of hidden file content, such as `(other content, 6 bytes, 3 lines)`. */
export const formatContentPlaceholder = (bytes: number, lines?: number): string =>
  `(other content, ${bytes} bytes${lines === undefined ? "" : `, ${lines} ${lines === 1 ? "line" : "lines"}`})`;

/** Returns the size summary that is shown in place of hidden file content. Lines are counted as `wc -l` counts them. */
export const toContentPlaceholder = (content: Buffer): string =>
  formatContentPlaceholder(content.length, content.toString("latin1").split("\n").length - 1);

/**
 * Extracts the size, such as `6 bytes, 3 lines`, from a content placeholder. Returns undefined for any other string.
 */
export const parsePlaceholderSize = (text: string): string | undefined =>
  /^\(other content, (\d+ bytes(?:, \d+ lines?)?)\)$/.exec(text)?.[1];

/** Checks whether a placeholder stands for a file that is not world-readable. Only such a file has its lines counted. */
export const isPrivatePlaceholder = (text: string): boolean =>
  /lines?$/.test(parsePlaceholderSize(text) ?? "");

export const isContentPlaceholder = (value: Value | undefined): boolean =>
  typeof value?.data === "string" && parsePlaceholderSize(value.data) !== undefined;

/** Checks whether a value is the placeholder of a private file, or a collection that has one as an element. */
export const containsPlaceholder = (value: Plain): boolean =>
  (typeof value === "object" ? Object.values(value ?? []) : [value]).some(
    (one) => typeof one === "string" && isPrivatePlaceholder(one),
  );

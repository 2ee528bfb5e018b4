/**
 * @module The words that stand for content which differs on the host and is not shown: it is private, large, or no text. They
 * are never written to a host. States contain them, so their wording must not change.
 */
import type { Value } from "../values/value.ts";

export const otherContent = (bytes: number, lines?: number): string =>
  `(other content, ${bytes} bytes${lines === undefined ? "" : `, ${lines} ${lines === 1 ? "line" : "lines"}`})`;

/** {@link otherContent} for these bytes. Lines are counted as `wc -l` does on a host. */
export const standInFor = (content: Buffer): string =>
  otherContent(content.length, content.toString("latin1").split("\n").length - 1);

/** `6 bytes, 3 lines` of what {@link otherContent} made; undefined for any other text. */
export const sizeOfOtherContent = (text: string): string | undefined =>
  /^\(other content, (\d+ bytes(?:, \d+ lines?)?)\)$/.exec(text)?.[1];

export const isOtherContent = (value: Value | undefined): boolean =>
  typeof value?.data === "string" && sizeOfOtherContent(value.data) !== undefined;

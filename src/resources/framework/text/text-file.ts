/**
 * @module A small file of a host with its content, as kinds see it that edit or render one.
 *
 * | to | use |
 * |---|---|
 * | read files whose paths follow from the settings, and ask more along with them | `read.ts` |
 * | read a file whose path only the host knows, such as one in a home directory | `read-located.ts` |
 * | split content into lines and join them, keeping untouched bytes | `lines.ts` |
 * | write, edit or remove a file | `write.ts` |
 * | own a whole file that is rendered from the settings | `rendered.ts` |
 *
 * A kind that writes sets `occupies.lock` to the file's path, and declares the path in its schema (`occupies` or `paths`).
 */

import { isUtf8 } from "node:buffer";
import { standInFor } from "../../../revision/other-content.ts";
import type { Plain } from "../../../values/plain.ts";
import { type ContentFacts, largestContent } from "../paths/file-contents.ts";
import { notReadOn, type PathFacts } from "../paths/path-facts.ts";
import { type Found, foundAs, unreadable } from "../reading.ts";
import { isPrivate } from "../shown.ts";

/** A missing file is a fact like any other, not an absent object: it has no entries, which may be as wanted. */
export interface TextFile {
  /** Up to 4 MiB; undefined when there is no file. */
  readonly content: Buffer | undefined;
  /** Mode, owner and so on; set whenever `content` was read from the host. */
  readonly file?: PathFacts;
}

/** The content as UTF-8; empty for a missing file. To keep bytes that are not UTF-8, edit with `lines.ts`. */
export const textOf = ({ content }: TextFile): string => content?.toString("utf8") ?? "";

/**
 * For `observe`: what stands for the text of a file that only its owner may read, so that no plan shows it.
 *
 * @param known the text as it was applied or is wanted; null in an import
 * @returns undefined where the text itself may be shown
 */
export function withheldText(found: TextFile, known: Plain | undefined): string | undefined {
  const { content, file } = found;
  if (content === undefined || file === undefined || !isPrivate(file.mode)) return undefined;
  return typeof known === "string" && known !== textOf(found) ? standInFor(content) : undefined;
}

/** Never `absent`; `unreadable` for anything but a regular file that may be read. */
export const asTextFile = (found: Found<ContentFacts>): Found<TextFile> =>
  foundAs(classify(found), found.realNames);

const missing: Found<TextFile> = { state: "present", facts: { content: undefined } };

function classify(found: Found<ContentFacts>): Found<TextFile> {
  if (found.state === "unreadable") return found;
  if (found.state === "absent") return missing;
  const { facts } = found;
  if (facts.kind === "dangling")
    return facts.followed
      ? missing
      : unreadable("is a symbolic link, which is followed only with follow = true");
  if (facts.kind !== "file") return unreadable("is not a regular file");
  const { content, ...file } = facts;
  if (content !== undefined) return { state: "present", facts: { content, file } };
  if (facts.hidden) return unreadable(notReadOn);
  if (facts.size > largestContent) return unreadable(`is larger than the limit of ${largestContent} bytes`);
  return unreadable("is not readable by the effective user");
}

/** An edit that must not be made to the content. Its message continues a sentence that begins with the file's path, and quotes nothing of the content. */
export class EditError extends Error {
  override readonly name = "EditError";
}

/** The result of an edit, or why it is impossible. */
export function attempt<T>(edit: () => T): T | EditError {
  try {
    return edit();
  } catch (error) {
    if (error instanceof EditError) return error;
    throw error;
  }
}

/** @throws EditError for bytes that would not survive being decoded */
export function decodeUtf8(content: Buffer): string {
  if (!isUtf8(content))
    throw new EditError("is not valid UTF-8, so editing it would corrupt it. Convert it to UTF-8 first");
  return content.toString("utf8");
}

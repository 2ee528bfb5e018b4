/**
 * @module Represents a small file on a host together with its content, for resource types that edit or render files.
 *
 * | Task | Module |
 * |---|---|
 * | Read files whose paths are derived from the settings, optionally with an extra query | `read.ts` |
 * | Read a file whose path is only known on the host, such as a file in a home directory | `read-dynamic-path.ts` |
 * | Split content into lines and join them, preserving unchanged bytes | `lines.ts` |
 * | Write, edit or remove a file | `write.ts` |
 * | Manage a whole file that is rendered from the settings | `rendered-file.ts` |
 *
 * A resource type that writes a file must set `occupies.lock` to the file's path, and declare the path in its schema
 * (`occupies` or `paths`).
 */

import { isUtf8 } from "node:buffer";
import { toContentPlaceholder } from "../../../revision/content-placeholder.ts";
import type { Plain } from "../../../values/plain-data.ts";
import { type ReadResult, unreadable, withRealNames } from "../fact-query.ts";
import { type FileFactsWithContent, maxContentBytes } from "../paths/file-contents.ts";
import { explainHiddenContent, type PathFacts } from "../paths/path-facts.ts";
import { hasPrivateContent } from "../plan-display.ts";

/**
 * A small file on a host. A missing file is represented by undefined content rather than as an absent object, because a
 * file without entries may be the desired state.
 */
export interface TextFile {
  /** The content of at most 4 MiB and 250,000 lines, or undefined if the file does not exist. */
  readonly content: Buffer | undefined;
  /** The file's metadata, such as its mode and owner. It is set whenever `content` was read from the host. */
  readonly file?: PathFacts;
  /** Set for private content that a program has printed, such as a crontab, which has no `file`. */
  readonly isPrivate?: true;
}

/** Checks whether the content of a file must be hidden, because not every user of the host can read it or it was restored. */
export const isPrivateText = ({ file, isPrivate }: TextFile): boolean =>
  isPrivate ?? (file !== undefined && hasPrivateContent(file));

/**
 * Decodes a file as UTF-8, and returns an empty string for a missing file. To preserve invalid UTF-8 in an edit, use
 * `lines.ts`.
 */
export const getFileText = ({ content }: TextFile): string => content?.toString("utf8") ?? "";

/**
 * Returns a placeholder for the drifted content of a file that is not world-readable, so that plans do not reveal it.
 * Use it in `read.values`.
 *
 * @param known the applied or desired text, or null during an import
 * @returns undefined if the actual content may be shown
 */
export function redactPrivateText(found: TextFile, known: Plain | undefined): string | undefined {
  const { content } = found;
  if (content === undefined || !isPrivateText(found)) return undefined;
  return typeof known === "string" && known !== getFileText(found)
    ? toContentPlaceholder(content)
    : undefined;
}

/**
 * Converts the result of a content query into a {@link TextFile}. The result is never `absent`, and it is `unreadable`
 * if the path exists but is not a readable regular file.
 */
export const asTextFile = (found: ReadResult<FileFactsWithContent>): ReadResult<TextFile> =>
  withRealNames(classify(found), found.realNames);

/**
 * Like {@link asTextFile}, but accepts a file whose content is withheld (see `PathFacts.hidden`). Such a file has
 * metadata and a hash, but no `content`.
 */
export function asHashedTextFile(found: ReadResult<FileFactsWithContent>): ReadResult<TextFile> {
  const file = found.state === "present" && found.facts.kind === "file" ? found.facts : undefined;
  return file?.hidden && file.sha256 !== undefined
    ? withRealNames({ state: "present", facts: { content: undefined, file } }, found.realNames)
    : asTextFile(found);
}

/** Like {@link asTextFile}, but refuses UTF-16, in which no entry would be found and new lines would be garbage. */
export function asEditedFile(found: ReadResult<FileFactsWithContent>): ReadResult<TextFile> {
  const file = found.state === "present" && found.facts.kind === "file" ? found.facts : undefined;
  const start = file?.content?.toString("latin1", 0, 2);
  return start === "\xff\xfe" || start === "\xfe\xff" || start?.includes("\0")
    ? withRealNames(
        unreadable("is encoded in UTF-16 or is not a text file. Convert it to UTF-8 first"),
        found.realNames,
      )
    : asTextFile(found);
}

const missing: ReadResult<TextFile> = { state: "present", facts: { content: undefined } };

/** The cost of an edit grows with the number of lines, and a file within the size limit can have four million. */
const maxLines = 250_000;

function hasTooManyLines(content: Buffer): boolean {
  let position = 0;
  for (let count = 0; count < maxLines && position < content.length; count++)
    position = content.indexOf(0x0a, position) + 1 || content.length;
  return position < content.length;
}

function classify(found: ReadResult<FileFactsWithContent>): ReadResult<TextFile> {
  if (found.state === "unreadable") return found;
  if (found.state === "absent") return missing;
  const { facts } = found;
  if (facts.kind === "dangling")
    return facts.followed
      ? missing
      : unreadable("is a symbolic link, which is only followed if you set follow = true");
  if (facts.kind !== "file") return unreadable("is not a regular file");
  const { content, ...file } = facts;
  if (content !== undefined && hasTooManyLines(content))
    return unreadable(`is longer than the limit of ${maxLines} lines`);
  if (content !== undefined) return { state: "present", facts: { content, file } };
  if (facts.hidden) return unreadable(explainHiddenContent(facts), "content-withheld");
  if (facts.size > maxContentBytes) return unreadable(`is larger than the limit of ${maxContentBytes} bytes`);
  return unreadable("is not readable by the effective user");
}

/**
 * Thrown if a file's content cannot be edited safely. The message must be worded to follow the file's path in a
 * sentence, and must not quote the content.
 */
export class EditError extends Error {
  override readonly name = "EditError";
}

/** An {@link EditError} for lines that would have another meaning at their position. Its advice holds whoever wrote the other lines. */
export class PositionError extends EditError {}

/** Runs an edit and returns its result. An {@link EditError} is returned instead of thrown. */
export function tryEdit<T>(edit: () => T): T | EditError {
  try {
    return edit();
  } catch (error) {
    if (error instanceof EditError) return error;
    throw error;
  }
}

/**
 * Decodes file content as UTF-8.
 *
 * @throws EditError if the content is not valid UTF-8, because decoding would corrupt it
 */
export function decodeForEditing(content: Buffer): string {
  if (!isUtf8(content))
    throw new EditError("is not valid UTF-8, so editing it would corrupt it. Convert it to UTF-8 first");
  return content.toString("utf8");
}

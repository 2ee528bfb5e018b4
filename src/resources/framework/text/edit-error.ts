/**
 * @module An edit that must not be made to the content that was found.
 */
import { isUtf8 } from "node:buffer";

/** Its message continues a sentence that begins with the file's path, and quotes nothing of the content. */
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
    throw new EditError("is not UTF-8 text, and an edit would damage it. Convert it first");
  return content.toString("utf8");
}

/**
 * @module Avoids repeating a parse or an edit. A run needs the result of each edit for its checks, its diff and its
 * apply. The results depend only on their inputs.
 */

import { isDeepStrictEqual } from "node:util";
import type { Plain } from "../../framework/index.ts";
import type { DocumentKeyPath, DocumentParser, EditableDocument } from "./editable-document.ts";

/** The results for longer files are not kept, because a syntax tree takes many times the memory of its text. */
const maxLength = 64 * 1024;

/** Returns a parser that reuses its last two documents, which are usually the input and the result of an edit. */
export function reuseRecentDocuments(parse: (text: string) => EditableDocument): DocumentParser {
  let recent: readonly { readonly text: string; readonly document: EditableDocument }[] = [];
  return (text) => {
    if (text.length > maxLength) return parse(text);
    const entry = recent.find((one) => one.text === text) ?? { text, document: parse(text) };
    recent = [entry, ...recent.filter((one) => one !== entry)].slice(0, 2);
    return entry.document;
  };
}

/** The edit of one value. Without `value`, it is a removal. */
interface ValueEdit {
  readonly parse: DocumentParser;
  readonly key: DocumentKeyPath;
  readonly value?: Plain;
}

/** The results are held weakly, because each one is the content of further edits. */
const edits = new WeakMap<
  Buffer,
  Map<string, { readonly edit: ValueEdit; readonly result: WeakRef<Buffer> }>
>();

/** Returns the result of an equal, earlier edit of the same content, or else that of `perform`. */
export function reuseEdit(content: Buffer, edit: ValueEdit, perform: () => Buffer): Buffer {
  if (content.length > maxLength) return perform();
  const byKey = edits.getOrInsertComputed(content, () => new Map());
  const key = JSON.stringify([edit.key, "value" in edit]);
  const earlier = byKey.get(key);
  const known = isDeepStrictEqual(earlier?.edit, edit) ? earlier?.result.deref() : undefined;
  if (known !== undefined) return known;
  const result = perform();
  byKey.set(key, { edit, result: new WeakRef(result) });
  return result;
}

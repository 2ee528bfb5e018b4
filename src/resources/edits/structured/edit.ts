/**
 * @module Finds, sets and removes a single value in a JSON, YAML or TOML document. The edited text is parsed again, and
 * the edit is rejected if any other value has changed.
 */

import { isDeepStrictEqual } from "node:util";
import { type Context, createContext, runInContext } from "node:vm";
import {
  decodeForEditing,
  EditError,
  type FilePart,
  isPlainObject,
  keepOutsideBlocks,
  normalizeText,
  type Plain,
  tryEdit,
} from "../../framework/index.ts";
import {
  type DocumentKeyPath,
  type DocumentParser,
  type EditableDocument,
  nestValue,
} from "./editable-document.ts";
import { reuseEdit, reuseRecentDocuments } from "./reuse-results.ts";

/** The settings that locate a value. Only YAML has `document`. */
type ValueLocation = { readonly key: DocumentKeyPath; readonly document?: number | null };

type Readings = Pick<EditableDocument, "value" | "alternative">;

const documentParsers = new Map<DocumentParser, Map<number | undefined, DocumentParser>>();

/** Returns a parser for one document of a file. It is reused, because the caches compare parsers by identity. */
function selectDocument(parse: DocumentParser, document: ValueLocation["document"]): DocumentParser {
  const index = typeof document === "number" ? document : undefined;
  const parsers = documentParsers.getOrInsertComputed(parse, () => new Map());
  return parsers.getOrInsertComputed(index, () => reuseRecentDocuments((text) => parse(text, index)));
}

/** Returns the functions that find, write and remove a value in a file, using the parser for its format. */
export const createValuePart = (
  parseFile: DocumentParser,
): FilePart<ValueLocation, { readonly value: Plain }> => ({
  locatedBy: ["key", "document"],
  holds: ["value"],
  find(content, { key, document, value: wanted }) {
    const value = findValue(getCachedData(selectDocument(parseFile, document), content), key, wanted);
    return value === undefined ? undefined : { value };
  },
  set(content, { key, value, document }) {
    const parse = selectDocument(parseFile, document);
    return reuseEdit(content, { parse, key, value }, () =>
      applyVerifiedEdit(parse, content, key, (text) => setValue(parse, text, key, value)),
    );
  },
  unset(content, { key, document }) {
    const parse = selectDocument(parseFile, document);
    return reuseEdit(content, { parse, key }, () =>
      applyVerifiedEdit(parse, content, key, (text) => removeValue(parse, text, key)),
    );
  },
  parents: ({ key, document }) =>
    key.slice(0, -1).map((_, i) => {
      const [parse, parent] = [selectDocument(parseFile, document), key.slice(0, i + 1)];
      const read = (content: Buffer) => getValueAt(getCachedData(parse, content).value, parent);
      return {
        key: [`document:${document ?? 0}`, ...parent.map((name) => `key:${name}`)],
        exists: (content) => read(content) !== undefined,
        removeIfEmpty: (content) =>
          isDeepStrictEqual(read(content), {})
            ? applyVerifiedEdit(parse, content, parent, (text) => removeValue(parse, text, parent))
            : content,
      };
    }),
  isEmpty: (content) =>
    tryEdit(() => hasOnlyEmptyObjects(getCachedData(selectDocument(parseFile, undefined), content).value)) ===
      true && !/#|\/[/*]/.test(content.toString()),
});

/**
 * Decodes a file as UTF-8, strips any byte order mark and converts CRLF to LF. Also returns a function that reverses
 * these changes after the text has been edited.
 */
function decode(content: Buffer): readonly [text: string, encode: (edited: string) => Buffer] {
  const [text, restore] = normalizeText(decodeForEditing(content));
  return [text, (edited) => Buffer.from(restore(edited))];
}

/**
 * Runs `work` with a timeout if the file is large or may contain YAML aliases, which can expand exponentially ("billion
 * laughs"). Other files skip the timeout, because it requires an extra thread.
 */
const runLimitedIfLarge = <T>(content: Buffer, work: () => T): T =>
  content.length < 2048 && !(content.includes("&") && content.includes("*"))
    ? work()
    : runWithTimeLimit(work);

/**
 * Caches the parsed data by buffer. All steps that edit the same file on a host share one buffer, so the file is parsed
 * only once.
 */
const parseCache = new WeakMap<
  Buffer,
  { readonly parse: DocumentParser; readonly data: Readings | EditError }
>();

function getCachedData(parse: DocumentParser, content: Buffer): Readings {
  if (parseCache.get(content)?.parse !== parse)
    parseCache.set(content, { parse, data: tryEdit(() => readData(parse, content)) });
  const { data } = parseCache.get(content)!;
  if (data instanceof EditError) throw data;
  return data;
}

function readData(parse: DocumentParser, content: Buffer): Readings {
  try {
    const { value, alternative } = runLimitedIfLarge(content, () => parse(decode(content)[0]));
    if (isDeeperThan(value, maxDepth)) throw new RangeError();
    return { value, alternative };
  } catch (error) {
    throw error instanceof RangeError ? new EditError(`is nested more than ${maxDepth} levels deep`) : error;
  }
}

/**
 * The maximum nesting depth of a document. It prevents a malicious file from overflowing the stack when its values are
 * compared or stored.
 */
const maxDepth = 100;

const isDeeperThan = (data: Plain, levels: number): boolean =>
  typeof data === "object" &&
  data !== null &&
  (levels === 0 || Object.values(data).some((item) => isDeeperThan(item, levels - 1)));

const getValueAt = (data: Plain, key: DocumentKeyPath): Plain | undefined =>
  key.reduce<Plain | undefined>(getChild, data);

/** Returns the value at `key`. If its spelling is ambiguous, the result is a reading that differs from `wanted`. */
function findValue({ value, alternative }: Readings, key: DocumentKeyPath, wanted: Plain): Plain | undefined {
  const found = getValueAt(value, key);
  return alternative !== undefined && isDeepStrictEqual(found, wanted) ? getValueAt(alternative, key) : found;
}

function getChild(data: Plain | undefined, name: string): Plain | undefined {
  if (Array.isArray(data)) return /^(0|[1-9]\d*)$/.test(name) ? data[Number(name)] : undefined;
  return isPlainObject(data) && Object.hasOwn(data, name) ? data[name] : undefined;
}

function setValue(parse: DocumentParser, text: string, key: DocumentKeyPath, value: Plain): string {
  const document = parse(text);
  const old = getValueAt(document.value, key);
  if (isPlainObject(old) && isPlainObject(value) && Object.keys(value).length > 0) {
    // Update the object key by key to preserve the comments between the keys.
    const differing = Object.keys(value).filter(
      (name) => !isDeepStrictEqual(findValue(document, [...key, name], value[name]!), value[name]),
    );
    const surplus = Object.keys(old).filter((name) => !Object.hasOwn(value, name));
    const added = differing.reduce(
      (edited, name) => setValue(parse, edited, [...key, name], value[name]!),
      text,
    );
    return surplus.reduce((edited, name) => removeValue(parse, edited, [...key, name]), added);
  }
  if (old !== undefined) return document.replace(key, value);
  const depth = key.findIndex((_, i) => getValueAt(document.value, key.slice(0, i + 1)) === undefined);
  const [parentKey, rest] = [key.slice(0, depth), key.slice(depth)];
  const parent = getValueAt(document.value, parentKey);
  if (isPlainObject(parent)) return avoidBlocks(parse, text, document.insert(parentKey, rest, value));
  if (parent === null && depth > 0)
    return avoidBlocks(parse, text, document.replace(parentKey, nestValue(rest, value)));
  const found = Array.isArray(parent) ? "the list has no such element" : "its parent is a scalar value";
  throw new EditError(
    `cannot be edited at key[${depth}] because ${found}. Correct "key", or set the parent value as a whole`,
  );
}

/** Moves a new key out of a marked block, provided that the document's data stays the same. */
const avoidBlocks = (parse: DocumentParser, text: string, edited: string): string =>
  keepOutsideBlocks(Buffer.from(text), Buffer.from(edited), (moved) =>
    isDeepStrictEqual(
      tryEdit(() => parse(moved.toString()).value),
      parse(edited).value,
    ),
  ).toString();

function removeValue(parse: DocumentParser, text: string, key: DocumentKeyPath): string {
  const document = parse(text);
  if (!Array.isArray(getValueAt(document.value, key.slice(0, -1)))) return document.remove(key);
  throw new EditError(
    'contains a list element at the position that "key" specifies. Removing that element would shift the next one to the same index, so set the whole list instead',
  );
}

function applyVerifiedEdit(
  parse: DocumentParser,
  content: Buffer,
  key: DocumentKeyPath,
  edit: (text: string) => string,
): Buffer {
  const [text, encode] = decode(content);
  const result = encode(runLimitedIfLarge(content, () => edit(text)));
  const after = tryEdit(() => getCachedData(parse, result).value);
  if (
    !(after instanceof EditError) &&
    isDeepStrictEqual(omitKey(after, key), omitKey(getCachedData(parse, content).value, key))
  )
    return result;
  throw new EditError(
    "cannot be edited at this key because the edit would also change other keys that may reference it. Manage the file with a file step instead",
  );
}

/**
 * Returns the document's data without the value at `key`, and without any parent objects that become empty. It is used
 * to verify that an edit changed nothing else.
 */
function omitKey(data: Plain | undefined, [name, ...rest]: DocumentKeyPath): unknown {
  if (name === undefined || data === undefined || data === null) return undefined;
  const others = Object.entries(data).filter(([other]) => other !== name);
  const inner = omitKey(getChild(data, name), rest);
  return others.length === 0 && inner === undefined ? undefined : [new Map(others), inner];
}

const hasOnlyEmptyObjects = (data: Plain): boolean =>
  isPlainObject(data) && Object.values(data).every(hasOnlyEmptyObjects);

let context: Context | undefined;

/**
 * Runs a parser or an edit with a time limit, so that a file on one host cannot stall the run on all hosts. Removing the
 * members of an object takes quadratic time, for example. `node:vm` is used because it can interrupt synchronous code.
 *
 * @throws EditError if the time limit is exceeded
 */
export function runWithTimeLimit<T>(work: () => T, seconds = 20): T {
  context ??= createContext();
  context.work = work;
  try {
    return runInContext("work()", context, { timeout: seconds * 1000, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    throw new EditError(
      `takes more than ${seconds} seconds to read or edit. Manage the file with a file step instead`,
    );
  } finally {
    context.work = undefined;
  }
}

/**
 * @module Reads the instances of a large resource quickly. Their source texts usually differ only in the key, the private
 * data and the strings and numbers in the attributes, so one regular expression can check the syntax of all of them.
 */
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { JsonScanner, numberPattern, stringPattern } from "../../values/json/json-scanner.ts";
import type { SharedFieldReaders } from "./json-type-checks.ts";
import type { StateInstance } from "./state.ts";
import { toSingleLine } from "./write-state.ts";

/** The parts of an instance's source text that similar instances have in common. */
export interface InstancePattern {
  /** The instance from which the pattern was derived. */
  readonly model: StateInstance;
  /** Matches the text up to the end of the attributes, and captures the key and the attributes. */
  readonly head: RegExp;
  /** The text between the attributes and the private data, or all remaining text if there is no private data. */
  readonly middle: string;
  /** The text after the private data, if there is any private data. */
  readonly tail: string | undefined;
}

/** The length in characters of the longest regular expression that is compiled. A tree, for example, has many more keys. */
const maxPatternLength = 10_000;

/** Matches a string with its colon if it is a key, a string value, or a number, in valid JSON text. */
const token = /"(?:[^"\\]|\\.)*"(\s*:)?|-?\d[\d.eE+-]*/g;

/**
 * Derives a pattern from an instance that has been read successfully.
 *
 * @param source the source text of `model`
 * @returns undefined unless the instance is a small current object with a string key, and has the order of members that
 *   all engines write
 */
export function createInstancePattern(source: string, model: StateInstance): InstancePattern | undefined {
  if (typeof model.key !== "string" || model.deposed !== undefined) return undefined;
  if (model.attributes.length > maxPatternLength) return undefined;
  const members = locateMembers(source);
  const [key, attributes, data] = ["index_key", "attributes", "private"].map((name) => members?.get(name));
  if (key === undefined || attributes === undefined || key.start > attributes.start) return undefined;
  if (data !== undefined && data.start < attributes.start) return undefined;
  const head = [
    escapeRegExp(source.slice(0, key.start)),
    `(${stringPattern})`,
    escapeRegExp(source.slice(key.end, attributes.start)),
    `(${generalizeValues(source.slice(attributes.start, attributes.end))})`,
  ].join("");
  if (head.length > maxPatternLength) return undefined;
  return {
    model,
    head: new RegExp(head, "y"),
    middle: source.slice(attributes.next, data?.start),
    tail: data && source.slice(data.next),
  };
}

/** The offsets of a value in a source text. `next` is the offset of the following token. */
type Span = Readonly<Record<"start" | "end" | "next", number>>;

/** Returns the position of each member's value, or undefined if the object has two members with one name. */
function locateMembers(source: string): ReadonlyMap<string, Span> | undefined {
  const scanner = new JsonScanner(source);
  const members = new Map<string, Span>();
  let count = 0;
  scanner.object((name) => {
    const start = scanner.position;
    scanner.skip();
    members.set(name, { start, end: scanner.end, next: scanner.position });
    count++;
  });
  return members.size === count ? members : undefined;
}

/** Returns a regular expression for the JSON texts that differ from `json` only in string values and numbers. */
function generalizeValues(json: string): string {
  let pattern = "";
  let end = 0;
  for (const { 0: text, 1: colon, index } of json.matchAll(token)) {
    if (colon !== undefined) continue;
    pattern += escapeRegExp(json.slice(end, index)) + (text.startsWith('"') ? stringPattern : numberPattern);
    end = index + text.length;
  }
  return pattern + escapeRegExp(json.slice(end));
}

/** Reads the next instance if it matches a pattern. Otherwise, returns undefined and leaves the scanner where it was. */
export function readMatchingInstance(
  scanner: JsonScanner,
  { model, head, middle, tail }: InstancePattern,
  shared: SharedFieldReaders,
): StateInstance | undefined {
  const start = scanner.position;
  const match = scanner.match(head);
  if (match !== null && scanner.skipIfEqual(middle)) {
    const data = tail === undefined ? model.private : shared.private(scanner);
    if (tail === undefined || scanner.skipIfEqual(tail))
      // A spread of `model` would take as long as the rest of this function.
      return {
        key: JSON.parse(match[1]!),
        tainted: model.tainted,
        schemaVersion: model.schemaVersion,
        attributes: toSingleLine(match[2]!),
        sensitivePaths: model.sensitivePaths,
        private: data,
        dependencies: model.dependencies,
        createBeforeDestroy: model.createBeforeDestroy,
        ...(model.skipDestroy && { skipDestroy: true }),
      };
  }
  scanner.rewind(start);
  return undefined;
}

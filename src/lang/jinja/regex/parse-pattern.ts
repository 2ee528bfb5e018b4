/** @module Parses the regular expressions of Python's `re` module. */
import { fail, failUnsupported } from "../python/marker.ts";
import { isSpace } from "../python/whitespace.ts";

/** A test of the position between two characters. */
export type Assertion = (text: string | readonly string[], index: number) => boolean;

export type PatternNode =
  | { readonly kind: "character"; readonly accepts: (character: string) => boolean }
  | { readonly kind: "assertion"; readonly holds: Assertion }
  | { readonly kind: "sequence" | "choice"; readonly items: readonly PatternNode[] }
  | { readonly kind: "group"; readonly index: number; readonly body: PatternNode }
  | { readonly kind: "atomic"; readonly body: PatternNode }
  | { readonly kind: "reference"; readonly index: number; readonly ignoresCase: boolean }
  /** `distance` is the width of a look-behind, and zero for a look-ahead. */
  | {
      readonly kind: "look";
      readonly distance: number;
      readonly isNegated: boolean;
      readonly body: PatternNode;
    }
  | {
      readonly kind: "repeat";
      readonly min: number;
      readonly max: number;
      readonly isLazy: boolean;
      readonly body: PatternNode;
    };

export interface Pattern {
  readonly root: PatternNode;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
}

type CharacterTest = (character: string) => boolean;

/** The escape sequences for control characters, which patterns and replacements share. */
export const controlEscapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
};

const invalid = (): never => fail("The regular expression is invalid.");

/** Parses a pattern. `flags` contains the letters of Python's inline flags. */
export function parsePattern(source: string, flags: string): Pattern {
  const parser = new PatternParser(source, flags);
  return { root: parser.parse(), groupCount: parser.groupCount, groupNames: parser.groupNames };
}

class PatternParser {
  groupCount = 0;
  readonly groupNames = new Map<string, number>();
  private readonly closedGroups = new Set<number>();
  private rest: string;
  private flags: string;

  constructor(source: string, flags: string) {
    this.rest = source;
    this.flags = flags;
  }

  parse(): PatternNode {
    for (let match = this.take(/^\(\?([aimsux]+)\)/); match; match = this.take(/^\(\?([aimsux]+)\)/))
      this.flags += match[1];
    const root = this.parseChoice();
    return this.rest ? invalid() : root;
  }

  private take(pattern: RegExp): RegExpExecArray | null {
    const match = pattern.exec(this.rest);
    if (match) this.rest = this.rest.slice(match[0].length);
    return match;
  }

  private parseChoice(): PatternNode {
    const items = [this.parseSequence()];
    while (this.take(/^\|/)) items.push(this.parseSequence());
    return items.length === 1 ? items[0]! : { kind: "choice", items };
  }

  private parseSequence(): PatternNode {
    const items: PatternNode[] = [];
    let canRepeat = false;
    while (!/^($|[|)])/.test(this.rest)) {
      if (this.take(/^\(\?#[^)]*\)/) || (this.flags.includes("x") && this.take(/^([ \t-\r]|#[^\n]*)/)))
        continue;
      const quantifier = this.take(/^(?:([*+?])|\{(?!\})(\d*)(?:(,)(\d*))?\})([?+]?)/);
      if (!quantifier) {
        items.push(this.parseAtom());
        canRepeat = items.at(-1)?.kind !== "assertion";
        continue;
      }
      const [, symbol, low, comma, high, mode] = quantifier;
      const min = symbol ? Number(symbol === "+") : Number(low);
      const max =
        symbol === "?" ? 1 : symbol || (comma && !high) ? Number.POSITIVE_INFINITY : Number(high ?? low);
      if (!canRepeat || min > max) invalid();
      const repeat: PatternNode = { kind: "repeat", min, max, isLazy: mode === "?", body: items.pop()! };
      items.push(mode === "+" ? { kind: "atomic", body: repeat } : repeat);
      canRepeat = false;
    }
    return { kind: "sequence", items };
  }

  private parseAtom(): PatternNode {
    const isMultiline = this.flags.includes("m");
    const assert = (holds: Assertion): PatternNode => ({ kind: "assertion", holds });
    if (this.take(/^\(/)) return this.parseGroup();
    if (this.take(/^\[/)) return this.parseClass();
    if (this.take(/^\./))
      return { kind: "character", accepts: this.flags.includes("s") ? () => true : (one) => one !== "\n" };
    if (this.take(/^\^/)) return assert((text, i) => i === 0 || (isMultiline && text[i - 1] === "\n"));
    if (this.take(/^\$/))
      return assert(
        (text, i) => i === text.length || (text[i] === "\n" && (isMultiline || i === text.length - 1)),
      );
    if (this.take(/^\\A/)) return assert((_, i) => i === 0);
    if (this.take(/^\\[Zz]/)) return assert((text, i) => i === text.length);
    const boundary = this.take(/^\\([bB])/)?.[1];
    const isWord = this.getCategory("w");
    if (boundary)
      return assert(
        (text, i) => (isWord(text[i - 1] ?? "") !== isWord(text[i] ?? "")) === (boundary === "b"),
      );
    const reference = this.take(/^\\(?![0-7]{3})([1-9]\d?)/);
    if (reference) return this.createReference(Number(reference[1]));
    const item = this.parseCharacter();
    return {
      kind: "character",
      accepts: typeof item === "string" ? this.foldCase((one) => one === item, item) : item,
    };
  }

  private createReference(index: number | undefined): PatternNode {
    if (index === undefined || !this.closedGroups.has(index)) return invalid();
    return { kind: "reference", index, ignoresCase: this.flags.includes("i") };
  }

  private parseGroup(): PatternNode {
    const reference = this.take(/^\?P=(\w+)\)/);
    if (reference) return this.createReference(this.groupNames.get(reference[1]!));
    if (this.take(/^\?\(/)) failUnsupported("A conditional group in a regular expression");
    const [, look, atomic, on, off = "", name] =
      this.take(/^\?(?:(<?[=!])|(>)|([aimsux]*)(?:-([imsx]+))?:|P<([A-Za-z_]\w*)>)/) ?? [];
    const index = look || atomic || on !== undefined ? 0 : ++this.groupCount;
    if (name !== undefined && this.groupNames.has(name)) invalid();
    if (name !== undefined) this.groupNames.set(name, index);
    const { flags } = this;
    this.flags = [...flags, ...(on ?? "")].filter((flag) => !off.includes(flag)).join("");
    const body = this.parseChoice();
    this.flags = flags;
    if (!this.take(/^\)/)) invalid();
    if (look) {
      const distance = look.startsWith("<") ? measure(body) : 0;
      if (Number.isNaN(distance))
        fail("A look-behind in the regular expression does not have a fixed width.");
      return { kind: "look", distance, isNegated: look.endsWith("!"), body };
    }
    if (index > 0) this.closedGroups.add(index);
    return atomic ? { kind: "atomic", body } : index > 0 ? { kind: "group", index, body } : body;
  }

  private parseClass(): PatternNode {
    const isNegated = this.take(/^\^/) !== null;
    const ranges: [number, number][] = [];
    const categories: CharacterTest[] = [];
    do {
      const low = this.parseCharacter();
      const high = this.take(/^-(?!\])/) ? this.parseCharacter() : undefined;
      if (typeof low !== "string" && high === undefined) categories.push(low);
      else if (typeof low !== "string" || typeof high === "function") invalid();
      else ranges.push([low.codePointAt(0)!, (high ?? low).codePointAt(0)!]);
    } while (!this.take(/^\]/));
    if (ranges.some(([low, high]) => low > high)) invalid();
    if (ranges.length + categories.length > 500)
      failUnsupported("A character class with more than 500 items");
    const isInRange = this.foldCase((one) =>
      ranges.some(([low, high]) => one.codePointAt(0)! >= low && one.codePointAt(0)! <= high),
    );
    return {
      kind: "character",
      accepts: (one) => (isInRange(one) || categories.some((test) => test(one))) !== isNegated,
    };
  }

  /** Parses a literal character, or a category such as `\d`. */
  private parseCharacter(): string | CharacterTest {
    const match = this.take(
      /^(?:\\(?:([0-7]{1,3})|(x[\da-fA-F]{2}|u[\da-fA-F]{4}|U000[\da-fA-F]{5})|(.))|([^\\]))/su,
    );
    const [, octal, hex, escaped = "", plain] = match ?? invalid();
    if (plain) return plain;
    if (octal || hex)
      return String.fromCodePoint(octal ? Number.parseInt(octal, 8) : Number.parseInt(hex!.slice(1), 16));
    if (/[dsw]/i.test(escaped)) return this.getCategory(escaped);
    return controlEscapes[escaped] ?? (/[a-z\d]/i.test(escaped) ? invalid() : escaped);
  }

  private getCategory(letter: string): CharacterTest {
    const name = letter.toLowerCase();
    const unicode = name === "d" ? /\p{Nd}/u : name === "w" ? /[\p{L}\p{N}_]/u : { test: isSpace };
    const category = this.flags.includes("a")
      ? name === "d"
        ? /\d/
        : name === "w"
          ? /\w/
          : /[ \t-\r]/
      : unicode;
    return (one) => category.test(one) === (letter === name);
  }

  private foldCase(test: CharacterTest, literal?: string): CharacterTest {
    if (!this.flags.includes("i")) return test;
    const isAscii = this.flags.includes("a");
    return (one) => {
      if (test(one) || (isAscii && one > "\x7f")) return test(one);
      if (literal !== undefined && !isAscii && one.toLowerCase() === literal.toLowerCase()) return true;
      return [one.toLowerCase(), one.toUpperCase()].some(
        (other) => other.length === one.length && test(other),
      );
    };
  }
}

/** Returns the number of characters that a node matches, or NaN if the number varies. */
function measure(node: PatternNode): number {
  switch (node.kind) {
    case "character":
      return 1;
    case "assertion":
    case "look":
      return 0;
    case "sequence":
      return node.items.reduce((sum, item) => sum + measure(item), 0);
    case "choice":
      return node.items.map(measure).reduce((a, b) => (a === b ? a : Number.NaN));
    case "repeat":
      return node.min === node.max ? node.min * measure(node.body) : Number.NaN;
    case "reference":
      return Number.NaN;
    default:
      return measure(node.body);
  }
}

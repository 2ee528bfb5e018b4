/** @module Writes YAML with the layout of libyaml, which Ansible uses. Other libraries quote and fold differently. */
import { spend, stepCost } from "../python/budget.ts";
import { sortBy } from "../python/compare.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { formatFloat } from "../python/numbers.ts";
import { escapeCharacter } from "../python/to-text.ts";
import {
  getTypeName,
  isMapping,
  isScalar,
  listEntries,
  listKeys,
  type Mapping,
  type Scalar,
  type Value,
} from "../python/value.ts";
import { isPlainString } from "./yaml-scalars.ts";

export interface YamlOptions {
  readonly indent: number;
  readonly width: number;
  /** Whether collections use the flow style. With `undefined`, those that contain only scalars do. */
  readonly isFlow: boolean | undefined;
  readonly sortsKeys: boolean;
  readonly hasStartMarker: boolean;
  readonly hasEndMarker: boolean;
}

/** Returns the result of PyYAML's `dump`. */
export function writeYaml(value: Value, options: YamlOptions): string {
  const indent = options.indent > 1 && options.indent < 10 ? options.indent : 2;
  const width =
    options.width < 0 ? Number.POSITIVE_INFINITY : options.width <= indent * 2 ? 80 : options.width;
  return new YamlWriter({ ...options, indent, width }).writeDocument(value);
}

const unprintable = /[^\n -~\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/u;
const escapes = new Map(
  [...'\0\x07\b\t\n\v\f\r\x1b"\\\x85'].map((character, i) => [character, `\\${'0abtnvfre"\\N'[i]}`]),
);

function formatScalar(value: Scalar): string {
  if (typeof value !== "number") return String(value);
  return formatFloat(value)
    .replace(/^(-?\d+)e/, "$1.0e")
    .replace(/inf|nan/, ".$&");
}

class YamlWriter {
  private output = "";
  private column = 0;
  /** Whether the line has only indentation and the indicators of block collections so far. */
  private isIndenting = true;
  private isAfterSpace = true;
  private readonly seen = new Set<Value>();
  private readonly options: YamlOptions;

  constructor(options: YamlOptions) {
    this.options = options;
  }

  writeDocument(value: Value): string {
    if (this.options.hasStartMarker) this.write("---");
    this.writeNode(value, -1, false, false);
    this.startLine(0);
    return this.options.hasEndMarker ? `${this.output}...\n` : this.output;
  }

  private write(text: string, needsSpace = false): void {
    const added = needsSpace && !this.isAfterSpace ? ` ${text}` : text;
    spend(stepCost + added.length);
    this.output += added;
    this.column += added.length;
    this.isIndenting = this.isAfterSpace = false;
  }

  /** Writes `-`, `?` or `:`, after which a block collection continues on the same line. */
  private writeBlockIndicator(indicator: string, indent: number): void {
    this.startLine(indent);
    this.write(indicator);
    this.isIndenting = true;
  }

  private breakLine(): void {
    this.output += "\n";
    this.column = 0;
    this.isIndenting = this.isAfterSpace = true;
  }

  private startLine(indent: number): void {
    if (!this.isIndenting || this.column > indent || (this.column === indent && !this.isAfterSpace))
      this.breakLine();
    this.write(" ".repeat(indent - this.column));
    this.isIndenting = this.isAfterSpace = true;
  }

  /** @param parent the indentation of the enclosing collection, or -1 */
  private writeNode(value: Value, parent: number, isInFlow: boolean, isMappingValue: boolean): void {
    spend(stepCost);
    const deeper = Math.max(parent, 0) + this.options.indent;
    if (isScalar(value)) {
      this.writeScalar(value, deeper, isInFlow);
      return;
    }
    if (!Array.isArray(value) && !isMapping(value))
      fail(`A value of the type ${getTypeName(value)} cannot be converted to YAML.`);
    if (this.seen.has(value))
      failUnsupported(
        "Converting data that contains the same list or dictionary twice to YAML",
        'Ansible may write an alias for it. Add "| to_json | from_json" before the filter.',
      );
    this.seen.add(value);
    const entries = Array.isArray(value)
      ? value.map((item) => [undefined, item] as const)
      : this.listEntries(value);
    const isFlow =
      isInFlow ||
      entries.length === 0 ||
      (this.options.isFlow ?? entries.every(([, item]) => isScalar(item)));
    if (isFlow) {
      this.writeFlow(entries, deeper, Array.isArray(value) ? "[]" : "{}");
      return;
    }
    const indent =
      parent < 0 ? 0 : Array.isArray(value) && isMappingValue && !this.isIndenting ? parent : deeper;
    for (const [key, item] of entries) {
      if (key === undefined) this.writeBlockIndicator("-", indent);
      else if (isSimpleKey(key)) {
        this.startLine(indent);
        this.writeScalar(key, undefined, false);
        this.write(":");
      } else {
        this.writeBlockIndicator("?", indent);
        this.writeNode(key, indent, false, true);
        this.writeBlockIndicator(":", indent);
      }
      this.writeNode(item, indent, false, key !== undefined);
    }
  }

  private listEntries(mapping: Mapping): [Scalar, Value][] {
    // PyYAML keeps the order of keys that cannot be compared.
    const types = new Set(
      listKeys(mapping, false).map((key) => (key === null ? 0 : typeof key === "string" ? 1 : 2)),
    );
    return this.options.sortsKeys && types.size === 1
      ? sortBy(listEntries(mapping, false), ([key]) => key)
      : listEntries(mapping);
  }

  private writeFlow(
    entries: readonly (readonly [Scalar | undefined, Value])[],
    indent: number,
    brackets: string,
  ): void {
    const wrap = () => this.column > this.options.width && this.startLine(indent);
    this.write(brackets.charAt(0), true);
    this.isAfterSpace = true;
    for (const [i, [key, item]] of entries.entries()) {
      if (i > 0) this.write(",");
      wrap();
      if (key !== undefined && isSimpleKey(key)) {
        this.writeScalar(key, undefined, true);
        this.write(":");
      } else if (key !== undefined) {
        this.write("?", true);
        this.writeNode(key, indent, true, true);
        wrap();
        this.write(":", true);
      }
      this.writeNode(item, indent, true, false);
    }
    this.write(brackets.charAt(1));
  }

  /** @param indent the indentation of continuation lines, or `undefined` for a key that must stay on one line */
  private writeScalar(value: Scalar, indent: number | undefined, isInFlow: boolean): void {
    const text = formatScalar(value);
    if (/[\x85\u2028\u2029]/.test(text)) failUnsupported("Converting a Unicode line separator to YAML");
    const quote = typeof value === "string" ? chooseQuote(text, isInFlow) : "";
    this.write(quote, true);
    const characters = [...text];
    for (const [i, character] of characters.entries()) {
      const [previous, next] = [characters[i - 1], characters[i + 1]];
      const canFold =
        character === " " && previous !== " " && previous && next && (quote === '"' || next !== " ");
      if (canFold && indent !== undefined && this.column > this.options.width) {
        this.startLine(indent);
        if (next === " ") this.write("\\");
      } else if (quote === '"')
        this.write(
          escapes.get(character) ?? (unprintable.test(character) ? toUpperEscape(character) : character),
        );
      else if (character === "\n") {
        if (previous !== "\n") this.breakLine();
        this.breakLine();
        if (next !== "\n") this.startLine(indent ?? 0);
      } else this.write(character === quote ? "''" : character);
    }
    this.write(quote);
  }
}

const toUpperEscape = (character: string): string =>
  escapeCharacter(character).replace(/(?<=^..).*/, (hex) => hex.toUpperCase());

const isSimpleKey = (key: Scalar): boolean =>
  !/[\r\n]/.test(String(key)) && Buffer.byteLength(String(key)) <= 128;

function chooseQuote(text: string, isInFlow: boolean): string {
  if (unprintable.test(text) || / \n|\n /.test(text)) return '"';
  const hasIndicator = /^(---|\.\.\.|[ #,[\]{}&*!|>'"%@`]|[-?]( |$))|:( |$)| #| $|\n/.test(text);
  return hasIndicator || (isInFlow && /[,?[\]{}:]/.test(text)) || !isPlainString(text) ? "'" : "";
}

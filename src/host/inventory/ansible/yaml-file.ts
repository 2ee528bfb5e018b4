/**
 * @module Reads a YAML or JSON file as Ansible does, with PyYAML's scalar rules (`yes` is true, `y` is a string), merge
 * keys, `!vault` and `!unsafe`. These rules differ from those of `yamldecode`, which follows OpenTofu.
 *
 * `0644`, `1.10` and `22:22` keep their spelling. As HCL numbers, they would reach a host as "420", "1.1" and "1342".
 */
import type { Document, LineCounter, Scalar } from "yaml";
import { hasRedundantZeros } from "../../../values/lexical-rules.ts";
import { type InventoryError, inventoryErrorAt } from "../inventory-error.ts";
import type { InventoryVariablesByName } from "./inventory.ts";
import {
  encrypted,
  formatKey,
  type InventoryScalar,
  type InventoryValue,
  parseString,
  Secret,
  SpelledNumber,
} from "./inventory-value.ts";
import { parseInteger } from "./python-literal.ts";
import { decryptInventoryData, type VaultOptions } from "./vault.ts";

/** Loads the `yaml` library on first use, to avoid the startup cost when no YAML files are read. */
const yaml = (): typeof import("yaml") => require("yaml");

/** The limits for alias expansion, which protect against recursive and exponentially growing aliases. */
const limits = { depth: 100, nodes: 2_000_000 };

/** The private members of the library's lexer that {@link parseYamlDocument} uses. The library's version is pinned. */
interface LexerInternals {
  /** The indentation that the further lines of a scalar need. */
  indentNext: number;
  parseQuotedScalar(): Generator<string, string>;
}

/**
 * Parses YAML without converting its scalars. Like PyYAML and unlike the specification, it accepts any indentation for
 * the further lines of a quoted string.
 */
export function parseYamlDocument(text: string): { document: Document; lines: LineCounter } {
  const { Composer, LineCounter, Parser, YAMLParseError } = yaml();
  const lines = new LineCounter();
  const parser = new Parser(lines.addNewLine);
  const { lexer } = parser as unknown as { lexer: LexerInternals };
  const parseQuotedScalar = lexer.parseQuotedScalar.bind(lexer);
  lexer.parseQuotedScalar = function* () {
    const { indentNext } = lexer;
    lexer.indentNext = 0;
    const nextState = yield* parseQuotedScalar();
    lexer.indentNext = indentNext;
    return nextState;
  };
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false });
  const [document, second] = composer.compose(parser.parse(text), true, text.length);
  if (second)
    document!.errors.push(new YAMLParseError([second.range[0], second.range[1]], "MULTIPLE_DOCS", ""));
  return { document: document!, lines };
}

/** A YAML node that has not been converted to a value yet. */
export interface UnconvertedYamlNode {
  readonly node: unknown;
  /** The location of the entry's key, as `FILE:LINE`. */
  readonly location: string;
  readonly depth: number;
  /** The key of a mapping's entry, with its type. */
  readonly key?: InventoryScalar;
}

/** A parsed YAML or JSON file of an inventory. All methods throw `InventoryError` for invalid content. */
export class YamlFile {
  readonly root: UnconvertedYamlNode;
  readonly #lines: LineCounter;
  readonly #document: Document;
  readonly #file: string;
  readonly #vault: VaultOptions;
  readonly #isVaulted: boolean;
  /**
   * Maps each YAML alias to its anchor node. The map is built once, because the `yaml` library would search the whole
   * document for every alias.
   */
  readonly #targets = new Map<unknown, unknown>();
  #nodes = 0;

  /** @param isVaulted whether `text` is the decrypted content of the file */
  constructor(text: string, file: string, vault: VaultOptions, isVaulted: boolean) {
    const { document, lines } = parseYamlDocument(text);
    this.#document = document;
    this.#lines = lines;
    this.#file = file;
    this.#vault = vault;
    this.#isVaulted = isVaulted;
    this.root = { node: this.#document.contents, location: file, depth: 0 };
    const anchors = new Map<string, unknown>();
    yaml().visit(this.#document, {
      Alias: (_, alias) => void this.#targets.set(alias, anchors.get(alias.source)),
      Value: (_, node) => void (node.anchor && anchors.set(node.anchor, node)),
    });
  }

  /**
   * The first syntax error, if any. Only its code is reported, because the library's message quotes a line that may
   * contain a secret.
   */
  get syntaxError(): InventoryError | undefined {
    const [error] = this.#document.errors;
    return (
      error &&
      inventoryErrorAt(
        this.#location(error.pos[0]),
        `invalid YAML (${error.code.toLowerCase().replaceAll("_", " ")})`,
      )
    );
  }

  isMapping(entry: UnconvertedYamlNode): boolean {
    return yaml().isMap(this.#resolve(entry));
  }

  /** Returns the entries of a mapping, including those from merge keys. A null value is treated as an empty mapping. */
  entries(entry: UnconvertedYamlNode): ReadonlyMap<string, UnconvertedYamlNode> {
    const node = this.#resolve(entry);
    if (!yaml().isMap(node)) {
      if (this.scalar(entry) === null) return new Map();
      throw inventoryErrorAt(entry.location, "expected a mapping (NAME: VALUE)");
    }
    const merged: (readonly [string, UnconvertedYamlNode])[] = [];
    const own: typeof merged = [];
    for (const { key, value } of node.items) {
      if (!yaml().isScalar(key))
        throw inventoryErrorAt(
          entry.location,
          "a mapping key must be a string. If a value starts with a Jinja expression, put it in quotes",
        );
      const inner = { node: value, location: this.#location(key.range?.[0] ?? 0), depth: entry.depth + 1 };
      if (key.value !== "<<") own.push([formatKey(scalarValue(key)), { ...inner, key: scalarValue(key) }]);
      else
        for (const source of (this.#items(inner) ?? [inner]).toReversed())
          for (const one of this.entries(source)) merged.push(one);
    }
    // As in PyYAML, the merged keys come first, and a later entry replaces the value of an earlier one.
    return new Map([...merged, ...own]);
  }

  variables(entry: UnconvertedYamlNode): InventoryVariablesByName {
    return new Map(
      [...this.entries(entry)].map(([name, inner]) => {
        const value = this.#value(inner, name, false);
        return [name, { value: this.#isVaulted ? new Secret(value) : value, location: inner.location }];
      }),
    );
  }

  /** Returns the value of a scalar, or undefined for a mapping or a sequence. */
  scalar(entry: UnconvertedYamlNode): InventoryScalar | undefined {
    const node = this.#resolve(entry);
    if (!yaml().isNode(node)) return null;
    return yaml().isScalar(node) ? scalarValue(node) : undefined;
  }

  /**
   * Converts a node to a value. `inUnsafe` is true below a node with the tag `!unsafe`, where Jinja syntax is plain
   * text. As in Ansible, a `!vault` value is not a template either.
   */
  #value(entry: UnconvertedYamlNode, variable: string, inUnsafe: boolean): InventoryValue {
    const node = this.#resolve(entry);
    if (!yaml().isNode(node)) return null;
    const isUnsafe = inUnsafe || node.tag === "!unsafe";
    if (!yaml().isScalar(node)) {
      const convert = (inner: UnconvertedYamlNode) => this.#value(inner, variable, isUnsafe);
      return (
        this.#items(entry)?.map(convert) ??
        new Map([...this.entries(entry).values()].map((inner) => [inner.key ?? null, convert(inner)]))
      );
    }
    if (node.tag === "!vault") {
      const { vaultPassword, advice } = this.#vault;
      return vaultPassword === undefined
        ? encrypted
        : new Secret(decryptInventoryData(String(node.value), vaultPassword, entry.location, advice));
    }
    const value = scalarValue(node);
    if (isUnsafe || typeof value !== "string") return value;
    const location = this.#location(node.range?.[0] ?? 0);
    return parseString(value, { variable, location, isVaulted: this.#isVaulted });
  }

  #items(entry: UnconvertedYamlNode): readonly UnconvertedYamlNode[] | undefined {
    const node = this.#resolve(entry);
    return yaml().isSeq(node)
      ? node.items.map((item) => ({ ...entry, node: item, depth: entry.depth + 1 }))
      : undefined;
  }

  #resolve({ node, location, depth }: UnconvertedYamlNode): unknown {
    if (depth > limits.depth || ++this.#nodes > limits.nodes)
      throw inventoryErrorAt(location, "YAML aliases are recursive or expand to too many values");
    if (!yaml().isAlias(node)) return node;
    const target = this.#targets.get(node);
    if (target === undefined)
      throw inventoryErrorAt(
        location,
        "a YAML alias refers to an undefined anchor. If a value starts with *, put it in quotes",
      );
    return target;
  }

  #location(offset: number): string {
    return `${this.#file}:${this.#lines.linePos(offset).line}`;
  }
}

/**
 * Converts a YAML scalar to a string, number, boolean or null, using PyYAML's rules (yaml.org/type). Dates and
 * infinities remain strings, because HCL cannot store them.
 */
export function scalarValue({ value, type, tag }: Scalar): InventoryScalar {
  const text = String(value ?? "");
  if (tag === undefined || tag === "!unsafe" ? type !== "PLAIN" : !/:(int|float|bool|null)$/.test(tag))
    return text;
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^(yes|Yes|YES|true|True|TRUE|on|On|ON)$/.test(text)) return true;
  if (/^(no|No|NO|false|False|FALSE|off|Off|OFF)$/.test(text)) return false;
  const number = parseNumber(text);
  if (number === undefined) return text;
  return tag === undefined && (hasRedundantZeros(text) || text.includes(":"))
    ? new SpelledNumber(text, number)
    : number;
}

function parseNumber(text: string): bigint | number | undefined {
  if (/^[-+]?0[0-7_]+$/.test(text)) return parseInteger(text.replace("0", "0o0"));
  if (/^[-+]?(0|[1-9][\d_]*|0x[\da-fA-F][\da-fA-F_]*|0b[01][01_]*)$/.test(text)) return parseInteger(text);
  const digits = text.replaceAll("_", "");
  if (/^([-+]?\d[\d_]*\.[\d_]*|\.\d[\d_]*)([eE][-+]\d{1,2})?$/.test(text)) return Number(digits);
  if (!/^[1-9][\d_]*(:[0-5]?\d)+(\.\d*)?$/.test(text)) return undefined;
  const parts = digits.split(":");
  return text.includes(".")
    ? parts.reduce((sum, part) => sum * 60 + Number(part), 0)
    : parts.reduce((sum, part) => sum * 60n + BigInt(part), 0n);
}

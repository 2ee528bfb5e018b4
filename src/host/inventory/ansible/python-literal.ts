/**
 * @module Parses values in INI inventories. Ansible passes each value to Python's `ast.literal_eval`, and treats it as
 * a string if that fails.
 */

import { hasRedundantZeros } from "../../../values/lexical-rules.ts";
import { type InventoryScalar, SpelledNumber, type ValueTree } from "./inventory-value.ts";

type Literal = ValueTree<never>;

class InvalidLiteralError extends Error {}

const constants: ReadonlyMap<string, Literal> = new Map([
  ["True", true],
  ["False", false],
  ["None", null],
]);
const escapes: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
  "\\": "\\",
  "'": "'",
  '"': '"',
};

/**
 * Parses a Python literal, or returns the text unchanged if it is not one.
 *
 * For example, `8080` is a number, `True` is a boolean and `['a', 1]` is a list, while `true`, `0644` and `1.2.3` are
 * strings. The numbers `1.10` and `000` keep their spelling.
 */
export function parsePythonLiteral(text: string): Literal {
  const tokens = (text.match(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|#.*|[\w.+-]+|\S/g) ?? []).filter(
    (token) => !token.startsWith("#"),
  );
  if (tokens.length === 0) return text;
  try {
    // The input is wrapped in parentheses because a top-level comma creates a tuple in Python.
    const stack = [")", ...tokens.reverse(), "("];
    const value = parseLiteral(stack);
    return stack.length === 0 ? value : text;
  } catch (error) {
    if (error instanceof InvalidLiteralError) return text;
    throw error;
  }
}

/** Parses one literal from `stack`, which holds the remaining tokens in reverse order. */
function parseLiteral(stack: string[]): Literal {
  const token = stack.pop() ?? "";
  if (token === "[") return parseSequence(stack, "]", parseLiteral).items;
  if (token === "{") return new Map(parseSequence(stack, "}", parseEntry).items);
  if (token !== "(") return parseScalar(token);
  const { items, hasComma } = parseSequence(stack, ")", parseLiteral);
  return items.length === 1 && !hasComma ? items[0]! : items;
}

function parseSequence<T>(stack: string[], end: string, item: (stack: string[]) => T) {
  const items: T[] = [];
  let hasComma = false;
  while (stack.at(-1) !== end) {
    items.push(item(stack));
    if (stack.at(-1) === end) break;
    if (stack.pop() !== ",") throw new InvalidLiteralError();
    hasComma = true;
  }
  stack.pop();
  return { items, hasComma };
}

function parseEntry(stack: string[]): [InventoryScalar, Literal] {
  const key = parseLiteral(stack);
  if (stack.pop() !== ":" || Array.isArray(key) || key instanceof Map) throw new InvalidLiteralError();
  return [key as InventoryScalar, parseLiteral(stack)];
}

function parseScalar(token: string): Literal {
  const constant = constants.get(token);
  if (constant !== undefined) return constant;
  if (/^['"]./.test(token))
    return token.slice(1, -1).replace(/\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|.)/g, decodeEscape);
  if (/^0+$|\./.test(token) && hasRedundantZeros(token))
    return new SpelledNumber(token, token.includes(".") ? Number(token) : 0n);
  if (/^[-+]?(0+|[1-9](_?\d)*|0x(_?[\da-f])+|0o(_?[0-7])+|0b(_?[01])+)$/i.test(token))
    return parseInteger(token);
  if (/^[-+]?((\d+\.\d*|\.\d+)(e[-+]?\d+)?|\d+e[-+]?\d+)$/i.test(token) && Number.isFinite(Number(token)))
    return Number(token);
  throw new InvalidLiteralError();
}

const decodeEscape = (whole: string, code: string): string =>
  code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? whole);

/** Parses an integer of any size, with an optional sign, underscores and a `0x`, `0o` or `0b` prefix. */
export const parseInteger = (text: string): bigint =>
  BigInt(text.replace(/[-+_]/g, "")) * (text.startsWith("-") ? -1n : 1n);

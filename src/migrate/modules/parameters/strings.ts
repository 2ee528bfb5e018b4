/** @module Builds string operations, and folds those whose operands are literals. */

import { posix } from "node:path";
import { escapeRegExp } from "../../../lang/regexp/escape-regexp.ts";
import { call, type Expr, hcl, literal, literalValue, template } from "../../expression/expr.ts";
import { conditional, mapValue, orElse } from "../../expression/logic.ts";
import { abandon } from "../../migration-error.ts";

/** Returns the literal strings and the expressions that a string consists of. */
export function splitParts(value: Expr): readonly (string | Expr)[] {
  const known = literalValue(value);
  if (known !== undefined) return [String(known)];
  return value.shape?.kind === "template" ? value.shape.parts : [value];
}

/** Returns a string with a placeholder for each computed part, so that its literal parts can be inspected. */
export const outline = (value: Expr, placeholder = "\0"): string =>
  splitParts(value)
    .map((part) => (typeof part === "string" ? part : placeholder))
    .join("");

/**
 * Matches a pattern against the {@link outline} of a string, and returns its capture groups with the computed parts
 * restored. The groups must cover all computed parts, in order.
 */
export function matchParts(value: Expr, pattern: RegExp): readonly Expr[] | undefined {
  return pattern.exec(outline(value))?.slice(1).map(createRestorer(value));
}

/** Splits a string at a separator in its literal parts. */
export const splitAt = (value: Expr, separator: string | RegExp): readonly Expr[] =>
  outline(value).split(separator).map(createRestorer(value));

/** Edits the {@link outline} of a string. The edit must keep all placeholders. */
export const editOutline = (value: Expr, edit: (text: string) => string): Expr =>
  createRestorer(value)(edit(outline(value)));

function createRestorer(value: Expr): (text: string | undefined) => Expr {
  const computed = splitParts(value).filter((part) => typeof part !== "string");
  if (outline(value, "").includes("\0")) abandon("A parameter contains a NUL character. Remove it.");
  return (text = "") =>
    template(
      ...text.split("\0").flatMap((piece, at) => (at === 0 ? [piece] : [computed.shift() ?? "", piece])),
    );
}

/** Applies an operation during the translation if the string is a literal, and otherwise builds an expression for it. */
export const foldString = (value: Expr, fold: (text: string) => string, build: (value: Expr) => Expr): Expr =>
  mapValue(value, (one) => {
    const known = literalValue(one);
    return known === undefined ? build(one) : literal(fold(String(known)));
  });

/** Replaces every match of a pattern, which must mean the same in JavaScript and RE2. `$0` is the match. */
export const replaceAll = (value: Expr, pattern: RegExp, replacement: string): Expr =>
  foldString(
    value,
    (text) => text.replace(new RegExp(pattern, "g"), replacement.replaceAll("$0", "$$&")),
    (one) => call("string", "replace", one, `/${pattern.source}/`, replacement),
  );

/** Builds a regular expression that matches a string literally. */
export const quoteRegExp = (value: Expr): Expr =>
  foldString(value, escapeRegExp, (one) => template("\\Q", one, "\\E"));

export const baseName = (path: Expr): Expr =>
  matchParts(path, /^(.*\/)([^/\0]+)$/s)?.[1] ??
  foldString(path, posix.basename, (one) => call("string", "basename", one));

export const directoryName = (path: Expr): Expr =>
  matchParts(path, /^(.+)\/[^/\0]*$/s)?.[0] ?? call("string", "dirname", path);

export const joinList = (separator: string, items: Expr): Expr =>
  mapValue(items, (one) =>
    one.shape?.kind === "list"
      ? template(...one.shape.items.flatMap((item, at) => (at === 0 ? [item] : [separator, item])))
      : call("string", "join", separator, one),
  );

/** Builds a string from a parameter, or the empty string if the parameter is omitted. */
export const textIfSet = (value: Expr | undefined, build: (value: Expr) => Expr): Expr =>
  value === undefined ? literal("") : orElse(mapValue(value, build), "");

/** Builds the condition that a string matches a pattern, which must mean the same in JavaScript and RE2. */
export function matches(value: Expr, pattern: RegExp): Expr {
  const { shape } = value;
  if (shape?.kind === "conditional")
    return conditional(shape.condition, matches(shape.yes, pattern), matches(shape.no, pattern));
  const known = literalValue(value);
  if (known === undefined) return hcl("bool")`can(regex(${pattern.source}, ${value}))`;
  return literal(known !== null && pattern.test(String(known)));
}

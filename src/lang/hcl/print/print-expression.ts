/** @module Prints an expression tree as equivalent source text. The formatter normalises the whitespace afterwards. */
import { isIdentifier } from "../../../values/lexical-rules.ts";
import type {
  BinaryOperator,
  Expression,
  ForExpression,
  FunctionCall,
  ObjectExpression,
  ObjectItem,
  PrintedComments,
  SplatAccessStep,
  SplatExpression,
} from "../syntax-tree.ts";
import {
  concatenate,
  enclose,
  fragment,
  isMultiline,
  type PrintedFragment,
  separate,
} from "./print-fragment.ts";
import { printTemplate } from "./print-template.ts";
import { quote } from "./quote.ts";

/** The width in characters above which lists, objects and argument lists are printed on several lines. */
let maximumWidth = 100;
/** The number of one-word strings up to which a long list has one on each line. */
const maximumWordLines = 12;

/**
 * The precedence of conditional, unary and postfix operators. Higher values bind more tightly. The printer uses them to
 * decide where parentheses are needed.
 */
const precedence = { conditional: 0, unary: 7, postfix: 8 } as const;

const binaryPrecedence: Readonly<Record<BinaryOperator, number>> = {
  "||": 1,
  "&&": 2,
  "==": 3,
  "!=": 3,
  "<": 4,
  "<=": 4,
  ">": 4,
  ">=": 4,
  "+": 5,
  "-": 5,
  "*": 6,
  "/": 6,
  "%": 6,
};

function getPrecedence(expression: Expression): number {
  switch (expression.kind) {
    case "conditional":
      return precedence.conditional;
    case "binary":
      return binaryPrecedence[expression.operator];
    case "unary":
      return precedence.unary;
    default:
      return precedence.postfix;
  }
}

/** Prints an expression as a fragment of unformatted source text. */
export function print(expression: Expression): PrintedFragment {
  switch (expression.kind) {
    case "number":
      return fragment(expression.text);
    case "keyword":
      return fragment(String(expression.value));
    case "variable":
      return fragment(expression.name);
    case "template":
      return printTemplate(expression, expression.heredoc ? printOnOneLine : print);
    case "attributeAccess":
      return printAttribute(expression.object, expression.name);
    case "index":
      return printIndex(expression.collection, expression.key, expression.legacy);
    case "splat":
      return printSplat(expression);
    case "call":
      return printCall(expression);
    case "unary":
      return concatenate(expression.operator, printOperand(expression.operand, precedence.unary));
    case "binary": {
      const own = binaryPrecedence[expression.operator];
      const right = printOperand(expression.right, own + 1);
      return concatenate(printOperand(expression.left, own), ` ${expression.operator} `, right);
    }
    case "conditional": {
      const condition = printOperand(expression.condition, 1);
      return concatenate(condition, " ? ", print(expression.then), " : ", print(expression.otherwise));
    }
    case "parentheses":
      return parenthesize(print(expression.inner));
    case "tuple":
      return printList("[", expression.items.map(print), "]");
    case "object":
      return printObject(expression, false);
    case "for":
      return printFor(expression);
    case "meant":
      return print(expression.written);
  }
}

/** Prints an expression inside a heredoc. After a line break there, `tofu fmt` misindents the rest of the block. */
function printOnOneLine(expression: Expression): PrintedFragment {
  const outer = maximumWidth;
  maximumWidth = Infinity;
  try {
    return print(expression);
  } finally {
    maximumWidth = outer;
  }
}

/**
 * Prints the right-hand side of `name = value`, adding parentheses if a line break would otherwise end the value early.
 * An object is printed with one attribute per line.
 */
export function printValue(expression: Expression): PrintedFragment {
  const printed =
    expression.kind === "object" ? printObject(expression, maximumWidth < Infinity) : print(expression);
  return printed.needsParentheses ? parenthesize(printed) : printed;
}

/** Prints the comments of an element, each on its own line. */
export const printComments = ({ comments = [] }: PrintedComments): string =>
  comments.map((comment) => `${comment}\n`).join("");

const parenthesize = (inner: PrintedFragment): PrintedFragment => enclose("(", [inner], ")");

const printOperand = (expression: Expression, minimumPrecedence: number): PrintedFragment =>
  getPrecedence(expression) < minimumPrecedence ? parenthesize(print(expression)) : print(expression);

/**
 * Prints the expression to the left of `.name`, `[key]` or a splat operator, in parentheses if needed. For example,
 * `(a[*].b)[0]` would change its meaning without them.
 * @param byDot whether the operator starts with a dot, which would be parsed as part of a preceding `.*` splat
 */
function printSource(source: Expression, byDot: boolean): PrintedFragment {
  const absorbs = source.kind === "splat" && (source.form === "full" || byDot);
  const isNumber = source.kind === "number";
  const isHeredoc = source.kind === "template" && source.form === "heredoc";
  return absorbs || isNumber || isHeredoc
    ? parenthesize(print(source))
    : printOperand(source, precedence.postfix);
}

/**
 * Prints an attribute access as `object.name`. If the name is not a valid identifier, which happens only in generated
 * code, it prints `object["name"]` instead.
 */
const printAttribute = (object: Expression, name: string): PrintedFragment =>
  isIdentifier(name)
    ? concatenate(printSource(object, true), ".", name)
    : concatenate(printSource(object, false), `[${quote(name)}]`);

function printIndex(collection: Expression, key: Expression, legacy: boolean): PrintedFragment {
  // Print `a.0[1]` rather than `a.0.1`, because `0.1` would be parsed as a decimal number.
  const byDot = legacy && key.kind === "number" && !(collection.kind === "index" && collection.legacy);
  const source = printSource(collection, byDot);
  return byDot ? concatenate(source, ".", print(key)) : concatenate(source, enclose("[", [print(key)], "]"));
}

function printSplat({ form, source, steps }: SplatExpression): PrintedFragment {
  const chained = steps.some((step, index) => isLegacyIndex(step) && isLegacyIndex(steps[index - 1]));
  if (form === "attribute" && chained) {
    return parenthesize(
      concatenate(printSource(source, false), "[*]", ...steps.map((step) => printStep(step, false))),
    );
  }
  const byDot = form === "attribute";
  return concatenate(printSource(source, byDot), byDot ? ".*" : "[*]", ...printSteps(steps));
}

const isLegacyIndex = (step: SplatAccessStep | undefined): boolean => step?.kind === "index" && step.legacy;

const printSteps = (steps: readonly SplatAccessStep[]): PrintedFragment[] =>
  steps.map((step, index) => printStep(step, !isLegacyIndex(steps[index - 1])));

function printStep(step: SplatAccessStep, mayBeLegacy: boolean): PrintedFragment {
  switch (step.kind) {
    case "attribute":
      return fragment(`.${step.name}`);
    case "index":
      return step.legacy && mayBeLegacy
        ? concatenate(".", print(step.key))
        : enclose("[", [print(step.key)], "]");
    case "splat":
      return concatenate(step.form === "full" ? "[*]" : ".*", ...printSteps(step.steps));
  }
}

function printCall({ name, args, expandFinal }: FunctionCall): PrintedFragment {
  const printed = args.map(print);
  const end = expandFinal ? "...)" : ")";
  const width = printed.reduce((sum, arg) => sum + arg.text.length + 2, name.length);
  const multiline = printed.filter(isMultiline).length > 1 || (width > maximumWidth && printed.length > 1);
  if (!multiline || expandFinal) return enclose(`${name}(`, separate(printed, ", "), end);
  return enclose(`${name}(\n`, separate(printed, ",\n"), `\n${end}`);
}

function printList(open: string, items: readonly PrintedFragment[], close: string): PrintedFragment {
  const width = items.reduce((sum, item) => sum + item.text.length + 2, 0);
  const multiline = width > maximumWidth || (items.length > 1 && items.some(isMultiline));
  if (!multiline) return enclose(open, separate(items, ", "), close);
  const isWordList = items.length > maximumWordLines && items.every(({ text }) => /^"\w+"$/.test(text));
  return enclose(`${open}\n`, [...separate(isWordList ? fillLines(items) : items, ",\n"), ","], `\n${close}`);
}

/** Joins the elements of a list into as few lines as the width allows. */
function fillLines(items: readonly PrintedFragment[]): readonly PrintedFragment[] {
  const lines: string[] = [];
  for (const { text } of items) {
    const fits = lines.length > 0 && lines.at(-1)!.length + text.length <= maximumWidth;
    lines.push(fits ? `${lines.pop()}, ${text}` : text);
  }
  return lines.map(fragment);
}

/**
 * Prints an object constructor.
 *
 * @param multiline whether to put each item on its own line even if the object would fit on one
 */
function printObject({ items }: ObjectExpression, multiline: boolean): PrintedFragment {
  if (items.length === 0) return fragment("{}");
  const printed = items.map((item, index) =>
    concatenate(printComments(item), printKey(item, index), " = ", printValue(item.value)),
  );
  const width = printed.reduce((sum, item) => sum + item.text.length + 2, 0);
  if (multiline || width > maximumWidth || printed.some(isMultiline)) {
    return enclose("{\n", separate(printed, "\n"), "\n}");
  }
  return enclose("{ ", separate(printed, ", "), " }");
}

/**
 * Prints an object key. It is quoted if it is not a valid identifier or could be mistaken for a keyword (`null`, or
 * `for` as the first key).
 */
function printKey({ key }: ObjectItem, index: number): PrintedFragment {
  if (key.kind === "variable") {
    const isBare = isIdentifier(key.name) && key.name !== "null" && !(key.name === "for" && index === 0);
    return fragment(isBare ? key.name : quote(key.name));
  }
  const printed = print(key);
  return printed.needsParentheses || printed.endsInHeredoc ? parenthesize(printed) : printed;
}

function printFor(expression: ForExpression): PrintedFragment {
  const { keyName, valueName, collection, key, value, condition, grouped } = expression;
  const names = keyName === undefined ? valueName : `${keyName}, ${valueName}`;
  const [open, close] = key === undefined ? ["[", "]"] : ["{ ", " }"];
  const head = concatenate(`for ${names} in `, print(collection), " :");
  const result = concatenate(
    ...(key === undefined ? [] : [print(key), " => "]),
    print(value),
    grouped ? "..." : "",
  );
  const clauses = [head, result, ...(condition === undefined ? [] : [concatenate("if ", print(condition))])];
  const joined = enclose(open, separate(clauses, " "), close);
  const [firstLine] = joined.text.split("\n", 1);
  const isLong = firstLine!.length > maximumWidth || (condition !== undefined && isMultiline(joined));
  return isLong ? enclose(`${open.trim()}\n`, separate(clauses, "\n"), `\n${close.trim()}`) : joined;
}

/**
 * @module Converts JavaScript values to HCL expressions. Strings are treated as literals, apart from the placeholders
 * and CDK tokens that they contain.
 */
import type { IConstruct } from "constructs";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseExpression, parseTemplate } from "../../lang/hcl/parse/parse.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { forEachSubexpression, noBoundNames } from "../../lang/hcl/subexpressions.ts";
import type { Expression, TemplatePart } from "../../lang/hcl/syntax-tree.ts";
import { isIdentifier } from "../../values/lexical-rules.ts";
import { expressions, getRenderer, hasPlaceholder, placeholderPattern } from "./expression-placeholder.ts";
import { getTarget, SynthesisError } from "./synthesis-target.ts";

/** Matches a CDK token that is encoded in a string. Source: `tokens/private/encoding.ts` in CDK Terrain and CDKTF. */
const tokenPattern = /[$#&]\{TfToken\[[\w:.-]+\]\}|-\d\.\d+e\+2\d\d/;
const computedPartPattern = new RegExp(`(${placeholderPattern.source}|${tokenPattern.source})`);
const strip = { left: false, right: false };
const emptyRange = { file: new SourceFile("", ""), start: 0, end: 0 };

/**
 * Converts a JavaScript value to an HCL syntax tree.
 *
 * @throws SynthesisError if the value has no HCL equivalent or contains an `expr` with a syntax error
 */
export const toHclTree = (value: unknown, scope: IConstruct): Expression =>
  parse(toHclSource(value, scope), scope);

/** Converts a JavaScript value to HCL source code. References are written relative to the construct `scope`. */
export function toHclSource(value: unknown, scope: IConstruct): string {
  if (typeof value === "string") return stringSource(value, scope);
  const render = expressions.get(Object(value));
  if (render !== undefined) return render(scope);
  const { tokens } = getTarget(scope);
  if (tokens?.isToken(value)) return resolvedSource(tokens.resolve(value, scope), scope);
  return dataSource(value, scope, toHclSource);
}

/** Converts a value to HCL source code, and adds parentheses if an adjacent operator could change its meaning. */
export function toHclOperand(value: unknown, scope: IConstruct): string {
  const tree = toHclTree(value, scope);
  const source = printExpression(tree);
  return ["unary", "binary", "conditional", "splat"].includes(tree.kind) ? `(${source})` : source;
}

/**
 * Normalizes handwritten HCL, which may contain line breaks, comments and heredocs, so that it can be embedded in
 * another expression.
 */
export function normalizeForEmbedding(source: string, scope: IConstruct): string {
  const enclosed = parse(`(${source}\n)`, scope);
  const tree = enclosed.kind === "parentheses" ? enclosed.inner : enclosed;
  if (tree.kind === "template") return templateSource(tree.parts);
  const printed = printExpression(tree);
  const endsInHeredoc = /\n[\w-]+$/.test(printed);
  return endsInHeredoc ? printExpression(enclosed) : printed;
}

/**
 * Checks that each value in an `expr` template is interpolated at a position where HCL expects an expression. Inside
 * quotes, a reference would become plain text, and a string could close the quotes and inject code.
 *
 * @param pieces the HCL fragments around the interpolated values
 * @throws SynthesisError if a value is inside quotes, a heredoc or a comment
 */
export function checkInterpolationPositions(pieces: readonly string[], scope: IConstruct): void {
  const marker = "conn3x_operand";
  let missing = pieces.length - 1;
  const count = (part: Expression): void => {
    if (part.kind === "variable" && part.name === marker) missing--;
    forEachSubexpression(part, noBoundNames, count);
  };
  if (missing > 0) count(parse(`(${pieces.join(`(${marker})`)}\n)`, scope));
  if (missing > 0)
    throw new SynthesisError(
      scope,
      'An expr template cannot interpolate a value inside quotes, a heredoc or a comment. Pass the value as a separate operand, for example: expr`format("web-%s", ${host.name})`.',
    );
}

function dataSource(value: unknown, scope: IConstruct, inner: typeof toHclSource): string {
  if (value === null || typeof value === "boolean" || typeof value === "bigint" || Number.isFinite(value))
    return String(value);
  if (Array.isArray(value)) return `[${Array.from(value, (item) => inner(item, scope)).join(", ")}]`;
  if (!isPlainObject(value)) {
    const description =
      Object(value) === value ? `An instance of ${Object(value).constructor.name}` : String(value);
    throw new SynthesisError(
      scope,
      `${description} cannot be converted to an HCL value. Use strings, numbers, booleans, null, arrays, plain objects and expressions.`,
    );
  }
  const keySource = (key: string) => {
    if (isIdentifier(key) && key !== "for") return key;
    return computedPartPattern.test(key) ? `(${inner(key, scope)})` : inner(key, scope);
  };
  const items = Object.entries(value)
    .filter(([, item]) => item !== undefined)
    .map(([key, item]) => `${keySource(key)} = ${inner(item, scope)}`);
  return `{ ${items.join(", ")} }`;
}

/**
 * Checks whether a value is a plain object. This also accepts objects from other JavaScript contexts, because Jest runs
 * tests in a separate VM context.
 */
function isPlainObject(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function stringSource(text: string, scope: IConstruct): string {
  const parts = text.split(computedPartPattern).flatMap((part, index): TemplatePart[] => {
    const source = index % 2 === 1 ? computedSource(part, scope) : undefined;
    if (source !== undefined)
      return [{ kind: "interpolation", expression: parse(source, scope), strip, ...emptyRange }];
    if (hasPlaceholder(part))
      throw new SynthesisError(
        scope,
        "A JavaScript string function modified an expression whose value is not known during synthesis. Use an HCL function instead, for example: expr`upper(${host.name})`.",
      );
    return part === "" ? [] : [{ kind: "literal", value: part, ...emptyRange }];
  });
  return templateSource(parts);
}

function computedSource(part: string, scope: IConstruct): string | undefined {
  const { tokens } = getTarget(scope);
  return getRenderer(part)?.(scope) ?? (tokens && resolvedSource(tokens.resolve(part, scope), scope));
}

/**
 * Converts a resolved CDK token to HCL source code. If a Conn3x expression was passed to a CDK function, the token
 * contains a placeholder for it, which is expanded here.
 */
function resolvedSource(value: unknown, scope: IConstruct): string {
  if (typeof value !== "string") return dataSource(value ?? null, scope, resolvedSource);
  const template = value.replace(placeholderPattern, (found) => `\${${toHclSource(found, scope)}}`);
  return templateSource(requireValidSyntax(parseTemplate(new SourceFile("", template)), scope).parts);
}

function templateSource(parts: readonly TemplatePart[]): string {
  const [first] = parts;
  if (parts.length === 1 && first?.kind === "interpolation") return printExpression(first.expression);
  return printExpression({ kind: "template", form: "quoted", parts, ...emptyRange });
}

const parse = (source: string, scope: IConstruct): Expression =>
  requireValidSyntax(parseExpression(new SourceFile("", `${source}\n`)), scope).expression;

/**
 * Returns a parse result, or throws a `SynthesisError` if it has errors. The message omits the source code, which may
 * contain a secret.
 */
function requireValidSyntax<T extends { readonly diagnostics: readonly Diagnostic[] }>(
  parsed: T,
  scope: IConstruct,
): T {
  const problem = parsed.diagnostics.find(({ severity }) => severity === "error");
  if (problem === undefined) return parsed;
  throw new SynthesisError(scope, `An expression is not valid HCL. ${problem.summary}: ${problem.detail}`);
}

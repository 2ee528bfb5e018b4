/**
 * @module Parses and evaluates variable values from the command line, the environment and variable files. Errors point
 * to the place where the value was set.
 */

import { literalKey, type VariableBlock, visitExpression } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { SourceFile, type SourceRange } from "../../../diagnostics/source.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { findReferences } from "../../../lang/eval/references.ts";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseExpression } from "../../../lang/hcl/parse/parse.ts";
import type { Expression } from "../../../lang/hcl/syntax-tree.ts";
import type { Path } from "../../../values/path.ts";
import type { Plain } from "../../../values/plain-data.ts";
import type { Type } from "../../../values/type.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import type { DiagnosticCollector } from "../diagnostic-collector.ts";

/** An evaluated value for an input variable, with its origin. */
export interface EvaluatedVariableInput {
  readonly value: Value;
  /** The origin of the value as shown in messages, such as `-var`, `module "web"` or `prod.tfvars line 3`. */
  readonly source: string;
  /**
   * Returns the source location of a nested part of the value, for error messages. It is omitted if the value is secret
   * or was not set in a file.
   */
  readonly rangeOf?: (path: Path) => SourceRange | undefined;
}

/**
 * Parses a variable value that was set outside the configuration. Raw text is used as a string if the variable has a
 * primitive type or no type. Any other text is parsed as an expression, which must not contain references or function
 * calls.
 *
 * @param type the declared type of the variable
 * @returns the value, or undefined after reporting an error
 */
export function readInput(
  input: VariableInput,
  variable: VariableBlock,
  type: Type,
  problems: DiagnosticCollector,
): EvaluatedVariableInput | undefined {
  const { text, form, source, name, range } = input;
  if (form === "broken") return undefined;
  const location = formatInputLocation(input);
  const isPlain = variable.type === undefined || ["string", "number", "bool"].includes(type.kind);
  if ((form ?? "raw") === "raw" && isPlain) return { value: stringValue(text), source: location };
  // The text of a heredoc from a file ends with its marker, which is valid only before a line break.
  const file = new SourceFile(`<${source} for ${name}>`, text.startsWith("<<") ? `${text}\n` : text);
  const report = (found: readonly Diagnostic[]): boolean =>
    problems.reportAll(
      found.map((one) =>
        isHidden(variable) || form === "decrypted"
          ? invalidSecretError(variable, location)
          : relocateDiagnostic(one, file, range),
      ),
    );
  const parsed = parseExpression(file);
  if (!report(parsed.diagnostics) || !report(findDisallowedExpressions(parsed.expression))) return undefined;
  const { value, diagnostics } = evaluate(parsed.expression, createScope({}));
  if (!report(diagnostics)) return undefined;
  if (range === undefined || isHidden(variable)) return { value, source: location };
  return {
    value,
    source: location,
    rangeOf: (path) => toFileRange(findSubexpression(parsed.expression, path), file, range),
  };
}

/**
 * Returns an error for each reference and function call in a variable value. A reference is usually a string whose
 * quotes were forgotten.
 */
function findDisallowedExpressions(expression: Expression): readonly Diagnostic[] {
  const found = findReferences(expression).map(({ range }) =>
    errorDiagnostic(
      "reference-in-constant",
      "Reference not allowed in variable value",
      "A variable value that is set outside the configuration cannot contain references. If you meant a string, enclose it in quotes.",
      { range },
    ),
  );
  visitExpression(expression, (node) => {
    if (node.kind !== "call") return;
    const detail =
      "A variable value that is set outside the configuration cannot call functions. Use a literal value.";
    found.push(
      errorDiagnostic("function-call-in-constant", "Function call not allowed in variable value", detail, {
        range: node.nameRange,
      }),
    );
  });
  return found;
}

/** Checks whether a variable's value and its source text must be hidden from messages. */
const isHidden = ({ sensitive, ephemeral }: VariableBlock): boolean => sensitive || ephemeral;

/** Returns a generic parse error for a secret variable, because the original diagnostic could reveal the value. */
const invalidSecretError = (
  { name, range, sensitive, ephemeral }: VariableBlock,
  location: string,
): Diagnostic =>
  errorDiagnostic(
    "invalid-variable-value",
    `Invalid value for variable "${name}"`,
    `The value from ${location} is not a valid HCL value. It is not shown because the ${sensitive ? "variable is sensitive" : ephemeral ? "variable is ephemeral" : "file is encrypted"}.`,
    { range },
  );

/**
 * Adjusts a diagnostic's location to point into the `.tfvars` file. Each value is parsed separately, so the original
 * location is relative to the start of the value.
 */
function relocateDiagnostic(
  diagnostic: Diagnostic,
  file: SourceFile,
  range: SourceRange | undefined,
): Diagnostic {
  if (range === undefined || diagnostic.range?.file !== file) return diagnostic;
  return { ...diagnostic, range: toFileRange(diagnostic.range, file, range) };
}

/**
 * Converts a location within a variable's value to a location in the `.tfvars` file. For a JSON file, the offsets do
 * not match the parsed text, so the location of the whole value is returned.
 */
function toFileRange(
  part: SourceRange,
  { text }: SourceFile,
  { file, start, end }: SourceRange,
): SourceRange {
  return file.text.slice(start, end) === text
    ? { file, start: start + part.start, end: start + part.end, shown: true }
    : { file, start, end, shown: true };
}

/**
 * Returns the subexpression that produces the value at a path, descending through literal tuples and objects as far as
 * possible.
 */
export function findSubexpression(expression: Expression, [step, ...rest]: Path): Expression {
  if (step === undefined) return expression;
  if (expression.kind === "parentheses") return findSubexpression(expression.inner, [step, ...rest]);
  if (expression.kind === "tuple" && "index" in step) {
    const item = expression.items[step.index];
    return item === undefined ? expression : findSubexpression(item, rest);
  }
  if (expression.kind !== "object" || "index" in step) return expression;
  const name = "attribute" in step ? step.attribute : step.key;
  const item = expression.items.findLast(({ key }) => literalKey(key) === name);
  return item === undefined ? expression : findSubexpression(item.value, rest);
}

/** An unparsed variable value from the command line, the environment or a file. */
export interface VariableInput {
  readonly name: string;
  readonly text: string;
  /**
   * How to parse `text`:
   * - `raw` (the default) comes from `-var` or `TF_VAR_`. It is a string if the variable has a primitive type or no
   *   type, and an expression otherwise.
   * - `expression` is HCL source from a variable file, regardless of the variable's type.
   * - `decrypted` is like `expression`, but comes from an encrypted file and is never quoted in messages.
   * - `broken` is not parsed and gives an unknown value, because a problem has already been reported for it.
   */
  readonly form?: "raw" | "expression" | "decrypted" | "broken";
  /** The value as it is in a sops file. It is present whether or not the file was decrypted. */
  readonly ciphertext?: Plain;
  /** The origin of the value as shown in messages, such as `-var`, `TF_VAR_workers` or a file name. */
  readonly source: string;
  /**
   * The location of the value in a `.tfvars` file. Unless the file is JSON, the source at this location equals `text`.
   */
  readonly range?: SourceRange;
}

/** Formats the origin of a variable value for a message, such as `TF_VAR_workers` or `prod.tfvars line 3`. */
export const formatInputLocation = ({ source, range }: Pick<VariableInput, "source" | "range">): string =>
  range === undefined ? source : `${source} line ${range.file.lineOf(range.start)}`;

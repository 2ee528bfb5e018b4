/** @module Evaluates string templates, including their interpolations and directives. */

import type { SourceRange } from "../../diagnostics/source.ts";
import { convert, isConversionError } from "../../values/convert.ts";
import { withMarks } from "../../values/marks.ts";
import { concatenateDivisions, divideString, withDivision } from "../../values/secrets/division.ts";
import { registerPublicHost, registerSecrets } from "../../values/secrets/secret-registry.ts";
import { stringType } from "../../values/type.ts";
import { stringValue, Unknown, unknownValue, type Value, type ValueMark } from "../../values/value.ts";
import type { TemplateFor, TemplateIf, TemplatePart } from "../hcl/syntax-tree.ts";
import { selectBranch } from "./conditional.ts";
import { type Evaluator, reportFailure, withMarksOf } from "./evaluator.ts";
import { bindLoopVariables, getLoopItems } from "./for-expression.ts";
import type { EvaluationResult } from "./function-definition.ts";
import { evaluateOperand } from "./unevaluated-operands.ts";

/**
 * Evaluates a template to a string. If the template is a single interpolation, its value is returned without
 * conversion.
 */
export function evaluateTemplate(parts: readonly TemplatePart[], evaluator: Evaluator): Value {
  const [first] = parts;
  if (parts.length === 1 && first?.kind === "interpolation") return evaluator.evaluate(first.expression);
  if (parts.length === 1 && first?.kind === "literal") return stringValue(first.value);
  return join(parts, evaluator);
}

function join(parts: readonly TemplatePart[], evaluator: Evaluator): Value {
  const text = new TemplateStringBuilder();
  for (const part of parts) {
    if (part.kind === "literal") text.append(stringValue(part.value));
    else
      text.append(
        convertToString(
          evaluatePart(part, evaluator),
          part.kind === "interpolation" ? part.expression : part,
          evaluator,
        ),
      );
  }
  return text.value();
}

/** Evaluates an interpolation or directive without converting the result to a string. */
function evaluatePart(part: Exclude<TemplatePart, { kind: "literal" }>, evaluator: Evaluator): Value {
  if (part.kind === "interpolation") return evaluateOperand(part.expression, evaluator);
  return part.kind === "if" ? evaluateIf(part, evaluator) : evaluateForDirective(part, evaluator);
}

/**
 * Converts a value to a string, which may be unknown. Reports an error and returns an unknown string if the conversion
 * fails.
 */
function convertToString(value: Value, range: SourceRange, evaluator: Evaluator): Value {
  const invalid = (detail: string): Value => {
    reportFailure(
      evaluator,
      range,
      "invalid-template-interpolation",
      "Invalid template interpolation value",
      detail,
    );
    return unknownValue(stringType);
  };
  if (value.data === null) {
    return invalid("The expression result is null. Cannot include a null value in a string template.");
  }
  const conversion = convert(value, stringType);
  if (!isConversionError(conversion)) return conversion.value;
  return invalid(`Cannot include the given value in a string template: ${conversion.error}.`);
}

function evaluateIf(part: TemplateIf, evaluator: Evaluator): Value {
  const branch = (parts: readonly TemplatePart[] | undefined): EvaluationResult =>
    evaluator.tryEvaluate(toTemplateExpression(parts ?? [], part));
  return selectBranch(
    evaluator,
    part,
    { range: part.condition, value: evaluateOperand(part.condition, evaluator) },
    branch(part.then),
    branch(part.otherwise),
  );
}

/** Wraps one branch of an `if` directive in a template expression, so that it can be evaluated separately. */
function toTemplateExpression(parts: readonly TemplatePart[], { file, start, end }: SourceRange) {
  return { kind: "template", form: "quoted", parts, file, start, end } as const;
}

function evaluateForDirective(part: TemplateFor, evaluator: Evaluator): Value {
  const collection = evaluateOperand(part.collection, evaluator);
  const items = getLoopItems(collection, part.collection, evaluator);
  if (items === undefined) return withMarksOf(unknownValue(stringType), collection);
  const text = new TemplateStringBuilder();
  for (const item of items) {
    const inner = bindLoopVariables(part, item, collection, evaluator);
    text.append(convertToString(evaluateTemplate(part.body, inner), part, inner));
  }
  return withMarksOf(text.value(), collection);
}

/**
 * Concatenates string values. If any of them is unknown, the result is an unknown string whose prefix is the text known
 * so far. A sensitive result records which of its parts are secrets.
 */
class TemplateStringBuilder {
  #text = "";
  #known = true;
  readonly #marks = new Set<ValueMark>();
  readonly #parts: Value[] = [];

  append(part: Value): void {
    const { data, marks } = part;
    this.#parts.push(part);
    for (const mark of marks ?? []) this.#marks.add(mark);
    if (marks?.size && typeof data === "string") registerSecrets([data]);
    if (!this.#known) return;
    if (typeof data === "string") {
      this.#text += data;
      return;
    }
    this.#known = false;
    if (data instanceof Unknown) this.#text += data.refinement?.prefix ?? "";
  }

  value(): Value {
    const value = withMarks(this.#known ? stringValue(this.#text) : this.#unknown(), this.#marks);
    if (!this.#known || this.#marks.size === 0) return value;
    registerPublicHost(this.#text, this.#parts);
    return withDivision(value, concatenateDivisions(this.#parts.map(divideString)));
  }

  #unknown(): Value {
    const prefix = safePrefix(this.#text);
    return unknownValue(stringType, prefix === "" ? { notNull: true } : { notNull: true, prefix });
  }
}

/**
 * Shortens the known prefix of a partly unknown string so that it is still a prefix of the final value. The last
 * character is dropped because Unicode normalisation could merge it with an accent that follows. Whitespace and ASCII
 * punctuation are kept.
 */
function safePrefix(text: string): string {
  const whole = text.normalize("NFC");
  return /[\s!-/:-@[-`{-~]$/.test(whole) ? whole : whole.replace(/.[\p{M}\u200d]*$/su, "");
}

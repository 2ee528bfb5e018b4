/**
 * @module Validates the rules and violations that third-party analyzers return, so that a malformed response is never
 * treated as a pass.
 */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { AnalyzerError, type LoadedRule, type RuleViolation } from "../loaded-analyzer.ts";

/** Maps each field name to a validation function and a description of the expected value. */
export type FieldValidators = Readonly<
  Record<string, readonly [isValid: (value: unknown) => boolean, expected: string]>
>;
type FieldValidator = FieldValidators[string];

export const nonEmptyString: FieldValidator = [
  (value) => typeof value === "string" && value !== "",
  "a non-empty string",
];
export const booleanField: FieldValidator = [(value) => typeof value === "boolean", "true or false"];
export const oneOf = (...words: readonly string[]): FieldValidator => [
  (value) => words.some((word) => word === value),
  `one of ${words.join(", ")}`,
];
export const optional = ([isValid, expected]: FieldValidator): FieldValidator => [
  (value) => value === undefined || isValid(value),
  expected,
];
export const listOf = ([isValid, expected]: FieldValidator): FieldValidator => [
  (value) => Array.isArray(value) && value.every(isValid),
  `a list in which each element is ${expected}`,
];

/**
 * Checks that a value is an object whose fields are all known and valid.
 *
 * @param subject the name of the object at the start of an error message, such as `Rule 2`
 * @throws AnalyzerError if the object is invalid
 */
export function checkFields(subject: string, input: unknown, fields: FieldValidators): void {
  if (!isJsonObject(input)) throw new AnalyzerError(`${subject} must be an object.`);
  for (const [name, [isValid, expected]] of Object.entries(fields))
    if (!isValid(input[name]))
      throw new AnalyzerError(`${subject} has an invalid "${name}" field. The value must be ${expected}.`);
  const unknownField = Object.keys(input).find((name) => !Object.hasOwn(fields, name));
  if (unknownField !== undefined)
    throw new AnalyzerError(
      `${subject} has the unknown field "${unknownField}". The supported fields are: ${Object.keys(fields).join(", ")}.`,
    );
}

const commonRuleFields: FieldValidators = {
  id: [
    (value) => typeof value === "string" && /^[\w.-]+$/.test(value),
    "a string of letters, digits, dashes, underscores and dots",
  ],
  description: nonEmptyString,
  severity: optional(oneOf("error", "warning", "off")),
  needsPlan: optional(booleanField),
  help: optional(nonEmptyString),
};

/**
 * Validates an analyzer's list of rules and returns it.
 *
 * @param extraFields the additional rule fields that this type of analyzer supports
 * @throws AnalyzerError if the list is empty, a rule is invalid or an ID is duplicated
 */
export function validateRules<R extends LoadedRule>(
  input: unknown,
  extraFields: FieldValidators,
): readonly R[] {
  if (!Array.isArray(input) || input.length === 0)
    throw new AnalyzerError('The analyzer must define a non-empty "rules" list.');
  const seen = new Set<string>();
  for (const [index, rule] of input.entries()) {
    checkFields(`Rule ${JSON.stringify(asObject(rule).id ?? index + 1)}`, rule, {
      ...commonRuleFields,
      ...extraFields,
    });
    if (seen.has(rule.id))
      throw new AnalyzerError(
        `The analyzer defines the rule "${rule.id}" more than once. Give each rule a unique ID.`,
      );
    seen.add(rule.id);
  }
  return input;
}

/**
 * Checks that each violation is well formed and refers to an existing rule and instance.
 *
 * @param addresses all instances of the plan, keyed by address
 * @throws AnalyzerError if a violation is invalid
 */
export function checkViolations(
  violations: readonly RuleViolation[],
  rules: readonly LoadedRule[],
  addresses: ReadonlyMap<string, unknown>,
): void {
  const fields: FieldValidators = {
    rule: oneOf(...rules.map(({ id }) => id)),
    message: nonEmptyString,
    address: optional([
      (value) => typeof value === "string" && addresses.has(value),
      "the address of an instance in the plan",
    ]),
    path: optional(
      listOf([(step) => typeof step === "string" || Number.isInteger(step), "a name or an index"]),
    ),
    undecided: optional(booleanField),
  };
  for (const violation of violations)
    checkFields(`A violation of rule "${violation.rule}"`, violation, fields);
}

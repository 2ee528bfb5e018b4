/**
 * @module Validates the rules and violations that third-party analyzers return, so that a malformed response is never
 * treated as a pass.
 */
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import { AnalyzerError, type DescribedRule, type RuleViolation } from "../open-analyzer.ts";

/** Maps each field name to a validation function and a description of the expected value. */
export type Fields = Readonly<
  Record<string, readonly [isRight: (value: unknown) => boolean, expected: string]>
>;
type Field = Fields[string];

export const text: Field = [(value) => typeof value === "string" && value !== "", "a non-empty string"];
export const flag: Field = [(value) => typeof value === "boolean", "true or false"];
export const oneOf = (...words: readonly string[]): Field => [
  (value) => words.some((word) => word === value),
  `one of ${words.join(", ")}`,
];
export const optional = ([isRight, expected]: Field): Field => [
  (value) => value === undefined || isRight(value),
  expected,
];
export const listWith = ([isRight, expected]: Field): Field => [
  (value) => Array.isArray(value) && value.every(isRight),
  `a list in which each element is ${expected}`,
];

/**
 * Checks that a value is an object whose fields are all known and valid.
 *
 * @param subject the name of the object at the start of an error message, such as `Rule 2`
 * @throws AnalyzerError if the object is invalid
 */
export function checkFields(what: string, given: unknown, fields: Fields): void {
  if (!isJsonObject(given)) throw new AnalyzerError(`${what} must be an object.`);
  for (const [name, [isRight, expected]] of Object.entries(fields))
    if (!isRight(given[name]))
      throw new AnalyzerError(`${what} has an invalid "${name}" field. The value must be ${expected}.`);
  const stray = Object.keys(given).find((name) => !Object.hasOwn(fields, name));
  if (stray !== undefined)
    throw new AnalyzerError(
      `${what} has the unknown field "${stray}". The supported fields are: ${Object.keys(fields).join(", ")}.`,
    );
}

const described: Fields = {
  id: [
    (value) => typeof value === "string" && /^[\w.-]+$/.test(value),
    "a string of letters, digits, dashes, underscores and dots",
  ],
  description: text,
  severity: optional(oneOf("error", "warning", "off")),
  needsPlan: optional(flag),
  help: optional(text),
};

/**
 * Validates an analyzer's list of rules and returns it.
 *
 * @param extraFields the additional rule fields that this type of analyzer supports
 * @throws AnalyzerError if the list is empty, a rule is invalid or an ID is duplicated
 */
export function checkedRules<R extends DescribedRule>(given: unknown, more: Fields): readonly R[] {
  if (!Array.isArray(given) || given.length === 0)
    throw new AnalyzerError('The analyzer must define a non-empty "rules" list.');
  const seen = new Set<string>();
  for (const [index, rule] of given.entries()) {
    checkFields(`Rule ${JSON.stringify(asObject(rule).id ?? index + 1)}`, rule, { ...described, ...more });
    if (seen.has(rule.id))
      throw new AnalyzerError(
        `The analyzer defines the rule "${rule.id}" more than once. Give each rule a unique ID.`,
      );
    seen.add(rule.id);
  }
  return given;
}

/**
 * Checks that each violation is well formed and refers to an existing rule and instance.
 *
 * @param addresses all instances of the plan, keyed by address
 * @throws AnalyzerError if a violation is invalid
 */
export function checkViolations(
  violations: readonly RuleViolation[],
  rules: readonly DescribedRule[],
  addresses: ReadonlyMap<string, unknown>,
): void {
  const fields: Fields = {
    rule: oneOf(...rules.map(({ id }) => id)),
    message: text,
    address: optional([
      (value) => typeof value === "string" && addresses.has(value),
      "the address of an instance in the plan",
    ]),
    path: optional(
      listWith([(step) => typeof step === "string" || Number.isInteger(step), "a name or an index"]),
    ),
    undecided: optional(flag),
  };
  for (const violation of violations)
    checkFields(`A violation of rule "${violation.rule}"`, violation, fields);
}

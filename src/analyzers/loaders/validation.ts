/**
 * @module Validates the rules and violations that third-party analyzers return, so that a malformed response is never
 * treated as a pass.
 */
import * as v from "valibot";
import type { Infer } from "../../values/json/json-schemas.ts";
import { asObject, isJsonObject } from "../../values/json/json-tree.ts";
import type { RuleDescription } from "../analyzer.ts";
import { AnalyzerError, type LoadedRule, type RuleViolation } from "../loaded-analyzer.ts";

const nonEmpty = v.pipe(v.string(), v.nonEmpty());
export const nonEmptyString = v.message(nonEmpty, "a non-empty string");
export const nonEmptyStrings = v.message(v.array(nonEmpty), "a list of non-empty strings");
export const booleanField = v.boolean("true or false");
export const oneOf = <const Word extends string>(...words: readonly Word[]) =>
  v.picklist(words, `one of ${words.join(", ")}`);
export const severityField = oneOf("error", "warning", "off");

/**
 * Checks that a value is an object whose fields are all known and valid.
 *
 * @param subject the name of the object at the start of an error message, such as `Rule 2`
 * @param fields the schema of each field. Its message completes the sentence "The value must be".
 * @throws AnalyzerError if the object is invalid
 */
export function checkFields(subject: string, input: unknown, fields: v.ObjectEntries): void {
  if (!isJsonObject(input)) throw new AnalyzerError(`${subject} must be an object.`);
  const [issue] = v.safeParse(v.strictObject(fields), input).issues ?? [];
  if (issue === undefined) return;
  const name = String(issue.path?.[0].key);
  if (!Object.hasOwn(fields, name))
    throw new AnalyzerError(
      `${subject} has the unknown field "${name}". The supported fields are: ${Object.keys(fields).join(", ")}.`,
    );
  // The issue for a missing field does not have the message of the field's schema.
  const expected = v.safeParse(fields[name]!, input[name]).issues?.[0].message;
  throw new AnalyzerError(`${subject} has an invalid "${name}" field. The value must be ${expected}.`);
}

const commonRuleFields = {
  id: v.message(
    v.pipe(v.string(), v.regex(/^[\w.-]+$/)),
    "a string of letters, digits, dashes, underscores and dots",
  ),
  description: nonEmptyString,
  severity: v.optional(severityField),
  needsPlan: v.optional(booleanField),
  help: v.optional(nonEmptyString),
};

/** A rule that has the common fields and `Extra`. */
export type RuleWith<Extra extends v.ObjectEntries> = RuleDescription &
  Infer<v.ObjectSchema<Extra, undefined>>;

/**
 * Validates an analyzer's list of rules and returns it.
 *
 * @param extraFields the additional rule fields that this type of analyzer supports
 * @throws AnalyzerError if the list is empty, a rule is invalid or an ID is duplicated
 */
export function validateRules<Extra extends v.ObjectEntries>(
  input: unknown,
  extraFields: Extra,
): readonly RuleWith<Extra>[] {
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
  const fields = {
    rule: oneOf(...rules.map(({ id }) => id)),
    message: nonEmptyString,
    address: v.optional(
      v.custom((value) => addresses.has(value as string), "the address of an instance in the plan"),
    ),
    path: v.message(
      v.optional(v.array(v.union([v.string(), v.pipe(v.number(), v.integer())]))),
      "a list in which each element is a name or an index",
    ),
    undecided: v.optional(booleanField),
  };
  for (const violation of violations)
    checkFields(`A violation of rule "${violation.rule}"`, violation, fields);
}

/**
 * @module Loads policies written in the Common Expression Language (CEL). A policy is a YAML file of rules, with the
 * same field names as a Kubernetes validating admission policy.
 *
 * CEL expressions can access only their input, so they are safe to run in this process without the user's opt-in. They
 * still need a timeout, because nested loops over many hosts can take hours.
 */

import * as v from "valibot";
import { providerSchema } from "../../core/index.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { kinds } from "../../resources/index.ts";
import { asObject } from "../../values/json/json-tree.ts";
import type { Violation } from "../analyzer.ts";
import {
  type AnalysisRequest,
  AnalyzerError,
  type GenericAnalyzerRule,
  type LoadedAnalyzer,
  listRuleCalls,
  type RuleViolation,
} from "../loaded-analyzer.ts";
import { runWithTimeout } from "../timeouts.ts";
import { toCelInstance, toCelObject, toCelValue } from "./cel-input.ts";
import type { CelInput, CelProgram } from "./cel-library.ts";
import { nonEmptyString, oneOf, type RuleWith, validateRules } from "./validation.ts";

/**
 * Checks whether a name is a plausible resource type. Conn3x types must exist, because a misspelled type would match
 * nothing and the rule would always pass. Types from other providers cannot be verified.
 */
const isResourceType = (name: string): boolean =>
  kinds.has(name) || (/^(?!conn3x_)\w+_/.test(name) && !kinds.has(`conn3x_${name}`));

type CelRuleDefinition = RuleWith<typeof fields>;
const fields = {
  scope: v.optional(oneOf("resource", "removal", "deployment")),
  types: v.message(
    v.optional(v.pipe(v.array(v.pipe(v.string(), v.check(isResourceType))), v.nonEmpty())),
    "a list of one or more resource types, such as conn3x_file",
  ),
  match: v.optional(nonEmptyString),
  expression: nonEmptyString,
  message: v.optional(nonEmptyString),
  messageExpression: v.optional(nonEmptyString),
  fieldPath: v.optional(nonEmptyString),
  onUnknown: v.optional(oneOf("warn", "fail", "pass")),
};

/**
 * Parses and compiles the YAML text of a CEL policy file.
 *
 * @throws AnalyzerError if the file or one of its rules is invalid
 */
export async function loadCelAnalyzer(source: string): Promise<LoadedAnalyzer> {
  const [{ parse }, { compileCel }] = await Promise.all([import("yaml"), import("./cel-library.ts")]);
  const document = parseOrThrow("The policy file is not valid YAML", () =>
    parse(source, { logLevel: "error" }),
  );
  const policies = validateRules(asObject(document).rules, fields);
  policies.forEach(checkPresenceTests);
  const rules = policies.map((policy) => createCelRule(policy, compilePolicy(policy, compileCel)));
  return {
    rules: rules.map((rule) => ({ ...rule, readsDocument: rule.analyze !== undefined })),
    analyze: async (request) => runWithTimeout(() => evaluateRules(rules, request), request.timeout),
  };
}

type CelRule = GenericAnalyzerRule<readonly Violation[]>;

const evaluateRules = (rules: readonly CelRule[], request: AnalysisRequest): readonly RuleViolation[] =>
  [...listRuleCalls(rules, request)].flatMap(({ run, complete, failure }) => {
    try {
      return run()?.map(complete) ?? [];
    } catch (error) {
      throw failure((error as Error).message);
    }
  });

/**
 * Rejects `has()` tests on attributes that do not exist. CEL evaluates `has(after.onwer)` to false without an error, so
 * the typo would silently disable the rule.
 */
function checkPresenceTests({ id, types, match = "", expression }: CelRuleDefinition): void {
  const schemas = types?.map((type) => providerSchema.resources.get(type));
  if (schemas === undefined || schemas.includes(undefined)) return;
  const known = schemas.flatMap((schema) => Object.keys({ ...schema?.attributes, ...schema?.blocks }));
  for (const [, name = ""] of `${match}\n${expression}`.matchAll(/\bhas\(\s*(?:after|before)\.(\w+)/g))
    if (!known.includes(name))
      throw new AnalyzerError(
        `Rule "${id}" tests for the attribute "${name}", but none of the resource types that the rule applies to has this attribute. ${suggestOrListChoices(name, known)}`,
      );
}

function parseOrThrow<T>(failure: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new AnalyzerError(`${failure}: ${(error as Error).message.replace("<input>:", "at ").trimEnd()}`);
  }
}

/**
 * A function that evaluates one CEL policy rule and returns its violations.
 *
 * @param bind creates the CEL variables. Reading an unknown value from one of them must call `onUnknown`.
 */
type CelRuleEvaluator = (
  bind: (onUnknown: (name: string) => void) => Record<string, CelInput>,
) => readonly Violation[];

function createCelRule(policy: CelRuleDefinition, check: CelRuleEvaluator): CelRule {
  const { scope = "resource", types } = policy;
  if (scope === "deployment")
    return {
      ...policy,
      analyze: ({ resource_changes: changes, ...rest }, settings) =>
        check((onUnknown) => ({
          plan: toCelObject(
            rest,
            {
              resource_changes: changes.map((one) => toCelInstance(one, onUnknown).resource),
            },
            onUnknown,
          ),
          settings: toCelValue(settings),
        })),
    };
  return {
    ...policy,
    analyzeResource(resource, settings) {
      const { active, effect } = resource.conn3x;
      const isInScope = scope === "resource" ? active : effect === "removed" || effect === "replaced";
      if (!isInScope || types?.includes(resource.type) === false) return [];
      return check((onUnknown) => ({
        ...toCelInstance(resource, onUnknown),
        settings: toCelValue(settings),
      }));
    },
  };
}

function compilePolicy(policy: CelRuleDefinition, compile: (text: string) => CelProgram): CelRuleEvaluator {
  const { id, description, message = `${description}.`, fieldPath, onUnknown = "warn" } = policy;
  const program = (field: "match" | "expression" | "messageExpression"): CelProgram =>
    parseOrThrow(`The "${field}" field of rule "${id}" is not a valid CEL expression`, () =>
      compile(policy[field] ?? "true"),
    );
  const [match, expression, messageExpression] = [
    program("match"),
    program("expression"),
    program("messageExpression"),
  ];
  const path = fieldPath?.split(".").filter(Boolean) ?? [];
  return (bind) => {
    const unknown = new Set<string>();
    const variables = bind((name) => unknown.add(name));
    const evaluateCondition = (condition: CelProgram, field: string): boolean | undefined => {
      const { value, error = "the result is not a boolean" } = condition(variables);
      if (unknown.size > 0) return undefined;
      if (typeof value === "boolean") return value;
      throw new AnalyzerError(
        `could not evaluate "${field}": ${error}. The available variables are ${Object.keys(variables).join(", ")}.`,
      );
    };
    if (evaluateCondition(match, "match") === false || evaluateCondition(expression, "expression") === true)
      return [];
    if (unknown.size === 0) {
      const { value } = messageExpression(variables);
      return [{ message: typeof value === "string" && value !== "" ? value : message, path }];
    }
    const why = `The rule depends on values that are sensitive or not yet known: ${[...unknown].join(", ")}.`;
    return onUnknown === "pass" ? [] : [{ message: why, path, undecided: onUnknown === "warn" }];
  };
}

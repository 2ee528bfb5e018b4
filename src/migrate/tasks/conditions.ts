/** @module Evaluates the conditions and the flags of a task. */

import { type Expr, literal, literalValue, object, reference } from "../expression/expr.ts";
import { and, not } from "../expression/logic.ts";
import { asBool } from "../expression/parameter-types.ts";
import { type Frame, findKeyword, withVariables } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import type { YamlNode } from "../project/yaml-node.ts";
import { bind } from "../variables/binding.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { convertConditions, requireValue } from "../variables/convert-value.ts";
import { createScope } from "../variables/variable-scope.ts";
import { declareOptIn } from "./tags.ts";

const isNode = (condition: YamlNode | Expr): condition is YamlNode => "kind" in condition;

/** Returns the conditions under which no earlier `meta` task has ended the play or the role. */
const listContinuations = ({ body, notifiers }: Frame): readonly Expr[] =>
  body.continues.filter(({ skipsHandlers }) => skipsHandlers || !notifiers).map(({ condition }) => condition);

/** Returns the condition under which Ansible runs a task. */
export function computeRunCondition(frame: Frame): Expr {
  let guard = and(declareOptIn(frame), ...listContinuations(frame));
  for (const condition of frame.conditions) {
    if (literalValue(guard) === false) break;
    const scope = createScope(frame, literalValue(guard) !== true);
    guard = and(guard, isNode(condition) ? convertConditions(scope, condition) : condition);
  }
  return guard;
}

/** Like {@link computeRunCondition}, for a condition that is repeated in several places. One that needs Jinja gets a name. */
export function computeNamedRunCondition(frame: Frame, name: string): Expr {
  const guard = computeRunCondition(frame);
  if (!guard.source.includes("jinja_value(")) return guard;
  const isNegated = guard.source.startsWith("!") && guard.shape?.kind === "negatable";
  const { unit } = frame.body;
  const positive = isNegated ? not(guard) : guard;
  const existing = [...unit.locals].find(([, { value }]) => value.source === positive.source)?.[0];
  const named = existing
    ? reference(`local.${existing}`, "bool")
    : unit.defineLocal(`${isNegated ? "skip" : "should"}_${name}`, positive);
  return isNegated ? not(named) : named;
}

/** Checks whether one of the conditions is always false, even if others cannot be translated. */
export function isNeverRun(frame: Frame, loopVariable: string | undefined): boolean {
  const unknown = new Map(loopVariable === undefined ? [] : [[loopVariable, () => abandon("")]]);
  const scope = createScope({ ...frame, parameters: [unknown, ...frame.parameters] }, true);
  return [...listContinuations(frame), ...frame.conditions].some((condition) => {
    const value = isNode(condition) ? attempt(() => convertConditions(scope, condition)) : condition;
    return !(value instanceof MigrationError) && literalValue(value) === false;
  });
}

/** Checks whether the condition of a task depends on `ansible_check_mode`, so that a plan must not run the task. */
export const testsCheckMode = (frame: Frame): boolean =>
  frame.testsCheckMode === true ||
  (frame.conditions.some(isNode) &&
    computeRunCondition(frame).source !==
      computeRunCondition(withVariables(frame, { ansible_check_mode: bind(literal(true)) })).source);

/** Returns the value of a keyword that the task or one of its parents sets. */
export function convertKeyword(frame: Frame, name: string): Expr | undefined {
  const node = findKeyword(frame, name);
  return node && requireValue(createScope(frame, false), node, true).value;
}

/** Returns a keyword of type `bool`, as a literal if it is constant. */
export function convertFlag(frame: Frame, name: string): Expr {
  const flag = asBool(convertKeyword(frame, name) ?? literal(false));
  const known = evaluateConstant(frame, flag);
  return known === undefined ? flag : literal(known === true);
}

/** The result of a task that has been skipped. */
export const skippedResult = {
  value: object({ changed: false, failed: false, skipped: true }),
  defined: literal(true),
  ran: literal(false),
};

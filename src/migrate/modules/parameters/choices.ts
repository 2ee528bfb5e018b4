/** @module Takes the parameters that select between behaviours, and builds the steps for each behaviour. */
import {
  type Expr,
  hcl,
  index,
  list,
  literal,
  literalValue,
  object,
  type Scalar,
} from "../../expression/expr.ts";
import { and, conditional, equals, mapValue, not, or, orElse } from "../../expression/logic.ts";
import type { ModuleTask, StepDraft } from "../module-translator.ts";

/** Builds the condition that a value is one of several literals. */
export function isOneOf(value: Expr, options: readonly Scalar[]): Expr {
  const any = or(...options.map((option) => equals(value, option)));
  const isLong = any.shape?.kind === "or" && any.shape.operands.length > 1 && !value.nullable;
  return isLong ? hcl("bool")`contains(${list(options)}, ${value})` : any;
}

/** Builds the condition that a parameter is not omitted. */
export const isSet = (value: Expr | undefined): Expr =>
  value === undefined || !value.nullable ? literal(value !== undefined) : not(equals(value, null));

/** Builds the condition that a boolean parameter is true. An omitted parameter is false. */
export const isTrue = (value: Expr | undefined): Expr => orElse(value, false);

/** Builds a value that is null, and therefore omitted, unless a condition is true. */
export const onlyIf = (condition: Expr, value: Expr | Scalar | undefined): Expr =>
  conditional(condition, value ?? null, null);

/** Checks whether a condition is true for some input. */
export const isPossible = (condition: Expr): boolean => literalValue(condition) !== false;

/** Returns the values that an expression has in the project, or an empty list if they are unknown. */
export function listSamples(task: ModuleTask, value: Expr | undefined): readonly unknown[] {
  if (value === undefined) return [];
  const known = literalValue(value);
  return (known === undefined ? (task.sample(value) ?? []) : [known]).filter((one) => one !== null);
}

/** Checks whether a value that an expression has in the project matches a pattern. The elements of lists count as values. */
export const hasSample = (task: ModuleTask, value: Expr | undefined, pattern: RegExp): boolean =>
  listSamples(task, value)
    .flat()
    .some((one) => pattern.test(String(one)));

/** Makes the task manual if a condition is false, or makes its steps fail if it turns out to be false later. */
export function demand(task: ModuleTask, condition: Expr, problem: string): void {
  if (literalValue(condition) === true) return;
  if (!isPossible(condition)) task.manual(`${problem} Write the step by hand.`);
  task.require(condition, problem);
}

/** Like {@link demand}, for a condition that must be false. The task is also manual if a value in the project makes it true. */
export function forbid(task: ModuleTask, condition: Expr, problem: string): void {
  demand(task, listSamples(task, condition).includes(true) ? literal(false) : not(condition), problem);
}

/** Demands that a parameter is omitted or has one of the values that the translation supports. */
export function restrict(
  task: ModuleTask,
  name: string,
  value: Expr | undefined,
  supported: readonly Scalar[],
): void {
  if (value === undefined) return;
  const listed = supported.map((one) => JSON.stringify(one)).join(", ");
  const problem = `The translation of ${task.module} ${supported.length === 0 ? `does not support ${name}` : `supports ${name} only with the ${supported.length === 1 ? "value" : "values"} ${listed}`}.`;
  const isUnsupported = listSamples(task, value).some((one) => !supported.includes(one as Scalar));
  demand(task, isUnsupported ? literal(false) : or(not(isSet(value)), isOneOf(value, supported)), problem);
}

/** Takes parameters that the translation supports only with their default value, or only if they are omitted (null). */
export function takeDefaults(
  task: ModuleTask,
  defaults: Readonly<Record<string, string | boolean | null>>,
): void {
  for (const [name, value] of Object.entries(defaults)) {
    const given = typeof value === "boolean" ? task.takeBool(name) : task.takeString(name);
    restrict(task, name, given, value === null ? [] : [value]);
  }
}

/** Takes `state`, whose default is the first of the supported values. */
export function takeState(
  task: ModuleTask,
  supported: readonly [string, ...string[]] = ["present", "absent"],
): Expr {
  const state = orElse(task.takeString("state"), supported[0]);
  restrict(task, "state", state, supported);
  return state;
}

/** Takes a `state` that a kind accepts and validates as it is. It is undefined for the default, `present`. */
export function takePresence(task: ModuleTask): Expr | undefined {
  const state = task.takeString("state");
  return literalValue(state) === "present" ? undefined : state;
}

/** Takes a string parameter without which the module fails. */
export const takeRequired = (task: ModuleTask, ...names: readonly [string, ...string[]]): Expr =>
  task.takeString(...names) ??
  task.manual(`The parameter ${names[0]} is missing. Add it, or write the step by hand.`);

/** Takes a string parameter for which the empty string means that it is omitted. */
export function takeNonEmpty(task: ModuleTask, ...names: readonly string[]): Expr | undefined {
  const value = task.takeString(...names);
  return value && mapValue(value, (one) => conditional(isEmpty(one), null, one));
}

/** Builds the condition that a string is empty. */
export const isEmpty = (value: Expr): Expr =>
  value.shape?.kind === "template" && value.shape.parts.some((part) => typeof part === "string")
    ? literal(false)
    : equals(value, "");

/** Takes the boolean parameters that turn off a security check when they have the value `off`. The steps always make that check. */
export function takeSecurityChecks(
  task: ModuleTask,
  off: boolean,
  names: readonly string[],
  remedy: string,
): void {
  for (const name of names) {
    const isOff = equals(orElse(task.takeBool(name), !off), off);
    const problem = `The parameter ${name} turns off a security check that Conn3x always makes. ${remedy}`;
    if (literalValue(isOff) === true || listSamples(task, isOff).includes(true)) task.manual(problem);
    task.require(not(isOff), problem);
  }
}

/** Converts a value with a table. A computed value that is not in the table makes the step fail. */
export const translateValue = (
  task: ModuleTask,
  name: string,
  value: Expr,
  table: Readonly<Record<string, Scalar>>,
): Expr =>
  mapValue(value, (one) => {
    const known = literalValue(one);
    if (known === undefined)
      return { ...index(object(table), one), nullable: Object.values(table).includes(null) };
    restrict(task, name, one, Object.keys(table));
    return literal(table[String(known)]!);
  });

/** Returns steps that apply only under a condition. They are not built if the condition is never true. */
export const branch = (condition: Expr, build: () => readonly StepDraft[]): readonly StepDraft[] =>
  isPossible(condition) ? build().map((draft) => ({ ...draft, when: and(condition, draft.when) })) : [];

/** @module Builds and combines the values of variables, which may be undefined. */
import { type Expr, literal, literalValue, reference } from "../expression/expr.ts";
import { and, conditional, equals, firstValid, not, or } from "../expression/logic.ts";
import type { Binding, Scope } from "../frame.ts";

export const bind = (value: Expr): Binding => ({ value, defined: literal(true) });

export const undefinedBinding: Binding = { value: literal(null), defined: literal(false) };

export const isUndefined = ({ defined }: Binding): boolean => literalValue(defined) === false;

/** Binds a value for which null means that the variable is undefined. */
export const bindOptional = (value: Expr): Binding => ({
  value,
  defined: not(equals(reference(value.source), null)),
  isNullIfUndefined: true,
});

const isTotal = ({ defined, isNullIfUndefined }: Binding): boolean =>
  isNullIfUndefined === true || literalValue(defined) !== undefined;

/** Returns the value of a binding, or null if it is undefined. */
export const valueOrNull = (binding: Binding): Expr =>
  binding.isNullIfUndefined ? binding.value : conditional(binding.defined, binding.value, null);

/** Binds a value that is computed from operands, all of which must be defined. */
export const derive = (value: Expr, ...operands: readonly Binding[]): Binding => ({
  value,
  defined: and(...operands.map(({ defined }) => defined)),
  mayFail: operands.some(({ mayFail }) => mayFail),
});

/** Binds one of two values. */
export function choose(condition: Expr, yes: Binding, no: Binding): Binding {
  const known = literalValue(condition);
  if (known !== undefined) return known ? yes : no;
  const value = conditional(condition, yes.value, no.value);
  const defined =
    literalValue(yes.defined) === true
      ? or(condition, no.defined)
      : conditional(condition, yes.defined, no.defined);
  return {
    value: { ...value, nullable: [yes, no].some((one) => one.value.nullable && !isUndefined(one)) },
    defined,
    mayFail: yes.mayFail || no.mayFail,
    isNullIfUndefined: isTotal(yes) && isTotal(no),
    comments: yes.comments ?? no.comments,
    presumed:
      yes.presumed ?? no.presumed ?? [yes, no].map(({ value }) => value.type).find((type) => type !== "any"),
  };
}

/** Binds the first value if it is defined, and otherwise the second one. */
export function withFallback(first: Binding, fallback: Binding): Binding {
  const always = { ...first, defined: literal(true), mayFail: false };
  if (!first.mayFail) return choose(first.defined, always, fallback);
  const isPartial = literalValue(fallback.defined) !== true;
  const value = firstValid(first.value, fallback.value);
  const tried = isPartial ? bindOptional({ ...value, nullable: false }) : bind(value);
  const result = { ...tried, mayFail: fallback.mayFail, presumed: fallback.presumed ?? fallback.value.type };
  return first.failsIfUndefined ? result : choose(first.defined, result, fallback);
}

/**
 * Gives a value the name of a local value. Conn3x evaluates all local values, whereas Ansible evaluates a variable only
 * when it is used. A value that may be undefined therefore becomes null instead of failing.
 */
export function nameBinding(
  scope: Scope,
  name: string,
  binding: Binding,
  comments: readonly string[] = binding.comments ?? [],
): Binding {
  const { unit } = scope.frame.body;
  const { value, defined, mayFail, presumed } = binding;
  if (binding.ran !== undefined || isUndefined(binding)) return binding;
  const total = valueOrNull(binding);
  const mustNotFail = mayFail && scope.isGuarded && !unit.hasLocal(name, total);
  const wanted = {
    ...(mustNotFail ? firstValid(binding.failsIfUndefined ? value : total, null) : total),
    nullable: value.nullable === true,
  };
  const named = unit.defineLocal(name, wanted, comments);
  if (named === wanted) return binding;
  const isOptional = mustNotFail || defined.source === bindOptional(value).defined.source;
  return {
    ...(isOptional ? bindOptional(named) : { value: named, defined, isNullIfUndefined: true }),
    presumed,
  };
}

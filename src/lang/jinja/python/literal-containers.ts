/**
 * @module Reproduces when Ansible copies a list or a dictionary, which a template that modifies it can observe.
 *
 * Ansible wraps each container that is passed to a function, a macro, a filter or an included template, or that is
 * output. Wrapping copies a container that the template has written as a literal. The copy, a variable and the result
 * of a filter are already wrapped, so they are shared.
 */
import { containerCost, spend } from "./budget.ts";
import { createTuple, GroupTuple, getLength, isList, Tuple, type Value } from "./value.ts";

const literals = new WeakSet<object>();

/** Records that a list or a dictionary is not wrapped, and returns it. */
export function markLiteral(value: Value): Value {
  if (!isList(value) && !(value instanceof Map)) return value;
  spend(containerCost);
  literals.add(value);
  return value;
}

export const isLiteral = (value: Value): boolean => literals.has(value as object);

/** Returns a value as Ansible passes it on, with copies of the literal containers in it. */
export function wrapLiterals(value: Value): Value {
  spend(value instanceof Tuple || isLiteral(value) ? containerCost : 1);
  if (value instanceof Tuple && !(value instanceof GroupTuple)) return createTuple(value.map(wrapLiterals));
  if (!isLiteral(value)) return value;
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, wrapLiterals(item)]));
  return (value as Value[]).map(wrapLiterals);
}

/** Returns a value as Ansible outputs it. Its items are read at the end of the template, so they are not copied yet. */
export function wrapOutput(value: Value): Value {
  if (!isLiteral(value)) return value;
  spend(containerCost + getLength(value));
  return value instanceof Map ? new Map(value) : [...(value as Value[])];
}

/**
 * @module Defines the values that have no HCL form until a step is built. They are written with private-use characters,
 * which are always escaped in string literals.
 */
import type { Expr } from "./expr.ts";

/** Stands for the current item of a task's loop. */
export const itemPlaceholder = "\ue000";

export const dependsOnItem = (expr: Expr | undefined): boolean =>
  expr?.source.includes(itemPlaceholder) === true;

/** Returns an expression in which the current item is the given HCL source. */
export const replaceItem = ({ shape, ...expr }: Expr, source: string): Expr =>
  dependsOnItem(expr)
    ? { ...expr, source: expr.source.replaceAll(itemPlaceholder, () => source) }
    : { ...expr, ...(shape && { shape }) };

/** Stands for `RESULT.changed`, where the number identifies the task. */
export const changePlaceholder = (id: number): Expr => ({ source: `\ue001${id}`, type: "bool" });

export const dependsOnChange = (expr: Expr): boolean => expr.source.includes("\ue001");

/** Returns the tasks of a condition such as `a.changed or b.changed`, or undefined for any other condition. */
export function readChanges(condition: Expr): readonly number[] | undefined {
  const operands = condition.shape?.kind === "or" ? condition.shape.operands : [condition];
  const ids = operands.map(({ source }) => Number(/^\ue001(\d+)$/.exec(source)?.[1]));
  return ids.some(Number.isNaN) ? undefined : ids;
}

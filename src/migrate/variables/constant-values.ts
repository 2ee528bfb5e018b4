/** @module Evaluates generated expressions, as far as they are the same on all hosts. */
import type { Plain } from "../../values/plain-data.ts";
import { type Expr, literal, literalValue, type StaticType } from "../expression/expr.ts";
import { dependsOnChange, dependsOnItem, replaceItem } from "../expression/placeholders.ts";
import type { Frame } from "../frame.ts";

function evaluate({ run, body: { unit } }: Frame, expr: Expr, usesDefaults: boolean): Plain | undefined {
  if (literalValue(expr) !== undefined) return literalValue(expr);
  // A lookup reads the controller, and may return something else in each run.
  if (
    dependsOnItem(expr) ||
    dependsOnChange(expr) ||
    unit.mentions(expr, /\b(lookup|query|q) ?\( ?['\\]|\b(now\(|random|shuffle)/)
  )
    return undefined;
  const result = run.evaluate(expr.source, (root, name) => {
    if (root === "local")
      return name === "key_order"
        ? `[${[...unit.keyOrders].join(", ")}]`
        : unit.locals.get(name)?.value.source;
    const input = usesDefaults ? [...unit.inputs.values()].find((one) => one.name === name) : undefined;
    return input === undefined || input.isRequired || input.isSensitive
      ? undefined
      : (input.default?.source ?? "null");
  });
  return result && "value" in result ? result.value : undefined;
}

/** Returns the value of an expression if it depends on no input variable, host or loop item. */
export const evaluateConstant = (frame: Frame, expr: Expr): Plain | undefined => evaluate(frame, expr, false);

/** Returns the values that an expression has with the defaults of the input variables, for each item of the loop. */
export function sampleValues(
  frame: Frame,
  expr: Expr,
  condition: Expr = literal(true),
): readonly Plain[] | undefined {
  if (frame.loop === undefined || !dependsOnItem(expr)) {
    const value = evaluate(frame, expr, true);
    return value === undefined ? undefined : [value];
  }
  const [value, filter] = [expr, condition].map((one) => replaceItem(one, "item").source);
  const values = evaluate(
    frame,
    { source: `[for item in ${frame.loop.items.source} : ${value} if ${filter}]`, type: "list" },
    true,
  );
  return Array.isArray(values) ? values : undefined;
}

/** Replaces a condition that is constant with its value. */
export function foldCondition(frame: Frame, condition: Expr): Expr {
  const value = evaluateConstant(frame, condition);
  return typeof value === "boolean" ? literal(value) : condition;
}

function getType(value: Plain): StaticType {
  if (value === null) return "any";
  if (typeof value === "object") return Array.isArray(value) ? "list" : "map";
  return typeof value === "string" ? "string" : typeof value === "boolean" ? "bool" : "number";
}

/** Returns the type that all the values have. */
export function describeValues(values: readonly Plain[]): Required<Pick<Expr, "type" | "element">> {
  const common = (all: readonly Plain[]) =>
    all.length > 0 && all.every((one) => getType(one) === getType(all[0]!)) ? getType(all[0]!) : "any";
  const type = common(values);
  return {
    type,
    element: type === "list" ? common(values.flatMap((one) => one as readonly Plain[])) : "any",
  };
}

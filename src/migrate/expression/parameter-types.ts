/** @module Converts values as Ansible converts the parameters of a module. Null stays null. */
import { type Expr, hcl, list, literal, literalValue } from "./expr.ts";
import { conditional, firstValid, mapValue } from "./logic.ts";

/** Converts a parameter of type `bool`, which accepts words such as `yes`. The filter `bool` accepts fewer words. */
export const asBool = (value: Expr, trueWords = ["true", "yes", "on", "1", "y", "t"]): Expr =>
  mapValue(value, (one) => {
    if (one.type === "bool") return one;
    const known = literalValue(one);
    if (known !== undefined) return literal(trueWords.includes(String(known).toLowerCase()));
    return hcl("bool")`contains(${list(trueWords)}, lower(${one}))`;
  });

/** Converts a parameter of type `str` or `path`. HCL converts a number when it is assigned to a setting. */
export const asString = (value: Expr): Expr =>
  mapValue(value, (one) => {
    if (one.type === "bool") return conditional(one, "True", "False");
    const known = literalValue(one);
    if (known !== undefined) return literal(String(known));
    return one.type === "number" ? hcl("string")`tostring(${one})` : { ...one, type: "string" };
  });

/** Converts the literal elements of a list with `elements: int`. HCL converts the others when they are assigned. */
export const withNumbers = (value: Expr): Expr =>
  mapValue(value, (one) =>
    one.shape?.kind === "list"
      ? list(one.shape.items.map((item) => Number(literalValue(item)) || item))
      : one,
  );

/** Converts a parameter of type `list`, which also accepts a string with commas. */
export const asList = (value: Expr): Expr =>
  mapValue(value, (one) => {
    if (one.type === "list") return one;
    const known = literalValue(one);
    if (known !== undefined) return list(known === "" ? [] : String(known).split(","));
    const split: Expr = { ...hcl("list")`compact(split(",", ${one}))`, element: "string" };
    return one.type === "any" ? { source: firstValid(split, one).source, type: "list" } : split;
  });

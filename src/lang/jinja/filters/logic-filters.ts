/** @module The filters that choose between values, or that handle undefined ones. */
import { type BuiltinTable, defineBuiltin } from "../python/define-builtin.ts";
import { isUndefined, Marker } from "../python/marker.ts";
import { failType, GroupTuple, getTypeName, isNumeric, isTruthy } from "../python/value.ts";

const fallBack = defineBuiltin("value default_value? boolean?", (value, fallback = "", boolean = false) => {
  if (typeof boolean !== "boolean") return failType("true or false as the second argument", boolean);
  return isUndefined(value) || (boolean && !isTruthy(value)) ? fallback : value;
});

export const logicFilters: BuiltinTable = {
  bool: defineBuiltin("value", (value) =>
    typeof value === "string" ? /^(yes|on|true|1)$/i.test(value) : isNumeric(value) && Number(value) === 1,
  ),
  d: fallBack,
  default: fallBack,
  // The message can contain values, so the error names the variable instead.
  mandatory: defineBuiltin("a msg?", (value) =>
    value instanceof Marker && isUndefined(value)
      ? new Marker("invalid", `${value.reason} It is mandatory.`)
      : value,
  ),
  ternary: defineBuiltin("value true_val false_val none_val?", (value, ifTrue, ifFalse, ifNone = null) =>
    value === null && ifNone !== null ? ifNone : isTruthy(value) ? ifTrue : ifFalse,
  ),
  type_debug: defineBuiltin("obj", (value) =>
    isUndefined(value) ? "UndefinedMarker" : value instanceof GroupTuple ? "GroupTuple" : getTypeName(value),
  ),
};

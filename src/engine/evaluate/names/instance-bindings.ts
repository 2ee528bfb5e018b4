/** @module Defines the values of `each`, `count` and `self` for the instance that is being evaluated. */
import { dynamicType, numberType, stringType } from "../../../values/type.ts";
import { unknownValue, type Value } from "../../../values/value.ts";

/** The values of `each`, `count` and `self` in the expressions of one instance. */
export interface InstanceBindings {
  readonly each?: { readonly key: Value; readonly value: Value };
  /** The numeric value of `count.index`. */
  readonly count?: Value;
  /** The attributes of the resource instance, which postconditions access through `self`. */
  readonly object?: Value;
}

/** Unknown values for `each` and `count`, used while a block's `for_each` or `count` is not known yet. */
export const unknownBindings: InstanceBindings = {
  each: { key: unknownValue(stringType), value: unknownValue(dynamicType) },
  count: unknownValue(numberType),
};

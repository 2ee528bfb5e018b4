/** @module Implements the functions that add, remove and test the sensitive and ephemeral marks. */

import { unmark, withMark } from "../../../values/marks.ts";
import { registerOpaqueText } from "../../../values/secrets/secret-registry.ts";
import { boolType, dynamicType, type Type } from "../../../values/type.ts";
import {
  boolValue,
  isMarked,
  isUnknown,
  nullValue,
  unknownValue,
  type Value,
} from "../../../values/value.ts";
import type { EagerFunction } from "../function-definition.ts";
import { parameter } from "./arguments.ts";

const anyValueParams = [
  parameter("value", dynamicType, { allowNull: true, allowUnknown: true, allowMarked: true }),
];
const sameType = ([value]: readonly Value[]): Type => value?.type ?? dynamicType;

function withoutSensitive(value: Value): Value {
  const others = [...(value.marks ?? [])].filter((mark) => mark !== "sensitive");
  return others.reduce(withMark, unmark(value));
}

export const sensitivityFunctions: readonly EagerFunction[] = [
  {
    name: "sensitive",
    params: anyValueParams,
    returnType: sameType,
    call([value]) {
      if (typeof value!.data === "string") registerOpaqueText(value!.data);
      return withMark(value!, "sensitive");
    },
  },
  {
    name: "nonsensitive",
    params: anyValueParams,
    returnType: sameType,
    call: ([value]) => withoutSensitive(value!),
  },
  {
    name: "issensitive",
    params: anyValueParams,
    returnType: boolType,
    // The sensitivity of an unknown value can still change when it becomes known.
    call: ([value]) =>
      isUnknown(value!) ? unknownValue(boolType) : boolValue(isMarked(value!, "sensitive")),
  },
  {
    name: "ephemeralasnull",
    params: anyValueParams,
    returnType: sameType,
    call: ([value]) => (isMarked(value!, "ephemeral") ? nullValue(value!.type) : value!),
  },
];

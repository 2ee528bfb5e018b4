/** @module Converts between typed values and the protocol's `DynamicValue` messages. */
import { create } from "@bufbuild/protobuf";
import { isEntries } from "../../../src/values/compact-entries.ts";
import { fromJson, parseJson } from "../../../src/values/json/json.ts";
import { decodeMsgpack, encodeMsgpack } from "../../../src/values/msgpack/msgpack.ts";
import { MsgpackValueError } from "../../../src/values/msgpack/value-error.ts";
import { isElements, isWhollyKnown } from "../../../src/values/nested-values.ts";
import { formatPath, type Path } from "../../../src/values/path.ts";
import type { Type } from "../../../src/values/type.ts";
import { nullValue, type Value } from "../../../src/values/value.ts";
import { valuesEqual } from "../../../src/values/value-equality.ts";
import { reuseRecentValue } from "./recent-values.ts";
import { shareLogin } from "./share-login.ts";
import { type DynamicValue, DynamicValueSchema } from "./tfplugin6.generated.ts";

/**
 * Encodes a value as a `DynamicValue` in MessagePack format.
 *
 * @throws MsgpackValueError if the value does not conform to the type
 */
export function toWireValue(value: Value, type: Type): DynamicValue {
  return create(DynamicValueSchema, { msgpack: encodeMsgpack(value, type) });
}

/**
 * Encodes the result of a call. Most reads and plans return the object that they received, whose message is then reused.
 *
 * @param sent the decoded form of `message`, which must be wholly known
 */
export const toWireResult = (
  result: Value,
  type: Type,
  sent: Value,
  message: DynamicValue | undefined,
): DynamicValue =>
  message !== undefined && message.msgpack.length > 0 && valuesEqual(result, sent)
    ? message
    : toWireValue(result, type);

/** The error for a request that contains an invalid value. */
export class WireValueError extends Error {
  override readonly name = "WireValueError";
  /** The path of the invalid attribute within the value. */
  readonly path: Path;

  constructor(message: string, path: Path, options?: ErrorOptions) {
    super(message, options);
    this.path = path;
  }
}

/**
 * Decodes a `DynamicValue`. A missing or empty message yields a null of the given type.
 *
 * @throws WireValueError if the message does not contain a value of the type
 */
export function fromWireValue(wire: DynamicValue | undefined, type: Type): Value {
  if (wire === undefined) return nullValue(type);
  if (wire.msgpack.length > 0)
    return reuseRecentValue(wire.msgpack, type, () => fromMsgpack(wire.msgpack, type));
  if (wire.json.length === 0) return nullValue(type);
  const read = fromJson(parseJson(Buffer.from(wire.json).toString("utf8")), type);
  if ("value" in read) return read.value;
  throw new WireValueError(
    read.path.length === 0 ? read.error : `${formatPath(read.path)}: ${read.error}`,
    read.path,
  );
}

function fromMsgpack(bytes: Uint8Array, type: Type): Value {
  try {
    return shareLogin(decodeMsgpack(bytes, type));
  } catch (error) {
    if (!(error instanceof MsgpackValueError)) throw error;
    throw new WireValueError(error.message, error.path, { cause: error });
  }
}

/**
 * Decodes a `DynamicValue` that must be wholly known, such as a prior state or the configuration during an apply.
 *
 * @throws WireValueError if the value is invalid or any part of it is unknown
 */
export function fromKnownWireValue(wire: DynamicValue | undefined, type: Type): Value {
  const value = fromWireValue(wire, type);
  const path = findUnknownPath(value, []);
  if (path === undefined) return value;
  throw new WireValueError(`${path.length === 0 ? "the value" : formatPath(path)} is unknown`, path);
}

/** Returns the path of the first unknown part of a value, or undefined if the value is wholly known. */
function findUnknownPath(value: Value, path: Path): Path | undefined {
  const { data } = value;
  if (isWhollyKnown(value)) return undefined;
  if (isElements(data)) {
    for (const [index, element] of data.entries()) {
      const found = findUnknownPath(element, [...path, { index }]);
      if (found !== undefined) return found;
    }
  }
  if (isEntries(data)) {
    for (const [name, inner] of data) {
      const step = value.type.kind === "map" ? { key: name } : { attribute: name };
      const found = findUnknownPath(inner, [...path, step]);
      if (found !== undefined) return found;
    }
  }
  return path;
}

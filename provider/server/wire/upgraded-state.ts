/**
 * @module Encodes upgraded states for the engine, and recognises them when the engine sends them back. A stored object is
 * therefore decoded only once, and the core can reuse the results that it has cached by the object's identity.
 */
import { encodeMsgpack } from "../../../src/values/msgpack/msgpack.ts";
import type { Type } from "../../../src/values/type.ts";
import type { Value } from "../../../src/values/value.ts";
import { reuseRecentValue } from "./recent-values.ts";

const preparedStates = new WeakMap<Value, Uint8Array>();

/** Does the work of {@link encodeUpgradedState} in advance, at a time when the engine is not waiting for the result. */
export function prepareUpgradedState(upgraded: Value, type: Type): void {
  // The copy releases the encoder's buffer, which is about twice as large.
  preparedStates.set(upgraded, encodeMsgpack(upgraded, type).slice());
}

/**
 * Encodes the result of `Provider.upgradeState` as MessagePack.
 *
 * @throws MsgpackValueError if the object does not conform to the type
 */
export function encodeUpgradedState(upgraded: Value, type: Type): Uint8Array {
  const msgpack = preparedStates.get(upgraded) ?? encodeMsgpack(upgraded, type);
  preparedStates.delete(upgraded);
  reuseRecentValue(msgpack, type, () => upgraded);
  return msgpack;
}

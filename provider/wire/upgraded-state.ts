/**
 * @module Encodes upgraded states for the engine, and recognises them when the engine sends them back. A stored object is
 * therefore decoded only once, and the core can reuse the results that it has cached by the object's identity.
 */
import { collapseSshBlock, expandSshSettings, storesSshSettings } from "../../src/core/index.ts";
import { encodeMsgpack } from "../../src/values/msgpack/msgpack.ts";
import type { Type } from "../../src/values/type.ts";
import type { Value } from "../../src/values/value.ts";
import { reuseRecentValue } from "./recent-values.ts";

interface EncodedState {
  /** The object with its login in the same form as in the state. */
  readonly state: Value;
  readonly msgpack: Uint8Array;
}

const preparedStates = new WeakMap<Value, EncodedState>();
const coreObjects = new WeakMap<Value, Value>();

function encode(upgraded: Value, json: string, type: Type): EncodedState {
  const state = storesSshSettings(json) ? collapseSshBlock(upgraded) : upgraded;
  return { state, msgpack: encodeMsgpack(state, type) };
}

/** Does the work of {@link encodeUpgradedState} in advance, at a time when the engine is not waiting for the result. */
export function prepareUpgradedState(upgraded: Value, json: string, type: Type): void {
  const { state, msgpack } = encode(upgraded, json, type);
  // The copy releases the encoder's buffer, which is about twice as large.
  preparedStates.set(upgraded, { state, msgpack: msgpack.slice() });
}

/**
 * Encodes the result of `Provider.upgradeState` as MessagePack.
 *
 * @param json the stored object that was upgraded
 * @throws MsgpackValueError if the object does not conform to the type
 */
export function encodeUpgradedState(upgraded: Value, json: string, type: Type): Uint8Array {
  const { state, msgpack } = preparedStates.get(upgraded) ?? encode(upgraded, json, type);
  preparedStates.delete(upgraded);
  coreObjects.set(state, upgraded);
  reuseRecentValue(msgpack, type, () => state);
  return msgpack;
}

/** Converts an object from a request like {@link expandSshSettings}, but returns the same result for the same object. */
export function toCoreObject(sent: Value): Value {
  const object = coreObjects.get(sent) ?? expandSshSettings(sent);
  coreObjects.set(sent, object);
  return object;
}

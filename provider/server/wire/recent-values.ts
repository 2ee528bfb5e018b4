/** @module Caches decoded values, because the engine sends each state and configuration in consecutive calls. */
import { memoize } from "../../../src/values/memoize.ts";
import type { Type } from "../../../src/values/type.ts";
import type { Value } from "../../../src/values/value.ts";

/**
 * Limits the memory of the values that are kept for each type. The sizes are those of the messages, in bytes. The total
 * holds a typical state and configuration for each of the instances that the engine plans in parallel by default.
 */
const recentLimits = { messageBytes: 8000, totalBytes: 300_000 };

const getRecentValues = memoize((_: Type) => ({ byMessage: new Map<string, Value>(), totalBytes: 0 }));

/** Returns the value of a recent message with the same bytes and type. Otherwise, caches and returns `getValue()`. */
export function reuseRecentValue(bytes: Uint8Array, type: Type, getValue: () => Value): Value {
  if (bytes.length > recentLimits.messageBytes) return getValue();
  const recent = getRecentValues(type);
  const message = Buffer.from(bytes).toString("latin1");
  const known = recent.byMessage.get(message);
  if (known !== undefined) return known;
  const value = getValue();
  recent.totalBytes += bytes.length;
  if (recent.totalBytes > recentLimits.totalBytes) {
    recent.byMessage.clear();
    recent.totalBytes = bytes.length;
  }
  recent.byMessage.set(message, value);
  return value;
}

/** @module Provides a sample address and generators of random addresses for tests. */

import * as fc from "fast-check";
import type { InstanceAddress, InstanceKey, ModulePathSegment } from "../address.ts";

export const fileAddress = (
  key: InstanceKey,
  modules: readonly ModulePathSegment[] = [],
): InstanceAddress => ({
  modules,
  type: "conn3x_file",
  name: "web__config",
  key,
});

/** Generates identifiers other than `module`, which is not a valid resource type. */
export const anyIdentifier = fc
  .stringMatching(/^[A-Za-z_][A-Za-z0-9_-]{0,6}$/)
  .filter((name) => name !== "module");

const anyKey = fc.oneof(
  fc.constant(undefined),
  fc.nat(),
  fc.string({ unit: "grapheme", maxLength: 8 }),
  fc.stringMatching(/^[:@,/%.$\\"{}0a]{0,6}$/),
);

const anyStep = fc.record({ name: anyIdentifier, key: anyKey });

export const anyAddress: fc.Arbitrary<InstanceAddress> = fc.record({
  modules: fc.array(anyStep, { maxLength: 3 }),
  type: anyIdentifier,
  name: anyIdentifier,
  key: anyKey,
});

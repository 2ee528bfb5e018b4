/**
 * @module Serializes the planned action and diff of a resource instance for a plan file. Values are encoded with their
 * types as base64 MessagePack.
 */

import type { Decision, PropertyChange } from "../../revision/plan-decision.ts";
import { containsAnyMark, markPaths, unmarkDeep } from "../../values/marks.ts";
import { decodeMsgpack, encodeMsgpack } from "../../values/msgpack/msgpack.ts";
import { setPath } from "../../values/nested-values.ts";
import { dynamicType } from "../../values/type.ts";
import { unknownValue, type Value } from "../../values/value.ts";

export const serializeValue = (value: Value): string =>
  Buffer.from(encodeMsgpack(value, dynamicType)).toString("base64");

export const deserializeValue = (text: string): Value =>
  decodeMsgpack(new Uint8Array(Buffer.from(text, "base64")), dynamicType);

const serializeChange = ({ path, before, after }: PropertyChange) => ({
  path,
  before: before && serializeValue(before),
  after: after && serializeValue(after),
});

const deserializeChange = ({ path, before, after }: ReturnType<typeof serializeChange>): PropertyChange => ({
  path,
  before: before === undefined ? undefined : deserializeValue(before),
  after: after === undefined ? undefined : deserializeValue(after),
});

/**
 * Serializes an object that already exists on the host and will be adopted instead of created. Sensitive values are
 * replaced with unknown values, so that they are not written to the plan file.
 */
function serializeExisting(existing: Value) {
  const { value, paths } = unmarkDeep(existing);
  const shown = paths.reduce(
    (whole, { path }) => setPath(whole, path, (inner) => unknownValue(inner.type)),
    value,
  );
  return {
    value: serializeValue(shown),
    hidden: paths.map(({ path, marks }) => ({ path, marks: [...marks] })),
  };
}

const deserializeExisting = ({ value, hidden }: ReturnType<typeof serializeExisting>): Value =>
  markPaths(
    deserializeValue(value),
    hidden.map(({ path, marks }) => ({ path, marks: new Set(marks) })),
  );

/** Removes the sensitive values of an adopted object from a decision, as saving and loading it would. */
export const withoutAdoptedSecrets = (decision: Decision): Decision =>
  decision.existing === undefined || !containsAnyMark(decision.existing)
    ? decision
    : { ...decision, existing: deserializeExisting(serializeExisting(decision.existing)) };

/** Converts the planned action and diff of a resource instance to JSON-serializable data. */
export const serializeDecision = ({ existing, ...decision }: Decision) => ({
  ...decision,
  ...(existing === undefined ? {} : { existing: serializeExisting(existing) }),
  edits: decision.edits.map(serializeChange),
  drift: decision.drift.map(serializeChange),
});
export type SerializedPlannedAction = ReturnType<typeof serializeDecision>;

export const deserializeDecision = ({ existing, ...text }: SerializedPlannedAction): Decision => ({
  ...text,
  ...(existing === undefined ? {} : { existing: deserializeExisting(existing) }),
  edits: text.edits.map(deserializeChange),
  drift: text.drift.map(deserializeChange),
});

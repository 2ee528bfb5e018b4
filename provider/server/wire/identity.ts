/** @module Converts the identity of an object to its protocol message. */
import { getResourceIdentity, type ProviderSchema } from "../../../src/core/index.ts";
import type { Value } from "../../../src/values/value.ts";
import type { DynamicValue } from "./tfplugin6.generated.ts";
import { toWireValue } from "./values.ts";

/** Encodes the identity of an object. The result is undefined if its type has none, or if it is not known. */
export function toWireIdentity(
  type: string,
  object: Value,
  schemas: ProviderSchema,
): { data: DynamicValue } | undefined {
  const schema = schemas.findIdentity?.(type);
  const identity = schema && getResourceIdentity(schema, object);
  return schema && identity && { data: toWireValue(identity, schema.type) };
}

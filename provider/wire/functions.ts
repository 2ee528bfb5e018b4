/**
 * @module Signatures of functions on the wire.
 */

import { type ProviderParameter, providerFunctions } from "../../src/host/inventory/functions.ts";
import {
  bytes,
  enumeration,
  field,
  type MessageOf,
  mapOf,
  message,
  nested,
  repeated,
  string,
} from "../../src/platform/grpc/protobuf.ts";
import { dynamicType } from "../../src/values/type.ts";
import { markdownText } from "./messages.ts";
import { toWireType } from "./schemas.ts";

const parameter = message({
  name: field(1, string),
  type: field(2, bytes),
  description: field(5, string),
  descriptionKind: field(6, enumeration),
});
const result = message({ type: field(1, bytes) });
const signature = message({
  parameters: field(
    1,
    repeated(() => parameter),
  ),
  variadic: field(
    2,
    nested(() => parameter),
  ),
  result: field(
    3,
    nested(() => result),
  ),
  description: field(5, string),
  descriptionKind: field(6, enumeration),
});

export const signatures = mapOf(() => signature);

const toWireParameter = ({ name, type, describe }: ProviderParameter): MessageOf<typeof parameter> => ({
  name,
  type: toWireType(type),
  description: describe,
  descriptionKind: markdownText,
});

/** All functions of the provider, by name. */
export const wireSignatures = (): ReadonlyMap<string, MessageOf<typeof signature>> =>
  new Map(
    providerFunctions.map(({ name, params, variadic, describe }) => [
      name,
      {
        parameters: params.map(toWireParameter),
        variadic: variadic && toWireParameter(variadic),
        result: { type: toWireType(dynamicType) },
        description: describe,
        descriptionKind: markdownText,
      },
    ]),
  );

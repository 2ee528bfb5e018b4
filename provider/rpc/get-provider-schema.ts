/**
 * @module GetProviderSchema: every setting of the provider and its resources.
 */

import { field, mapOf, message, nested } from "../../src/platform/grpc/protobuf.ts";
import type { ResourceSchema } from "../../src/values/schema/schema.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { signatures, wireSignatures } from "../wire/functions.ts";
import { diagnostics, schema, serverCapabilities } from "../wire/messages.ts";
import { toWireSchema } from "../wire/schemas.ts";
import { capabilities } from "./capabilities.ts";
import { rpc } from "./rpc.ts";

const toWireSchemas = (schemas: ReadonlyMap<string, ResourceSchema>) =>
  new Map([...schemas].map(([name, one]) => [name, toWireSchema(one, one.version)]));

export const getProviderSchema = rpc({
  name: "GetProviderSchema",
  request: message({}),
  response: message({
    provider: field(
      1,
      nested(() => schema),
    ),
    resources: field(
      2,
      mapOf(() => schema),
    ),
    dataSources: field(
      3,
      mapOf(() => schema),
    ),
    diagnostics: field(4, diagnostics),
    capabilities: field(
      6,
      nested(() => serverCapabilities),
    ),
    functions: field(7, signatures),
  }),
  handle: (_, { provider }) => ({
    provider: toWireSchema(provider.schema.provider),
    resources: toWireSchemas(provider.schema.resources),
    dataSources: toWireSchemas(provider.schema.dataSources),
    diagnostics: toWireDiagnostics(provider.problems ?? []),
    functions: wireSignatures(),
    capabilities,
  }),
  failed: (problems) => ({
    provider: undefined,
    resources: new Map(),
    dataSources: new Map(),
    functions: new Map(),
    diagnostics: toWireDiagnostics(problems),
    capabilities,
  }),
});

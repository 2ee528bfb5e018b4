/**
 * @module GetMetadata: what the provider has, without schemas.
 */

import { providerFunctions } from "../../src/host/inventory/functions.ts";
import { field, message, nested, repeated, string } from "../../src/platform/grpc/protobuf.ts";
import { toWireDiagnostics } from "../wire/diagnostics.ts";
import { diagnostics, serverCapabilities } from "../wire/messages.ts";
import { capabilities } from "./capabilities.ts";
import { rpc } from "./rpc.ts";

const resource = message({ typeName: field(1, string) });
const named = message({ name: field(1, string) });

export const getMetadata = rpc({
  name: "GetMetadata",
  request: message({}),
  response: message({
    capabilities: field(
      1,
      nested(() => serverCapabilities),
    ),
    diagnostics: field(2, diagnostics),
    dataSources: field(
      3,
      repeated(() => resource),
    ),
    resources: field(
      4,
      repeated(() => resource),
    ),
    functions: field(
      5,
      repeated(() => named),
    ),
  }),
  handle: (_, { provider }) => ({
    capabilities,
    diagnostics: [],
    dataSources: [...provider.schema.dataSources.keys()].map((typeName) => ({ typeName })),
    resources: [...provider.schema.resources.keys()].map((typeName) => ({ typeName })),
    functions: providerFunctions.map(({ name }) => ({ name })),
  }),
  failed: (problems) => ({
    capabilities,
    diagnostics: toWireDiagnostics(problems),
    dataSources: [],
    resources: [],
    functions: [],
  }),
});
